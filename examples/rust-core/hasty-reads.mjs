// The same core with its bug: a read returns a version without making a majority hold it.
import { fromWasm } from "./design.mjs";

export default fromWasm("hasty-reads.wasm");
