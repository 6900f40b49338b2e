import { wasiDesign } from "faultline/wasi";

export default wasiDesign(new URL("./store.wasm", import.meta.url), {
  nodes: 1,
  operations: ["read", "write", "cas", "delete", "scan", "txn"],
  strings: true,
  // With the default of 4 MiB, no run would flush or compact.
  args: ["-memtable-bytes=4096", "-level0-tables=2"],
});
