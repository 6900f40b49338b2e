/**
 * OpenSSL cannot be given a seed, so these functions do the steps of public-key algorithms that need random numbers.
 * Their results are valid, but keep nothing secret from someone who knows the seed.
 */
import crypto, { KeyObject, type JsonWebKey, type webcrypto } from "node:crypto";
import { withoutDeprecation } from "./patches.ts";
import { bytesOf } from "./thread-pool.ts";

/** Returns so many random bytes. */
export type Draw = (size: number) => Buffer;

type Key = webcrypto.CryptoKey;

/** The number of points on each curve of Web Crypto (SEC 2), by OpenSSL's name. */
const ORDERS = {
  prime256v1: 2n ** 256n - 0xffffffff00000000000000004319055258e8617b0c46353d039cdaafn,
  secp384r1: 2n ** 384n - 0x389cb27e0bc8d220a7e5f24db74f58851313e695333ad68dn,
  secp521r1: 2n ** 521n - 0x5ae79787c40d069948033feb708f65a2fc44a36477663b851449048e16ec79bf7n,
};

const UNPADDED = { padding: crypto.constants.RSA_NO_PADDING };

/** Returns a private key of the same type and size as a public key. */
export function drawPrivateKey(draw: Draw, like: KeyObject): KeyObject {
  const { modulusLength, publicExponent = 0n, namedCurve } = like.asymmetricKeyDetails ?? {};
  const key: JsonWebKey = like.export({ format: "jwk" });
  if (modulusLength === undefined && namedCurve === undefined) {
    // Any bytes are a private key of the curves in RFC 8410. They stand at the end of this PKCS #8 structure.
    const size = Buffer.byteLength(key.x ?? "", "base64url");
    const algorithm = like.export({ type: "spki", format: "der" }).subarray(2, 9);
    const der = Buffer.of(0x30, size + 14, 2, 1, 0, ...algorithm, 4, size + 2, 4, size, ...draw(size));
    return crypto.createPrivateKey({ key: der, type: "pkcs8", format: "der" });
  }
  const parts = modulusLength === undefined ? drawPoint(draw, like) : drawRsaParts(draw, modulusLength, publicExponent);
  for (const [name, bytes] of Object.entries(parts)) key[name] = bytes.toString("base64url");
  return crypto.createPrivateKey({ key, format: "jwk" });
}

/** See FIPS 186-5, 6.4.1. */
export function signEcdsa(draw: Draw, key: Key, hash: string, data: Uint8Array): ArrayBuffer {
  const object = toKeyObject(key);
  const order = ORDERS[curveOf(object)];
  const secret = toInteger(Buffer.from(object.export({ format: "jwk" }).d ?? "", "base64url"));
  const { d: nonce, x } = drawPoint(draw, object);
  const r = toInteger(x) % order;
  const hashed = toInteger(digest(hash, data).subarray(0, x.length));
  const s = (invert(toInteger(nonce), order) * (hashed + r * secret)) % order;
  return Uint8Array.of(...toBytes(r, x.length), ...toBytes(s, x.length)).buffer;
}

/** See RFC 8017, 9.1.1. */
export function signPss(salt: Buffer, key: Key, data: Uint8Array): ArrayBuffer {
  const { hash, modulusLength } = key.algorithm as webcrypto.RsaHashedKeyAlgorithm;
  const salted = digest(hash.name, Buffer.alloc(8), digest(hash.name, data), salt);
  const zeros = Buffer.alloc(Math.ceil((modulusLength - 1) / 8) - salted.length - salt.length - 2);
  const encoded = Buffer.of(...mask(hash.name, salted, Buffer.of(...zeros, 1, ...salt)), ...salted, 0xbc);
  const block = toBytes(BigInt.asUintN(modulusLength - 1, toInteger(encoded)), Math.ceil(modulusLength / 8));
  return new Uint8Array(crypto.privateEncrypt({ key: toKeyObject(key), ...UNPADDED }, block)).buffer;
}

