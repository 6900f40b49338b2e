import { wasiDesign } from "faultline/wasi";

export default wasiDesign(new URL("./store.wasm", import.meta.url), { args: ["-early-reply"] });
