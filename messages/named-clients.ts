import type { Message } from "../host/text/message.ts";

/**
 * Patterns that match how the checkers' templates refer to an operation, each with its replacement for a client that
 * has a name.
 */
const OPERATIONS: readonly (readonly [RegExp, string])[] = [
  [/op \{op\} \(process \{process\}, \{what\}, /g, "{what} by {processName} ("],
  [/op \{op\} \(process \{process\}, (\{f\}|scan) /g, "$1 by {processName} ("],
  [/op \{other\} \(process \{otherProcess\}, \{otherWhat\}\)/g, "{otherWhat} by {otherProcessName}"],
  [/op \{other\}/g, "{otherWhat}"],
  [/操作 \{op\}（进程 \{process\}，\{what\}，/g, "{processName} 的 {what}（"],
  [/操作 \{op\}（进程 \{process\}，(\{f\}|scan)，/g, " {processName} 的 $1（"],
  [/操作 \{other\}（进程 \{otherProcess\}，\{otherWhat\}）/g, " {otherProcessName} 的 {otherWhat} "],
  [/操作 \{other\}/g, " {otherWhat}"],
];

/**
 * Rewrites a checker's template for a simulated run, whose clients have names and whose operations have no numbers that
 * a reader could look up. The parameter `xName` is the name of the process in `x`. Without names, nothing changes.
 */
export function withClientNames(template: string, params: Message["params"]): string {
  let text = template;
  if ("processName" in params) for (const [pattern, named] of OPERATIONS) text = text.replaceAll(pattern, named);
  text = text.replaceAll(/(process(?:es)?|进程) \{(\w+)\}/g, (whole, word: string, name: string) =>
    `${name}Name` in params ? `${word === "进程" ? " " : ""}{${name}Name}` : whole,
  );
  // Chinese has a space between its characters and a name, but none next to its punctuation.
  return text === template ? text : text.replaceAll(/(?<=^|[ （，：；。]) | (?=[），：；。])/g, "");
}
