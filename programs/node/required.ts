/**
 * What `require("faultline/node")` gives. Node can require the ES module, but Jest would report a syntax error in it
 * before it could say that Jest is not supported.
 */
import { createRequire } from "node:module";
import type * as Library from "./index.ts";
import { thisPlatform, whyUnsupported } from "./supported.ts";

const unsupported = whyUnsupported(thisPlatform());

/** In the package, "./node.js" is the bundle of index.ts. */
const library =
  unsupported === undefined
    ? (createRequire(import.meta.url)("./node.js") as typeof Library)
    : { simulate: () => Promise.reject(new Error(unsupported)), SimulationError: class extends Error {} };

export const simulate: unknown = library.simulate;
export const SimulationError: unknown = library.SimulationError;
