import crypto from "node:crypto";
import type { NodeProcess } from "../process/node-process.ts";
import type { Patches } from "./patches.ts";
import { nowOrLater } from "./thread-pool.ts";

const FRACTIONS = 2 ** 52;

export function patchChance(patches: Patches): void {
  patches.replace(Math, "random", ({ random }) => random.below(FRACTIONS) / FRACTIONS);
  const bytes = nowOrLater((node, [size]: [number]) => fillRandomly(node, [Buffer.alloc(size)]));
  for (const name of ["randomBytes", "pseudoRandomBytes"]) patches.replace(crypto, name, bytes);
  for (const name of ["randomFill", "randomFillSync"]) patches.replace(crypto, name, nowOrLater(fillRandomly));
  patches.replace(
    crypto,
    "randomInt",
    nowOrLater(({ random }, [first, max]: [number, number?]) =>
      max === undefined ? random.below(first) : random.between(first, max - 1),
    ),
  );
  patches.replace(crypto.webcrypto, "getRandomValues", fillRandomly);
  for (const owner of [crypto, crypto.webcrypto]) patches.replace(owner, "randomUUID", (node) => uuid(node, 4));
  patches.replaceIfPresent(crypto, "randomUUIDv7", (node) => uuid(node, 7));

  // Fill uninitialised buffers with zeros. Their content would otherwise depend on earlier runs.
  for (const name of ["allocUnsafe", "allocUnsafeSlow"]) {
    patches.replace(Buffer, name, (_, [size]: [number], real) =>
      // For large buffers, alloc() is cheaper than fill(), because the system supplies pages of zeros.
      size > Buffer.poolSize ? Buffer.alloc(size) : (real(size) as Buffer).fill(0),
    );
  }
  // Garbage collection does not repeat, so finalizers never run and weak references stay set, as the language allows.
  patches.replace(FinalizationRegistry.prototype, "register", () => undefined);
  patches.replace(globalThis, "WeakRef", function (this: object, node, [target]: unknown[], real) {
    node.kept.push(target);
    return Object.setPrototypeOf(Reflect.construct(real, [target]), Object.getPrototypeOf(this) as object) as object;
  });
}

/** @param range counted in elements of the target */
export function fillRandomly(
  { random }: NodeProcess,
  [target, ...range]: [ArrayBufferView | ArrayBuffer, number?, number?],
): unknown {
  const view = ArrayBuffer.isView(target) ? target : new Uint8Array(target);
  const width = "BYTES_PER_ELEMENT" in view ? Number(view.BYTES_PER_ELEMENT) : 1;
  const [offset = 0, size = view.byteLength / width - offset] = range;
  const bytes = new Uint8Array(view.buffer, view.byteOffset + offset * width, size * width);
  for (let at = 0, word = 0; at < bytes.length; at++, word >>>= 8) {
    if (at % 4 === 0) word = random.uint32();
    bytes[at] = word;
  }
  return target;
}

/** See RFC 9562. */
function uuid(node: NodeProcess, version: 4 | 7): string {
  const bytes = fillRandomly(node, [Buffer.alloc(16)]) as Buffer;
  if (version === 7) bytes.writeUIntBE(Date.now(), 0, 6);
  bytes.writeUInt8((bytes.readUInt8(6) & 0x0f) | (version << 4), 6);
  bytes.writeUInt8((bytes.readUInt8(8) & 0x3f) | 0x80, 8);
  return bytes.toString("hex").replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}
