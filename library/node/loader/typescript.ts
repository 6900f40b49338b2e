/** Compiles a file of TypeScript by itself, as its `tsconfig.json` says. */
import { HELPERS, TYPESCRIPT_HELPERS } from "./decorator-helpers.ts";
import { lowerDecorators } from "./decorators.ts";
import { rememberSourceMap } from "./source-maps.ts";
import { toolkit, UnsupportedFileError } from "./toolkit.ts";

export interface JavaScript {
  readonly source: string;
  /** The option `module` of the compiler, in lower case. */
  readonly module: string | undefined;
  /** Whether imports of types are left, because the metadata of decorators mentions them. */
  readonly importsTypes: boolean;
}

const MAY_BE_DECORATED = /@|\baccessor\b/;

export function compileTypeScript(file: string, written: string): JavaScript {
  const { parse, transform, resolveTsconfig } = toolkit();
  const options = resolveTsconfig(file)?.tsconfig.compilerOptions;
  let lowered = written;
  // rolldown lowers only the experimental kind.
  if (options?.experimentalDecorators !== true && MAY_BE_DECORATED.test(written)) {
    const { program, errors } = parse(file, written);
    if (errors.length === 0) lowered = lowerDecorators(written, program);
  }
  const { code, map, errors, helpersUsed } = transform(file, lowered, {
    sourcemap: true,
    helpers: { mode: "External" },
  });
  const [error] = errors;
  if (error !== undefined) throw new SyntaxError(`${file}: ${error.message}`);
  const missing = Object.keys(helpersUsed).find((name) => !(name in TYPESCRIPT_HELPERS));
  if (missing !== undefined) {
    throw new UnsupportedFileError(`whose code needs ${HELPERS}.${missing}: compile it first, and run the JavaScript`);
  }
  if (map !== undefined) rememberSourceMap(file, map);
  return {
    // This marks a file whose imports were only types. It may still be CommonJS.
    source: code.replace(/^export \{\};$/m, ""),
    module: options?.module?.toLowerCase(),
    importsTypes: "decorateMetadata" in helpersUsed,
  };
}
