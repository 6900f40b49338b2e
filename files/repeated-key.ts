import { getLineInfo, parse, type Literal, type Options, type Program } from "acorn";
import { simple } from "acorn-walk";
import type { Message } from "../host/text/message.ts";
import { text } from "../terminal/usage-error.ts";

/** With these, one parse accepts both an ES module and CommonJS. */
const ANY_MODULE: Options = {
  ecmaVersion: "latest",
  allowImportExportEverywhere: true,
  allowAwaitOutsideFunction: true,
  allowReturnOutsideFunction: true,
};

/**
 * Finds a key that an object literal of JavaScript has twice. Parsers keep the second value and drop the first without
 * a word.
 *
 * @returns a message that names the key and both lines
 */
export function findRepeatedKey(source: string): Message | undefined {
  let program: Program;
  try {
    program = parse(source, ANY_MODULE);
  } catch {
    // V8 decides what is valid, and may know newer syntax.
    return undefined;
  }
  let found: Message | undefined;
  simple(program, {
    ObjectExpression({ properties }) {
      const starts = new Map<string, number>();
      for (const property of properties) {
        if (property.type !== "Property" || property.computed || property.kind !== "init") continue;
        const key = property.key.type === "Identifier" ? property.key.name : String((property.key as Literal).value);
        const first = starts.get(key);
        starts.set(key, property.start);
        if (first === undefined) continue;
        found ??= text("file-repeated-key", {
          key,
          firstLine: getLineInfo(source, first).line,
          line: getLineInfo(source, property.start).line,
        });
      }
    },
  });
  return found;
}
