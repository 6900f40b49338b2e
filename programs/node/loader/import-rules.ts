/** What Node demands of an `import`, and TypeScript and bundlers do not. */
import { realpathSync, statSync } from "node:fs";
import { extname } from "node:path";
import { nodeError } from "../../crash/disk/system-error.ts";
import { HAS_IMPORT_ASSERTIONS, IMPORTS_WASM } from "./node-features.ts";

/** What follows `with` in an import. */
export type Attributes = Readonly<Record<string, unknown>>;

/** Node has renamed assertions to attributes, also in its codes. */
const [TYPE_MISSING, TYPE_WRONG, TYPE_UNKNOWN] = HAS_IMPORT_ASSERTIONS
  ? ["ASSERTION_TYPE_MISSING", "ASSERTION_TYPE_FAILED", "ASSERTION_TYPE_UNSUPPORTED"]
  : ["ATTRIBUTE_MISSING", "ATTRIBUTE_TYPE_INCOMPATIBLE", "ATTRIBUTE_UNSUPPORTED"];

const KNOWN_EXTENSION = /^(\.[cm]?[jt]s|\.tsx|\.json|)$/;

/** Reads the second argument of `import()`. @throws TypeError as V8 does */
export function attributesIn(options: unknown = {}): Attributes {
  if (Object(options) !== options) throw new TypeError("The second argument of import() must be an object");
  const { with: given, assert } = options as Record<string, unknown>;
  const attributes = given ?? (HAS_IMPORT_ASSERTIONS ? assert : undefined) ?? {};
  if (Object(attributes) !== attributes) throw new TypeError("The 'with' option must be an object");
  if (Object.values(attributes).some((value) => typeof value !== "string")) {
    throw new TypeError("Import attribute value must be a string");
  }
  return attributes as Attributes;
}

/** Returns the file at a path, to which neither an extension nor `index.js` is added. */
export function exactFile(path: string, from: string): string {
  const found = statSync(path, { throwIfNoEntry: false });
  if (found === undefined)
    throw nodeError("ERR_MODULE_NOT_FOUND", `Cannot find module '${path}' imported from ${from}`);
  if (!found.isDirectory()) return realpathSync(path);
  const message = `Directory import '${path}' is not supported resolving ES modules imported from ${from}`;
  throw nodeError("ERR_UNSUPPORTED_DIR_IMPORT", message);
}

/** @throws TypeError unless a file can be imported with these attributes */
export function checkFormat(file: string, { type, ...others }: Attributes): void {
  const extension = extname(file);
  if (!KNOWN_EXTENSION.test(extension) && !(extension === ".wasm" && IMPORTS_WASM)) {
    throw nodeError("ERR_UNKNOWN_FILE_EXTENSION", `Unknown file extension "${extension}" for ${file}`, TypeError);
  }
  const error = (code: string, message: string): Error => nodeError(`ERR_IMPORT_${code}`, message, TypeError);
  const [other] = Object.keys(others);
  if (other !== undefined) throw error("ATTRIBUTE_UNSUPPORTED", `Import attribute "${other}" is not supported`);
  if (type === (extension === ".json" ? "json" : undefined)) return;
  if (type === undefined) throw error(TYPE_MISSING, `Module "${file}" needs an import attribute of "type: json"`);
  throw error(type === "json" ? TYPE_WRONG : TYPE_UNKNOWN, `Module "${file}" is not of type ${JSON.stringify(type)}`);
}