/** See RFC 8017, 7.1.1. */
export function encryptOaep(
  draw: Draw,
  key: Key,
  label: webcrypto.BufferSource | undefined,
  data: Uint8Array,
): ArrayBuffer {
  const { hash, modulusLength } = key.algorithm as webcrypto.RsaHashedKeyAlgorithm;
  const hashedLabel = digest(hash.name, bytesOf(label ?? Buffer.of()));
  const seed = draw(hashedLabel.length);
  const zeros = Buffer.alloc(Math.ceil(modulusLength / 8) - data.length - 2 * seed.length - 2);
  const masked = mask(hash.name, seed, Buffer.of(...hashedLabel, ...zeros, 1, ...data));
  const block = Buffer.of(0, ...mask(hash.name, masked, seed), ...masked);
  return new Uint8Array(crypto.publicEncrypt({ key: toKeyObject(key), ...UNPADDED }, block)).buffer;
}

/** Node 26 deprecates this conversion for keys that are not extractable. */
function toKeyObject(key: Key): KeyObject {
  return withoutDeprecation(() => KeyObject.from(key));
}

function curveOf(key: KeyObject): keyof typeof ORDERS {
  return key.asymmetricKeyDetails?.namedCurve as keyof typeof ORDERS;
}

/** Returns a random number and its point on the curve of a key, with the names that they have in a JSON Web Key. */
function drawPoint(draw: Draw, key: KeyObject): Record<"d" | "x" | "y", Buffer> {
  const order = ORDERS[curveOf(key)];
  const { length } = toBytes(order);
  const d = toBytes((toInteger(draw(length)) % (order - 1n)) + 1n, length);
  const exchange = crypto.createECDH(curveOf(key));
  exchange.setPrivateKey(d);
  const point = exchange.getPublicKey();
  return { d, x: point.subarray(1, -length), y: point.subarray(-length) };
}

function drawRsaParts(draw: Draw, modulusLength: number, exponent: bigint): Record<string, Buffer> {
  const drawPrime = (bits: number): bigint => {
    // With the two highest bits of both primes set, their product has its full length.
    let candidate = BigInt.asUintN(bits, toInteger(draw(Math.ceil(bits / 8)))) | (3n << BigInt(bits - 2)) | 1n;
    while (invert(exponent, candidate - 1n) === 0n || !crypto.checkPrimeSync(candidate)) candidate += 2n;
    return candidate;
  };
  const [p, q] = [drawPrime(Math.ceil(modulusLength / 2)), drawPrime(Math.floor(modulusLength / 2))];
  const d = invert(exponent, (p - 1n) * (q - 1n));
  const parts = { n: p * q, d, p, q, dp: d % (p - 1n), dq: d % (q - 1n), qi: invert(q, p) };
  return Object.fromEntries(Object.entries(parts).map(([name, value]) => [name, toBytes(value)]));
}

/** Returns the modular inverse by the extended Euclidean algorithm, or 0 if there is none. */
function invert(value: bigint, modulus: bigint): bigint {
  let [rest, nextRest, factor, nextFactor] = [modulus, value, 0n, 1n];
  while (nextRest !== 0n) {
    [factor, nextFactor] = [nextFactor, factor - (rest / nextRest) * nextFactor];
    [rest, nextRest] = [nextRest, rest % nextRest];
  }
  return rest === 1n ? (factor + modulus) % modulus : 0n;
}

/** Combines data with the mask that the function MGF1 makes of a seed. */
function mask(hash: string, seed: Uint8Array, data: Uint8Array): Uint8Array {
  const bytes: number[] = [];
  for (let count = 0n; bytes.length < data.length; count++) bytes.push(...digest(hash, seed, toBytes(count, 4)));
  return data.map((byte, at) => byte ^ (bytes[at] ?? 0));
}

function digest(hash: string, ...parts: Uint8Array[]): Buffer {
  return crypto.createHash(hash).update(Buffer.concat(parts)).digest();
}

function toInteger(bytes: Buffer): bigint {
  return BigInt(`0x${bytes.toString("hex")}`);
}

function toBytes(value: bigint, length = Math.ceil(value.toString(16).length / 2)): Buffer {
  return Buffer.from(value.toString(16).padStart(2 * length, "0"), "hex");
}
