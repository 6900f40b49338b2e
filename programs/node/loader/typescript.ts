/** Compiles a file of TypeScript as its `tsconfig.json` says. */
import { HELPERS, TYPESCRIPT_HELPERS } from "./decorator-helpers.ts";
import { lowerDecorators } from "./decorators.ts";
import { projectOf } from "./project-compiler.ts";
import { rememberSourceMap } from "./source-maps.ts";
import { toolkit, UnsupportedFileError } from "./toolkit.ts";
import { tsconfigOf } from "./tsconfig.ts";
import { findUncertainType } from "./uncertain-metadata.ts";

export interface JavaScript {
  readonly source: string;
  /** The option `module` of the compiler, in lower case. */
  readonly module: string | undefined;
  /** Whether imports of types are left, because the metadata of decorators mentions them. */
  readonly importsTypes: boolean;
}

const MAY_BE_DECORATED = /@|\baccessor\b/;

/** rolldown does not share the names of a namespace or an enum between its declarations. */
const MERGED = /\b(?:namespace|enum)\s+(\w+)[^]*\bnamespace\s+\1\b/;

export function compileTypeScript(file: string, written: string): JavaScript {
  const config = tsconfigOf(file);
  const project = config && projectOf(config.path);
  const hasMetadata = config?.options.emitDecoratorMetadata === true && written.includes("@");
  // tsc needs seconds to read a project, so it is used only where the result may depend on types.
  const needsTypes = hasMetadata || project?.isIsolated === false || MERGED.test(written);
  const { code, map } = (needsTypes ? project?.emit(file) : undefined) ?? compileAlone(file, written);
  if (map !== undefined) rememberSourceMap(file, map);
  return {
    // The compiler adds `export {}` to a file that imports only types. Remove it, since the file may be CommonJS.
    source: code.replace(/^export \{\};$/m, ""),
    module: config?.options.module?.toLowerCase(),
    importsTypes: hasMetadata,
  };
}

function compileAlone(file: string, written: string): { readonly code: string; readonly map: object | undefined } {
  const { parse, transform } = toolkit();
  const { path, options, listedFile = file } = tsconfigOf(file) ?? {};
  let lowered = written;
  // rolldown compiles only experimental decorators, so standard decorators are rewritten first.
  if (options?.experimentalDecorators !== true && MAY_BE_DECORATED.test(written)) {
    const { program, errors } = parse(file, written);
    if (errors.length === 0) lowered = lowerDecorators(written, program);
  }
  const { code, map, errors, helpersUsed } = transform(file, lowered, {
    tsconfig: listedFile === file || (path ?? true),
    sourcemap: true,
    helpers: { mode: "External" },
  });
  const [error] = errors;
  if (error !== undefined) throw new SyntaxError(`${file}: ${error.message}`);
  const missing = Object.keys(helpersUsed).find((name) => !(name in TYPESCRIPT_HELPERS));
  if (missing !== undefined) {
    throw new UnsupportedFileError(`whose code needs ${HELPERS}.${missing}: compile it first, and run the JavaScript`);
  }
  const uncertain = path && "decorateMetadata" in helpersUsed ? findUncertainType(file, written, path) : undefined;
  if (uncertain !== undefined) {
    throw new UnsupportedFileError(
      `whose decorators need tsc's metadata for the type ${uncertain}: install typescript 5 or 6, or run the compiled JavaScript in dist/`,
    );
  }
  return { code, map };
}
