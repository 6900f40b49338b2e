/** What Node demands of an `import`, and TypeScript and bundlers do not. */
import { realpathSync, statSync } from "node:fs";
import { extname } from "node:path";
import { nodeError } from "../../../crash/library/disk/system-error.ts";

/** Node 21 renamed assertions to attributes, also in its codes. */
const [TYPE_MISSING, TYPE_WRONG] = process.versions.node.startsWith("20.")
  ? ["ERR_IMPORT_ASSERTION_TYPE_MISSING", "ERR_IMPORT_ASSERTION_TYPE_FAILED"]
  : ["ERR_IMPORT_ATTRIBUTE_MISSING", "ERR_IMPORT_ATTRIBUTE_TYPE_INCOMPATIBLE"];

const KNOWN_EXTENSION = /^(\.[cm]?[jt]s|\.tsx|\.json|)$/;

/** Returns the file at a path, to which neither an extension nor `index.js` is added. */
export function exactFile(path: string, from: string): string {
  const found = statSync(path, { throwIfNoEntry: false });
  if (found === undefined)
    throw nodeError("ERR_MODULE_NOT_FOUND", `Cannot find module '${path}' imported from ${from}`);
  if (!found.isDirectory()) return realpathSync(path);
  const message = `Directory import '${path}' is not supported resolving ES modules imported from ${from}`;
  throw nodeError("ERR_UNSUPPORTED_DIR_IMPORT", message);
}

/** @param type the attribute of the import @throws TypeError unless a file can be imported with it */
export function checkFormat(file: string, type: unknown): void {
  const extension = extname(file);
  if (!KNOWN_EXTENSION.test(extension)) {
    throw nodeError("ERR_UNKNOWN_FILE_EXTENSION", `Unknown file extension "${extension}" for ${file}`, TypeError);
  }
  if (type === (extension === ".json" ? "json" : undefined)) return;
  throw type === undefined
    ? nodeError(TYPE_MISSING, `Module "${file}" needs an import attribute of "type: json"`, TypeError)
    : nodeError(TYPE_WRONG, `Module "${file}" is not of type ${JSON.stringify(type)}`, TypeError);
}
