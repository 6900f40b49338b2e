/** Each import of this module's bundle under another address is a further copy of the library. */
export { crashTest } from "../../../../programs/crash/index.ts";
export { storeThat, ways } from "./stores.ts";
