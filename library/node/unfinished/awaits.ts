/** Judges by its file what an async function would have done after an `await`. A stack leads to no function. */
import { readFileSync } from "node:fs";
import { oncePerFile } from "../loader/file-cache.ts";
import { forEachChild, type Syntax } from "../loader/syntax.ts";
import { toolkit } from "../loader/toolkit.ts";
import type { CallStack } from "./call-stack.ts";
import { sourceOnlyEnds } from "./callbacks.ts";

const LOOP = /^(For|While|DoWhile)/;

/** Undefined if the file cannot be read or there is no parser. Its waits then count as unfinished. */
const parsed = oncePerFile((file): { source: string; program: Syntax } | undefined => {
  try {
    const source = readFileSync(file, "utf8");
    return { source, program: toolkit().parse(file, source, { sourceType: "module" }).program };
  } catch {
    return undefined;
  }
});

/** Whether a stack is that of an `await` after which its function only ends a fault or gives up on something. */
export function onlyEndsAfter({ frames: [frame = ""] }: CallStack): boolean {
  const [, file, line, column] = /(?:^at |\()(?:file:\/\/)?(\/[^()]*):(\d+):(\d+)\)?$/.exec(frame) ?? [];
  const code = file === undefined ? undefined : parsed(file);
  if (code === undefined) return false;
  const linesBefore = code.source.split("\n", Number(line) - 1);
  const position = linesBefore.reduce((sum, text) => sum + text.length + 1, Number(column) - 1);
  const around = syntaxAround(code.program, position);
  const [owner, ...inside] = around.slice(around.findLastIndex(({ type }) => type.includes("Function")));
  const at = inside.findIndex(({ type }) => type === "AwaitExpression");
  const statement = inside[at - 1];
  if (owner === undefined || statement?.type !== "ExpressionStatement") return false;
  // In a loop, what stands before the await follows it too.
  return !inside.some(({ type }) => LOOP.test(type)) && sourceOnlyEnds(code.source.slice(statement.end, owner.end));
}

/** Returns the nodes that contain a position, the outermost first. */
function syntaxAround(node: Syntax, position: number): Syntax[] {
  let inner: Syntax[] = [];
  forEachChild(node, (child) => {
    if (child.start <= position && position < child.end) inner = syntaxAround(child, position);
  });
  return [node, ...inner];
}
