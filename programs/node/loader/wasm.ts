/** Node imports WebAssembly as an ES module that instantiates it. */

/** The outer name under which that module finds the compiled code. */
export const WASM_MODULE = "compiledModule";

interface WebAssemblyApi {
  readonly Module: {
    new (bytes: Uint8Array, options: object): object;
    imports(module: object): { readonly module: string }[];
    exports(module: object): { readonly name: string; readonly kind: string }[];
  };
}

/** Compiles WebAssembly, and returns the source of the ES module for it. */
export function wasmModule(bytes: Uint8Array): { readonly source: string; readonly module: object } {
  const { Module } = Reflect.get(globalThis, "WebAssembly") as WebAssemblyApi;
  const module = new Module(bytes, { builtins: ["js-string"], importedStringConstants: "wasm:js/string-constants" });
  const specifiers = [...new Set(Module.imports(module).map((each) => JSON.stringify(each.module)))];
  const imports = specifiers.map((specifier, index) => `${specifier}: imported${index}`);
  const lines = [
    ...specifiers.map((specifier, index) => `import * as imported${index} from ${specifier};`),
    `const instance = new WebAssembly.Instance(${WASM_MODULE}, { ${imports.join()} });`,
    ...Module.exports(module).map(({ name, kind }, index) => {
      const value = `instance.exports[${JSON.stringify(name)}]${kind === "global" ? ".value" : ""}`;
      return `const exported${index} = ${value}; export { exported${index} as ${JSON.stringify(name)} };`;
    }),
  ];
  return { source: lines.join(""), module };
}
