// The same design with one repair: a replica forgets a value after half a second.
import { MILLISECOND } from "faultline/topologies";
import { aidb } from "./design.mjs";

export default aidb({ cacheTtl: 500 * MILLISECOND });
