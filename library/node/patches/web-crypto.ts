/**
 * The part of `crypto.subtle` that checks passwords and tokens, such as SCRAM in `pg`. Node would compute it on its
 * thread pool; here it is computed at once, and the result arrives as an event.
 */
import crypto, { KeyObject, type webcrypto } from "node:crypto";
import type { NodeProcess } from "../process/node-process.ts";
import type { Patches } from "./patches.ts";
import { bytesOf } from "./thread-pool.ts";

type Key = webcrypto.CryptoKey;
type Bytes = ArrayBufferView | ArrayBuffer;
type Named = string | { readonly name: string };
type NewKey = [algorithm: webcrypto.HmacKeyGenParams, extractable: boolean, usages: webcrypto.KeyUsage[]];

interface Pbkdf2 {
  readonly name: string;
  readonly hash: Named;
  readonly salt: Bytes;
  readonly iterations: number;
}

/** Comes after the refusals, and takes the place of four of them. */
export function patchWebCrypto(patches: Patches): void {
  const subtle = Object.getPrototypeOf(crypto.subtle) as object;
  // importKey() stays Node's own, since it needs no other thread.
  patches.replace(subtle, "generateKey", (node, [algorithm, extractable, usages]: NewKey) => {
    demandAlgorithm(node, "generateKey", algorithm, "HMAC");
    // By default, a key is as long as a block of its hash function.
    const { length = /384|512/.test(nameOf(algorithm.hash)) ? 1_024 : 512 } = algorithm;
    return crypto.subtle.importKey("raw", crypto.randomBytes(length / 8), algorithm, extractable, usages);
  });
  patches.replace(subtle, "sign", (node, [algorithm, key, data]: [Named, Key, Bytes]) => {
    demandAlgorithm(node, "sign", algorithm, "HMAC");
    return later(node, () => new Uint8Array(hmac(key, "sign", data)).buffer);
  });
  patches.replace(subtle, "verify", (node, [algorithm, key, signature, data]: [Named, Key, Bytes, Bytes]) => {
    demandAlgorithm(node, "verify", algorithm, "HMAC");
    return later(node, () => hmac(key, "verify", data).equals(bytesOf(signature)));
  });
  patches.replace(subtle, "deriveBits", (node, [algorithm, key, bits]: [Pbkdf2, Key, number]) => {
    demandAlgorithm(node, "deriveBits", algorithm, "PBKDF2");
    return later(node, () => {
      const { salt, iterations, hash } = algorithm;
      const password = secretOf(key, "PBKDF2", "deriveBits").export();
      if (!Number.isInteger(bits) || bits % 8 !== 0 || iterations === 0) {
        throw new DOMException("length must be a multiple of 8, and iterations cannot be zero", "OperationError");
      }
      return new Uint8Array(crypto.pbkdf2Sync(password, bytesOf(salt), iterations, bits / 8, nameOf(hash))).buffer;
    });
  });
}

function demandAlgorithm(node: NodeProcess, method: string, algorithm: Named, simulated: string): void {
  const name = nameOf(algorithm);
  if (name.toUpperCase() === simulated) return;
  node.refuse(`called crypto.subtle.${method}() with ${name}`, `but only ${simulated} is simulated there`);
}

/** Computes now, since the caller may change its buffers afterwards. An error rejects the promise. */
function later<T>(node: NodeProcess, compute: () => T): Promise<T> {
  return new Promise((resolve) => {
    const result = compute();
    node.background(() => resolve(result));
  });
}

function hmac(key: Key, usage: webcrypto.KeyUsage, data: Bytes): Buffer {
  const secret = secretOf(key, "HMAC", usage);
  const { hash } = key.algorithm as webcrypto.HmacKeyAlgorithm;
  return crypto.createHmac(hash.name, secret).update(bytesOf(data)).digest();
}

function secretOf(key: Key, algorithm: string, usage: webcrypto.KeyUsage): KeyObject {
  if (key.algorithm.name !== algorithm || !key.usages.includes(usage)) {
    throw new DOMException(`Unable to use this key to ${usage}`, "InvalidAccessError");
  }
  return KeyObject.from(key);
}

function nameOf(algorithm: Named): string {
  return typeof algorithm === "string" ? algorithm : algorithm.name;
}
