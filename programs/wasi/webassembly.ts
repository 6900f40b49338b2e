/** The part of WebAssembly that the adapter uses. TypeScript declares it only together with the browser's names. */

export const PAGE_BYTES = 1 << 16;

export type CompiledModule = object;

export interface WasmMemory {
  readonly buffer: ArrayBuffer;
  grow(pages: number): number;
}

interface WebAssemblyApi {
  readonly Module: {
    new (bytes: Uint8Array): CompiledModule;
    imports(module: CompiledModule): { readonly module: string; readonly name: string; readonly kind: string }[];
    exports(module: CompiledModule): { readonly name: string; readonly kind: string }[];
  };
  readonly Instance: new (
    module: CompiledModule,
    imports: object,
  ) => { readonly exports: { readonly memory: WasmMemory; readonly _start: () => void } };
}

export const { WebAssembly: wasm } = globalThis as unknown as { readonly WebAssembly: WebAssemblyApi };
