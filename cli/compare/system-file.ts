import { existsSync } from "node:fs";
import JSON5 from "json5";
import * as v from "valibot";
import { shellWord } from "../../explain/replay-command.ts";
import { readSystem, type Mistake, type ReadSystem } from "../../evaluation/choice/read-system.ts";
import { differingNeeds, SYSTEM_FIELDS, valueOfField, valueText } from "../../evaluation/choice/system-fields.ts";
import { isStandardSystem, STANDARD_SYSTEMS } from "../../evaluation/standard-systems.ts";
import { CONSISTENCIES, DEFAULT_SYSTEM } from "../../evaluation/system.ts";
import { systemTemplate } from "../../report/choice/system-template.ts";
import { didYouMean, guess, suggest } from "../../terminal/arguments.ts";
import { writeOutput } from "../../files/output-file.ts";
import { parseJsonFile } from "../../files/parse-json-file.ts";
import { fileError, readTextFile } from "../../files/read-text-file.ts";
import { withSources } from "./system-sources.ts";
import type { Terminal } from "../../terminal/terminal.ts";
import { text, UsageError, type Sentence } from "../../terminal/usage-error.ts";
import { pathBeside } from "../../files/user-file.ts";
import { isOwnDesign } from "../../topologies/definition/family.ts";
import { mapBase } from "../../topologies/definition/variant-name.ts";

const HINT = text("system-file-template");

/** The maximum number of mistakes to list. A file with more is probably not a system file. */
const MAX_MISTAKES = 50;

interface SystemFile extends ReadSystem {
  /** The text of the file; undefined for a standard system. */
  readonly written?: string;
  /** Lines that show which numbers came from other files. */
  readonly taken: readonly Sentence[];
  /** Lines that name the needs in which a standard system differs from the defaults. */
  readonly ownNeeds?: readonly Sentence[];
  /** The variants and the user's designs to compare with the built-in designs. */
  readonly variants?: readonly string[];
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
  const standard = existsSync(path) || /[./\\]/.test(path) ? [] : didYouMean(path, Object.keys(STANDARD_SYSTEMS));
  const written = readTextFile("system", path, ...standard, HINT);
  const parsed = parseJsonFile("system", path, written, { json5: JSON5, hints: [HINT] });
  const { rest, variants } = takeVariants(path, parsed);
  const { content, problems, taken } = withSources(path, rest);
  const read = readSystem(content);
  const ofFields = read.mistakes
    .slice(0, MAX_MISTAKES)
    .flatMap((mistake) => [text(mistake.id, mistake.params), ...suggest(guessMeant(mistake))]);
  const [first, ...others] = [...ofFields, ...problems];
  if (first === undefined) return { ...read, written, taken, variants };
  const count = read.mistakes.length + problems.length;
  if (count === 1) throw fileError("system", path, first, ...others, HINT);
  throw fileError("system", path, text("system-file-mistakes", { count }), first, ...others, HINT);
}

/** @throws UsageError unless the field `variants` is missing, or a list of names */
function takeVariants(path: string, parsed: unknown): { rest: unknown; variants: string[] } {
  if (typeof parsed !== "object" || parsed === null || !("variants" in parsed)) return { rest: parsed, variants: [] };
  const { variants, ...rest } = parsed;
  if (!v.is(v.array(v.string()), variants)) throw fileError("system", path, text("system-file-variants"));
  const near = (word: string): string => (isOwnDesign(word) ? mapBase(word, (file) => pathBeside(path, file)) : word);
  return { rest, variants: variants.map(near) };
}

/** Guesses which field or value was meant. A field of another group is named by its full path. */
function guessMeant({ id, params, known = [] }: Mistake): readonly string[] {
  if (id === "system-file-consistency") return guess(String(params["text"]).replaceAll('"', ""), CONSISTENCIES);
  if (id === "system-file-unknown-site") return guess(String(params["text"]).replaceAll('"', ""), known);
  if (id !== "system-file-unknown") return [];
  const name = lastNameOf(String(params["place"]));
  if (known.some((each) => each.endsWith(`.${name}`))) return known;
  const inGroup = guess(name, name === params["place"] ? [...known, "variants"] : known);
  if (inGroup.length > 0) return inGroup;
  const paths = SYSTEM_FIELDS.map(({ path }) => path);
  return guess(name, [...new Set(paths.map(lastNameOf))]).flatMap((meant) =>
    paths.filter((path) => lastNameOf(path) === meant),
  );
}

function lastNameOf(path: string): string {
  return path.slice(path.lastIndexOf(".") + 1);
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
  out.write(`${out.say("template-written", { path, command: `npx faultline compare --system ${shellWord(path)}` })}\n`);
}
