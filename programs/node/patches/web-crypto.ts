/**
 * Node itself checks and computes each call of `crypto.subtle`, so results and errors are those of the running version.
 * The simulation stands still meanwhile, and the outcome arrives as an event. A result that contains random numbers of
 * OpenSSL is replaced by one that is drawn from the seed.
 */
import crypto, { KeyObject, type webcrypto } from "node:crypto";
import { types } from "node:util";
import { fillRandomly } from "./chance.ts";
import type { Patches } from "./patches.ts";
import { functionsOf } from "./refusals.ts";
import { drawPrivateKey, encryptOaep, signEcdsa, signPss, type Draw } from "./seeded-crypto.ts";
import { bytesOf } from "./thread-pool.ts";

type Key = webcrypto.CryptoKey;
type Bytes = ArrayBufferView | ArrayBuffer;
type Algorithm = webcrypto.EcdsaParams & webcrypto.RsaPssParams & webcrypto.RsaOaepParams;

/** Gets the arguments and the result of a call that has succeeded, and returns a result that repeats. */
type Redraw = (draw: Draw, args: never, result: never) => unknown;

const { subtle } = crypto;

const REDRAWS: Readonly<Record<string, Redraw>> = {
  generateKey: (draw, _, made: Key | webcrypto.CryptoKeyPair) =>
    "privateKey" in made ? redrawPair(draw, made) : redrawSecret(draw, made),
  sign(draw, [{ hash, saltLength }, key, data]: [Algorithm, Key, Bytes], signature: ArrayBuffer) {
    if (key.algorithm.name === "ECDSA") return signEcdsa(draw, key, nameOf(hash), bytesOf(data));
    return key.algorithm.name === "RSA-PSS" ? signPss(draw(saltLength), key, bytesOf(data)) : signature;
  },
  encrypt: (draw, [{ label }, key, data]: [Algorithm, Key, Bytes], encrypted: ArrayBuffer) =>
    key.algorithm.name === "RSA-OAEP" ? encryptOaep(draw, key, label, bytesOf(data)) : encrypted,
  async wrapKey(draw, [format, key, wrapping, { label }]: ["raw" | "jwk", Key, Key, Algorithm], wrapped: ArrayBuffer) {
    if (wrapping.algorithm.name !== "RSA-OAEP") return wrapped;
    const data =
      format === "jwk"
        ? Buffer.from(JSON.stringify(await subtle.exportKey(format, key)))
        : bytesOf(await subtle.exportKey(format, key));
    return encryptOaep(draw, wrapping, label, data);
  },
};

export function patchWebCrypto(patches: Patches): void {
  const prototype = Object.getPrototypeOf(subtle) as object;
  // importKey() needs neither another thread nor random numbers.
  for (const method of functionsOf(prototype, /^(?!importKey)/)) {
    patches.replace(prototype, method, function (this: unknown, node, given: unknown[], real) {
      if (/^(generateKey|sign|encapsulate)/.test(method) && /ML-?(DSA|KEM)/i.test(nameOf(given[0]))) {
        const reason = "whose random numbers would not repeat: use Ed25519 or X25519 in the test";
        node.refuse(`called crypto.subtle.${method}() with ${nameOf(given[0])}`, reason);
      }
      const args = given.map((argument) => copyArgument(argument));
      const draw: Draw = (size) => fillRandomly(node, [Buffer.alloc(size)]) as Buffer;
      const compute = async (): Promise<unknown> => {
        const result = await real.apply(this, args);
        return REDRAWS[method]?.(draw, args as never, result as never) ?? result;
      };
      return new Promise((resolve, reject) => {
        let outcome: PromiseSettledResult<unknown>;
        node.world.drain.waitFor(async () => void ([outcome] = await Promise.allSettled([compute()])));
        node.background(() => (outcome.status === "fulfilled" ? resolve(outcome.value) : reject(outcome.reason)));
      });
    });
  }
}

/** The program may change its buffers and parameters as soon as the call returns, which is before Node reads them. */
function copyArgument(value: unknown, depth = 2): unknown {
  if (types.isArrayBuffer(value)) return value.slice(0);
  if (ArrayBuffer.isView(value)) return new Uint8Array(bytesOf(value));
  if (typeof value !== "object" || value === null || types.isCryptoKey(value) || depth === 0) return value;
  if (Symbol.iterator in value) return [...(value as Iterable<unknown>)];
  const fields = Object.entries(value).map(([name, field]) => [name, copyArgument(field, depth - 1)]);
  return Object.setPrototypeOf(Object.fromEntries(fields), value);
}

function redrawSecret(draw: Draw, key: Key): Promise<Key> {
  // Algorithms that are newer than the first standard accept only the newer name of the format.
  const format = /^(HMAC|AES-(?!OCB))/.test(key.algorithm.name) ? "raw" : ("raw-secret" as "raw");
  const { length = 256 } = key.algorithm as { readonly length?: number };
  return subtle.importKey(format, draw(Math.ceil(length / 8)), key.algorithm, key.extractable, key.usages);
}

async function redrawPair(draw: Draw, pair: webcrypto.CryptoKeyPair): Promise<webcrypto.CryptoKeyPair> {
  const drawn = drawPrivateKey(draw, KeyObject.from(pair.publicKey));
  const importLike = ({ algorithm, extractable, usages }: Key, key: KeyObject, type: "spki" | "pkcs8"): Promise<Key> =>
    subtle.importKey(type, key.export({ type, format: "der" }), algorithm, extractable, usages);
  return Object.assign(pair, {
    publicKey: await importLike(pair.publicKey, crypto.createPublicKey(drawn), "spki"),
    privateKey: await importLike(pair.privateKey, drawn, "pkcs8"),
  });
}

function nameOf(algorithm: unknown): string {
  return typeof algorithm === "string" ? algorithm : String(Reflect.get(Object(algorithm) as object, "name"));
}
