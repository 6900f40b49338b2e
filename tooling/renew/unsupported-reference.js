/** Generates docs/unsupported.md from the tables of the runtimes, and from the calls with which they refuse something. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";
import { readText, RenewError, ROOT } from "./step.js";

/** @param {import("./unsupported-tables.ts").Unsupported} tables */
export function unsupportedReference({ refusedCalls, missingCalls, node, sizes }) {
  const linux = listCalls("programs/linux");
  const refused = argumentsOf(linux, /^refuse$/, 2).map(([code, feature, remedy]) => [
    quote(feature),
    quote(code),
    remedy,
  ]);
  const ending = argumentsOf(linux, /^stopAtGap$/, 1).map(([userAction, remedy]) => [quote(userAction), remedy]);
  // A refusal whose words are computed passes on another one, or belongs to the tables of modules and functions.
  const userActions = argumentsOf(listCalls("programs/node"), /\.refuse$/, 0).flatMap(([userAction, reason]) =>
    userAction === undefined ? [] : [[quote(userAction), remedyIn(reason)]],
  );
  const blocks = [
    "# Unsupported features",
    "<!-- Written by tooling/renew/unsupported-reference.js from programs/. Run `npm run renew` to renew it. -->",
    "The tables have the words that the output uses, and `…` stands for the parts that vary.\n" +
      "[Limits](limits.md#servers-that-cannot-run) says what each kind of refusal means for a verdict.",
    // The formatter would pad each row of a table to the width of the longest one.
    "<!-- prettier-ignore-start -->",
    "## Features that a native program does not get",
    table(["the native program asked for", "it gets", "what to do"], refused),
    `These system calls fail with \`ENOSYS\`: ${refusedCalls.map(quote).join(", ")}.`,
    "## Calls that end a run",
    table(["the native program", "what to do"], ending),
    `These system calls end a run: ${missingCalls.map(quote).join(", ")}, and any newer one.`,
    "## Node",
    table(
      ["refused module or function", "what to do"],
      node.map(({ names, reason }) => [names.map(quote).join(", "), remedyIn(reason)]),
    ),
    table(["the program", "what to do"], userActions),
    "## Sizes and times",
    table(["what", "at most"], sizes),
    "<!-- prettier-ignore-end -->",
  ];
  return `${blocks.join("\n\n")}\n`;
}

/** Lists the calls of functions in the sources of a folder. @param {string} folder */
function listCalls(folder) {
  /** @type {ts.CallExpression[]} */
  const calls = [];
  /** @param {ts.Node} node */
  const visit = (node) => {
    if (ts.isCallExpression(node)) calls.push(node);
    ts.forEachChild(node, visit);
  };
  const names = readdirSync(join(ROOT, folder), { recursive: true, encoding: "utf8" });
  for (const path of names.filter((name) => name.endsWith(".ts")).map((name) => `${folder}/${name}`))
    visit(ts.createSourceFile(path, readText(path), ts.ScriptTarget.Latest, true));
  return calls;
}

/**
 * Returns the texts that some calls pass, in alphabetical order. An argument that is no literal is undefined.
 *
 * @param {readonly ts.CallExpression[]} calls
 * @param {RegExp} callee
 * @param {number} required how many of the first arguments must be literals, so that the page lacks no refusal
 */
function argumentsOf(calls, callee, required) {
  const found = calls
    .filter(({ expression }) => callee.test(expression.getText()))
    .map((call) => {
      const texts = call.arguments.map(textOf);
      if (texts.slice(0, required).includes(undefined))
        throw new RenewError(`${call.getSourceFile().fileName}: write the words of ${call.getText()} as literals`);
      return texts;
    });
  return found.sort((a, b) => a.join().localeCompare(b.join(), "en"));
}

/** Returns the text of a literal, with "…" for its variable parts. @param {ts.Expression} node */
function textOf(node) {
  if (ts.isStringLiteralLike(node)) return node.text;
  if (!ts.isTemplateExpression(node)) return undefined;
  return [node.head, ...node.templateSpans.map(({ literal }) => literal)].map(({ text }) => text).join("…");
}

/** A refusal in Node gives its remedy after a colon. @param {string | undefined} reason */
function remedyIn(reason) {
  return /(?<=: )[^…]+$/.exec(reason ?? "")?.[0];
}

/** @param {string | undefined} text */
function quote(text) {
  return `\`${text}\``;
}

/**
 * @param {readonly string[]} titles
 * @param {readonly (readonly (string | undefined)[])[]} rows
 */
function table(titles, rows) {
  const lines = [titles, titles.map(() => "---"), ...rows].map((cells) => `| ${cells.join(" | ")} |`);
  return [...new Set(lines)].join("\n");
}
