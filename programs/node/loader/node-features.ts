/** How the Node that runs the test loads modules, where the supported versions differ. */
const [MAJOR = 0, MINOR = 0] = process.versions.node.split(".").map(Number);

/** @param since for each major version that got a feature after its first release, the minor version that has it */
function hasFeature(since: Readonly<Record<number, number>>): boolean {
  return MINOR >= (since[MAJOR] ?? (MAJOR > Math.max(...Object.keys(since).map(Number)) ? 0 : Infinity));
}

export const HAS_META_MAIN: boolean = hasFeature({ 22: 18, 24: 2 });
export const IMPORTS_WASM: boolean = hasFeature({ 22: 19, 24: 5 });

/** Whether `assert` is still accepted in the place of `with`. */
export const HAS_IMPORT_ASSERTIONS: boolean = MAJOR < 22;

/** Whether the name "module.exports" can be imported from CommonJS. */
export const EXPORTS_WHOLE: boolean = MAJOR >= 23;
