import { existsSync } from "node:fs";
import JSON5 from "json5";
import { readSystem, type ReadSystem } from "../../evaluation/choice/read-system.ts";
import { differingNeeds, valueOfField, valueText } from "../../evaluation/choice/system-fields.ts";
import { isStandardSystem, STANDARD_SYSTEMS } from "../../evaluation/standard-systems.ts";
import { DEFAULT_SYSTEM } from "../../evaluation/system.ts";
import { systemTemplate } from "../../report/choice/system-template.ts";
import { didYouMean } from "../../terminal/arguments.ts";
import { writeOutput } from "../../files/output-file.ts";
import { fileError, readTextFile } from "../../files/read-text-file.ts";
import { withSources } from "./system-sources.ts";
import type { Terminal } from "../../terminal/terminal.ts";
import { text, UsageError, type Sentence } from "../../terminal/usage-error.ts";

const HINT = text("system-file-template");

/** The maximum number of mistakes to list. A file with more is probably not a system file. */
const MAX_MISTAKES = 50;

interface SystemFile extends ReadSystem {
  /** Lines that show which numbers came from other files. */
  readonly taken: readonly Sentence[];
  /** Lines that name the needs in which a standard system differs from the defaults. */
  readonly ownNeeds?: readonly Sentence[];
}

/**
 * Reads an architect's system file, or takes the standard system of that name.
 *
 * @throws UsageError that lists everything that is wrong with it
 */
export function readSystemFile(path: string): SystemFile {
  if (isStandardSystem(path) && !existsSync(path)) {
    const system = STANDARD_SYSTEMS[path];
    const ownNeeds = differingNeeds(system, DEFAULT_SYSTEM).map((field) =>
      text("system-own-need", {
        system: path,
        place: field.path,
        value: valueText(field, valueOfField(system, field)),
        usual: valueText(field, valueOfField(DEFAULT_SYSTEM, field)),
      }),
    );
    return { system, defaults: [], mistakes: [], taken: [], ownNeeds };
  }
  const { content, problems, taken } = withSources(path, parse(path, readTextFile("system", path, HINT)));
  const read = readSystem(content);
  const ofFields = read.mistakes
    .slice(0, MAX_MISTAKES)
    .flatMap(({ id, params, known = [] }) => [text(id, params), ...suggest(String(params["place"]), known)]);
  const [first, ...others] = [...ofFields, ...problems];
  if (first === undefined) return { ...read, taken };
  const count = read.mistakes.length + problems.length;
  if (count === 1) throw fileError("system", path, first, ...others, HINT);
  throw fileError("system", path, text("system-file-mistakes", { count }), first, ...others, HINT);
}

/** Suggests the full path of a field that is in the wrong group, and otherwise similar names. */
function suggest(place: string, known: readonly string[]): Sentence[] {
  const name = place.split(".").at(-1) ?? "";
  const elsewhere = known.filter((each) => each.endsWith(`.${name}`));
  return elsewhere.length > 0 ? didYouMean(elsewhere[0] ?? "", elsewhere) : didYouMean(name, known);
}

function parse(path: string, content: string): unknown {
  try {
    return JSON5.parse(content);
  } catch (error) {
    const { lineNumber, columnNumber } = error as { readonly lineNumber?: number; readonly columnNumber?: number };
    if (lineNumber === undefined || columnNumber === undefined) throw error;
    throw fileError("system", path, text("system-file-syntax", { line: lineNumber, column: columnNumber }), HINT);
  }
}

/**
 * Writes a system file with every field, or prints it.
 *
 * @param path "-" for standard output
 * @throws UsageError if it exists
 */
export function writeTemplate(path: string, out: Terminal): void {
  const template = systemTemplate(out.language);
  if (path === "-") {
    out.write(template);
    return;
  }
  // Never overwrite the file, because the user may have filled it in.
  if (existsSync(path)) throw new UsageError(text("template-exists", { path }));
  writeOutput(path, template);
  out.write(`${out.say("template-written", { path, command: `npx faultline compare --system ${path}` })}\n`);
}
