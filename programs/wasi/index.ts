/** The public module "faultline/wasi", for testing programs in Go, Rust or C. */
export { wasiDesign, type WasiOptions } from "./wasi-design.ts";
export type { CompiledOptions } from "./program-design.ts";
export { serverDesign } from "./server/server-design.ts";
export type {
  AdapterMethod,
  AdapterResult,
  HttpReply,
  ServerClient,
  ServerConnection,
  ServerOptions,
  StartingNode,
} from "./server/adapter.ts";
