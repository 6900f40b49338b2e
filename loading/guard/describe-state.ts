import { existsSync, readFileSync } from "node:fs";
import { shortenPath } from "../thrown-at.ts";
import type { CellContents } from "./separate-state.ts";
import { FieldsCell, type StateName } from "./state-cells.ts";

const MAX_NAMED = 3;

/**
 * Names the state that nodes must not share, and says what to do.
 *
 * @param culprits the cells, with what they held before any run
 * @param files the user's files in which a variable may be declared
 */
export function describeSharedState(culprits: CellContents, files: readonly string[]): string {
  const names = Array.from(culprits, ([cell, initial]) => {
    const changed = cell instanceof FieldsCell ? cell.findChangedField(initial) : undefined;
    return describeName(cell.name, cell.name.field ?? changed, files);
  });
  return (
    `the design keeps state outside its nodes, in ${[...new Set(names)].slice(0, MAX_NAMED).join(" and ")}. ` +
    "Such state is shared by all nodes and runs, and survives every crash; on real machines, a run would have gone " +
    "differently. Create it inside serve(), and store what must survive a crash with openLog or openValues"
  );
}

/** V8 does not tell where a variable is declared, so this searches the files. Only the wording depends on it. */
function describeName({ variable, path }: StateName, field: string | undefined, files: readonly string[]): string {
  const word = wordPattern(variable);
  const member = field === undefined ? "(?!)" : wordPattern(field);
  const find = (pattern: string): string | undefined => findLine(new RegExp(pattern), [path, ...files]);
  const staticField = find(`\\bstatic (readonly )?${member}`);
  const usedField = find(`${word}.*\\.${member}`);
  const place =
    staticField ??
    find(`^(export )?(const|let|var|class) ${word}`) ??
    find(`\\b(const|let|var|class) [^=]*${word}`) ??
    usedField ??
    find(word);
  // A field that the source never mentions is a key of the clients, or belongs to a library.
  const name = (staticField ?? usedField) === undefined ? variable : `${variable}.${field}`;
  return place === undefined ? `'${name}'` : `'${name}' (${place})`;
}

function wordPattern(word: string): string {
  return `(?<![\\w$])${word.replaceAll(/\W/g, "\\$&")}(?![\\w$])`;
}

function findLine(pattern: RegExp, files: readonly string[]): string | undefined {
  for (const file of files.filter((each) => existsSync(each))) {
    const lines = readFileSync(file, "utf8").split("\n");
    const index = lines.findIndex((line) => pattern.test(line) && !/^\s*(\/\/|\/?\*)/.test(line));
    if (index >= 0) return `${shortenPath(file)}:${index + 1}`;
  }
  return undefined;
}
