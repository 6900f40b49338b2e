/** The public module "faultline/wasi", for testing programs in Go, Rust or C. */
export { wasiDesign, type WasiOptions } from "./wasi-design.ts";
export {
  serverDesign,
  type AdapterMethod,
  type AdapterResult,
  type CompiledOptions,
  type HttpReply,
  type ServerClient,
  type ServerConnection,
  type ServerOptions,
  type SettingsOfRun,
  type StartingNode,
} from "../index.ts";
