import { relative } from "node:path";
import { isDebugged } from "../../../host/nodejs/debugger.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { topologyOf } from "../../../scenarios/definition/run-plan.ts";
import { wholeNumber } from "../../../terminal/arguments.ts";
import type { Terminal } from "../../../terminal/terminal.ts";
import { text, UsageError } from "../../../terminal/usage-error.ts";
import { isOwnDesign } from "../../../topologies/definition/family.ts";
import { realProgramOf } from "../../../topologies/definition/real-program.ts";

/** Returns the record that `--break-at` names. @throws UsageError if no debugger could stop there */
export function chooseBreak(given: string, plan: Plan, err: Terminal): number {
  const row = wholeNumber("break-at", given.replace(/^#/, ""), 0);
  if (!isOwnDesign(plan.topology) || realProgramOf(topologyOf(plan)) !== undefined)
    throw new UsageError(text("break-at-no-script", { design: plan.topology }), text("break-at-see-messages"));
  if (!isDebugged()) {
    // With npx, the debugger would attach to npx itself.
    const command = `node --inspect-brk ${relative(".", process.argv[1] ?? "")} replay …`;
    throw new UsageError(text("break-at-no-debugger"), text("break-at-start"), text("break-at-command", { command }));
  }
  const flags = [...process.execArgv, process.env["NODE_OPTIONS"] ?? ""].join(" ");
  if (/--inspect(=|\s|$)/.test(flags)) err.write(`${err.yellow(err.say("break-at-no-wait"))}\n`);
  return row;
}
