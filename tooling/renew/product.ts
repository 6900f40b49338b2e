/** The parts of the product that `npm run renew` uses. They are TypeScript, so they are bundled first. */
export { build } from "../../cli/build.ts";
export { readMeasurements, saveMeasurements } from "../../cli/compare/saved-measurements.ts";
export { GENERATED_PAGES } from "../../report/document/pages.ts";
export { digestClaims, type ClaimDigests } from "./claim-digests.ts";
