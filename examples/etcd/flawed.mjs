import { serverDesign } from "faultline/wasi";
import { options } from "./etcd.mjs";

export default serverDesign(new URL("./flawed.wasm", import.meta.url), { ...options, nodes: 1 });
