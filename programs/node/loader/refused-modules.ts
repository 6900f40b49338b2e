import { builtinModules } from "node:module";

/** What a stand-in for a module exports. */
export interface RefusedModule {
  /** Its functions and classes in any supported version of Node. */
  readonly functions: readonly string[];
  /** What libraries read from it without using it. */
  readonly values?: object;
  /** The end of the refusal, if a more exact cure than the usual one is known. */
  readonly reason?: string;
}

const INSPECTOR = {
  functions: ["Session", "open", "close", "url", "waitForDebugger"],
  // Libraries ask this to find out whether a debugger is attached.
  values: { url: () => undefined },
  reason: "which is not simulated: turn off profilers and debuggers, such as Sentry's includeLocalVariables",
};

const SQLITE = {
  functions: ["DatabaseSync", "StatementSync", "Session", "backup"],
  values: { constants: {} },
  reason: "which is not simulated: use the package node-sqlite3-wasm",
};

const FFI_NUMBERS = ["Int8", "Uint8", "Int16", "Uint16", "Int32", "Uint32", "Int64", "Uint64", "Float32", "Float64"];
const FFI_FUNCTIONS = [
  "DynamicLibrary",
  "dlopen",
  "dlclose",
  "dlsym",
  "getCurrentEventLoop",
  "getRawPointer",
  ...["String", "Buffer", "ArrayBuffer"].flatMap((type) => [`to${type}`, `export${type}`]),
  ...FFI_NUMBERS.flatMap((type) => [`get${type}`, `set${type}`]),
  "exportArrayBufferView",
];

/**
 * The modules of which nothing can be used. Programs get stand-ins, because loading the real ones cannot be undone:
 * `domain` takes over all emitters and uncaught exceptions of the process, `repl` loads `domain`, and others print a
 * warning or make later crash tests report native code.
 */
export const REFUSED_MODULES: ReadonlyMap<string, RefusedModule> = new Map<string, RefusedModule>([
  ["node:domain", { functions: ["Domain", "create", "createDomain"], values: { active: null } }],
  ["node:ffi", { functions: FFI_FUNCTIONS }],
  ["node:inspector", INSPECTOR],
  ["node:inspector/promises", INSPECTOR],
  ["node:quic", { functions: ["connect", "listen", "QuicEndpoint", "QuicSession", "QuicStream"] }],
  [
    "node:repl",
    { functions: ["start", "writer", "isValidSyntax", "REPLServer", "Recoverable"], values: { builtinModules } },
  ],
  ["node:sqlite", SQLITE],
  ["node:trace_events", { functions: ["createTracing", "getEnabledCategories"] }],
  ["node:wasi", { functions: ["WASI"] }],
]);
