/**
 * A real process stops on the spot. A simulated one that exits or is killed unwinds its stack with an exception, and a
 * loop that catches everything and tries again would never end. So each `catch` first asks whether the process is
 * alive.
 */
import { parse as parseJavaScript } from "acorn";
import { Edits, forEachChild, type Syntax } from "./syntax.ts";

/** The function that throws if the process has ended. */
export const REQUIRE_ALIVE = "$fl_alive";

/** The guard tests `typeof`, because a program may turn a function into text and evaluate it in another scope. */
const GUARD = `typeof ${REQUIRE_ALIVE} === "function" && ${REQUIRE_ALIVE}();`;

const MAY_CATCH = /(?<![\w$.])catch\s*[({]/;

/** Parsing takes time, so of installed packages, only the files that end the process themselves are guarded. */
export function withGuardedCatches(file: string, script: string): string {
  if (!MAY_CATCH.test(script) || (file.includes("/node_modules/") && !script.includes("process.exit("))) return script;
  const edits = new Edits(script);
  const visit = (node: Syntax): void => {
    if (node.type === "CatchClause") edits.insert((node.body as Syntax).start + 1, GUARD);
    forEachChild(node, visit);
  };
  try {
    visit(parseJavaScript(script, { ecmaVersion: "latest", allowReturnOutsideFunction: true }));
  } catch {
    // V8 decides what is valid, and may know newer syntax.
    return script;
  }
  return edits.result();
}
