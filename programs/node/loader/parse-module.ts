import { parse as parseJavaScript } from "acorn";
import { MissingToolkitError, toolkit } from "./toolkit.ts";

/** The statements of a module, as ESTree describes them. */
interface ParsedModule {
  readonly body: readonly unknown[];
}

/** Parses an ES module. Only syntax that acorn does not know needs the optional rolldown. @throws SyntaxError */
export function parseModule(file: string, source: string): ParsedModule {
  try {
    return parseJavaScript(source, { ecmaVersion: "latest", sourceType: "module", preserveParens: true });
  } catch (error) {
    const { message, pos } = error as SyntaxError & { readonly pos: number };
    try {
      return parseWithToolkit(file, source);
    } catch (other) {
      throw other instanceof MissingToolkitError ? syntaxError(message, file, source, pos) : other;
    }
  }
}

function parseWithToolkit(file: string, source: string): ParsedModule {
  const options = { lang: "js", sourceType: "module", showSemanticErrors: true } as const;
  const { program, errors } = toolkit().parse(file, source, options);
  const [error] = errors;
  if (error !== undefined) throw syntaxError(error.message, file, source, error.labels[0]?.start ?? 0);
  return program;
}

function syntaxError(message: string, file: string, source: string, position: number): SyntaxError {
  return new SyntaxError(`${message} (${file}:${source.slice(0, position).split("\n").length})`);
}
