/** Recognises a system that was given in the place of a design. */
import { statSync } from "node:fs";
import JSON5 from "json5";
import { toHalfWidth } from "../../host/text/full-width.ts";
import { namesWithin } from "../../evaluation/choice/system-fields.ts";
import { isStandardSystem } from "../../evaluation/standard-systems.ts";
import { shellWord } from "../../explain/replay-command.ts";
import { readTextFile } from "../../files/read-text-file.ts";
import { suggest } from "../../terminal/arguments.ts";
import { allOptions, DESIGN_ARGUMENT, type Arguments, type Syntax } from "../../terminal/syntax.ts";
import { text, UsageError } from "../../terminal/usage-error.ts";

/** The template, which has every field and explains it, is less than a tenth of this. */
const MAX_SYSTEM_BYTES = 100_000;

/** The options whose values name designs, as the parser stores them. */
const DESIGN_OPTIONS: ReadonlySet<string> = new Set(["design", "topology", "against"]);

/**
 * Call it after a command has refused its arguments, because the command's own error would only list the designs.
 *
 * @throws UsageError with the command that the user probably meant, if one of the designs is a system
 */
export function refuseSystemAsDesign(command: Syntax, parsed: Arguments): void {
  const takesDesigns = allOptions(command).get("design") === DESIGN_ARGUMENT;
  const designs = [...(takesDesigns ? parsed.words : []), ...valuesOf(parsed, DESIGN_OPTIONS)];
  const word = designs.find((each) => isStandardSystem(each) || isSystemFile(each));
  if (word === undefined) return;
  const others = designs.filter((each) => each !== word);
  const meant = ["faultline", ...commandFor(command, parsed, word, others), "--system", word].map(shellWord).join(" ");
  const id = isStandardSystem(word) ? "error-is-standard-system" : "error-is-system-file";
  throw new UsageError(text(id, { word }), ...suggest([meant]));
}

function valuesOf({ values, lists }: Arguments, options: ReadonlySet<string>): string[] {
  return [...Object.entries<unknown>(values), ...Object.entries<unknown>(lists)]
    .flatMap(([name, given]) => (options.has(name) ? [given].flat() : []))
    .filter((value) => typeof value === "string");
}

/** Returns the words before `--system`. Only `compare` takes a file there, and `why` takes a standard system. */
function commandFor({ name }: Syntax, { values }: Arguments, system: string, others: readonly string[]): string[] {
  if (name === "why" && isStandardSystem(system) && others.length > 0) return [name, ...others];
  if (name !== "compare") return ["compare"];
  const options = Object.entries<unknown>(values)
    .filter(([option]) => option !== "system")
    .flatMap(([option, value]) => (typeof value === "string" ? [`--${option}`, value] : [`--${option}`]));
  return [name, ...others, ...options];
}

/** The content decides. If the file is missing or has a mistake, its extension does. */
function isSystemFile(path: string): boolean {
  try {
    // A pipe can be read only once.
    const file = statSync(path);
    if (!file.isFile() || file.size > MAX_SYSTEM_BYTES) return false;
    const names = Object.keys(JSON5.parse<object>(toHalfWidth(readTextFile("system", path))));
    // A few misspelt names do not make it another kind of file.
    const known = names.filter((name) => namesWithin("").includes(name));
    if (names.length > 0) return 2 * known.length >= names.length;
  } catch {
    // `compare --system` will say what is wrong with the file.
  }
  return /\.json5$/i.test(path);
}
