import forgetful from "./forgetful.ts";

/** The file of a design is looked for only once, so a second test of that search needs another object. */
const copy = { ...forgetful };

export default copy;
