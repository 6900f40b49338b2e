/** The public module "faultline/wasi", for testing programs in Go, Rust or C. */
export { wasiDesign, type WasiOptions } from "./wasi-design.ts";
