/** Work that Node does on other threads is done at once, and its result arrives as an event. */
import crypto from "node:crypto";
import zlib from "node:zlib";
import type { NodeProcess } from "../process/node-process.ts";
import { hiddenField, type Patches, type RealFunction } from "./patches.ts";

type Work = (node: NodeProcess, args: never, real: RealFunction) => unknown;

/** The native side of a compressing stream. */
interface Compressor {
  writeSync(...args: unknown[]): void;
}

/** Returns a function that passes its result to a callback if its last argument is one, and otherwise returns it. */
export function nowOrLater(work: Work): (node: NodeProcess, args: unknown[], real: RealFunction) => unknown {
  return (node, args, real) => {
    const callback = args.at(-1);
    if (typeof callback !== "function") return work(node, args as never, real);
    const result = work(node, args.slice(0, -1) as never, real);
    node.background(() => void Reflect.apply(callback, undefined, [null, result]));
    return undefined;
  };
}

export function patchThreadPool(patches: Patches): void {
  for (const name of ["pbkdf2", "scrypt", "hkdf", "checkPrime", ...("argon2" in crypto ? ["argon2"] : [])]) {
    const atOnce = Reflect.get(crypto, `${name}Sync`) as RealFunction;
    patches.replace(
      crypto,
      name,
      nowOrLater((_, args: unknown[]) => atOnce(...args)),
    );
  }
  for (const name of ["sign", "verify"])
    patches.replace(
      crypto,
      name,
      nowOrLater((_, args: unknown[], real) => real(...args)),
    );
  patchCompression(patches);
  patchWebAssembly(patches);
}

export function bytesOf(data: ArrayBufferView | ArrayBuffer): Uint8Array {
  return ArrayBuffer.isView(data)
    ? new Uint8Array(data.buffer, data.byteOffset, data.byteLength)
    : new Uint8Array(data);
}

function patchCompression(patches: Patches): void {
  const callbacks = new WeakMap<Compressor, RealFunction>();
  for (const name of ["Gzip", "BrotliCompress", "BrotliDecompress", "ZstdCompress", "ZstdDecompress"]) {
    const create = Reflect.get(zlib, `create${name}`) as (() => zlib.Gzip & { readonly _handle: object }) | undefined;
    if (create === undefined) continue;
    const sample = create();
    const prototype = Object.getPrototypeOf(sample._handle) as object;
    sample.destroy();
    patches.replace(prototype, "init", function (this: Compressor, _, args: unknown[], real) {
      callbacks.set(this, args.find((each) => typeof each === "function") as RealFunction);
      return real.apply(this, args);
    });
    patches.replace(prototype, "write", function (this: Compressor, node, args: unknown[]) {
      const written = callbacks.get(this) ?? node.refuse("used a zlib stream from outside the simulation");
      node.background(() => {
        const stream = hiddenField(this, /^owner_symbol$/) as zlib.Gzip;
        if (!stream.destroyed) this.writeSync(...args);
        // After an error in the data, Node does not call back either.
        if (stream.errored === null) written.call(this);
      });
    });
  }
}

interface WebAssemblyApi {
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (module: object, imports: unknown) => object;
}

/** Compiled modules by the hash of their bytes. Each process that uses `fetch` would compile its HTTP parser again. */
const modules = new Map<string, object>();

function patchWebAssembly(patches: Patches): void {
  const api = Reflect.get(globalThis, "WebAssembly") as WebAssemblyApi;
  const { Module, Instance } = api;
  const compile = (source: ArrayBuffer): object => {
    const bytes = bytesOf(source);
    const key = crypto.createHash("sha1").update(bytes).digest("hex");
    const module = modules.get(key) ?? new Module(bytes);
    modules.set(key, module);
    return module;
  };
  patches.replace(api, "Module", (_, [source]: [ArrayBuffer]) => compile(source));
  patches.replace(api, "compile", async (_, [source]: [ArrayBuffer]) => compile(source));
  patches.replace(api, "instantiate", async (_, [source, imports]: [unknown, unknown]) => {
    if (source instanceof Module) return new Instance(source, imports);
    const module = compile(source as ArrayBuffer);
    return { module, instance: new Instance(module, imports) };
  });
}
