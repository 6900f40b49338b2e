/**
 * The modules that the library takes from the bundle of the command line, by their names in dist/cli. They hold all texts,
 * more than half a megabyte, which would otherwise be installed twice.
 */
export const SHARED_MODULES = {
  english: "report/messages/english.ts",
  chinese: "report/messages/chinese.ts",
};
