import { wasiDesign } from "faultline/wasi";

export default wasiDesign(new URL("./store.wasm", import.meta.url), {
  disk: "shared",
  clients: "first",
  // A run has few writes. As in the table of hazards, two or three of them fill a memtable, so that compactions happen.
  args: ["-memtable-bytes=38", "-level0-tables=2"],
});
