import { formatCommand } from "../../explain/replay-command.ts";
import { parseCase } from "../../runs/plans/case.ts";
import { topologyNamed } from "../../scenarios/catalogue.ts";
import { PlanError } from "../../runs/plans/plan-error.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { parsePlan, PlanShapeError } from "../../runs/plans/plan-schema.ts";
import { checkMachineNames } from "../../runs/plans/machine-names.ts";
import { VariantError } from "../../scenarios/definition/parameters.ts";
import type { OpenedRun } from "../run/run-session.ts";

/** The maximum size of a file. No case is this large, and reading a larger file would block the page for seconds. */
export const LARGEST_FILE = 8 * 1024 * 1024;

/** The file is not a case or plan of this build. `reason` is the id of the message, `detail` the place in the file. */
export class FileRefusedError extends Error {
  override readonly name = "FileRefusedError";
  readonly reason: "unreadable" | "too-large" | "module" | "report" | "no-json" | "no-case" | "no-topology" | "no-plan";
  readonly detail: string;

  constructor(reason: FileRefusedError["reason"], detail: string) {
    super(`${reason}: ${detail}`);
    this.reason = reason;
    this.detail = detail;
  }
}

/**
 * Reads a plan, or a case saved by `faultline shrink` or this page. The content is untrusted and fully validated.
 *
 * @param file the name of the file
 * @throws FileRefusedError
 */
export function openFile(file: string, text: string): OpenedRun {
  if (text.length > LARGEST_FILE) throw new FileRefusedError("too-large", `${LARGEST_FILE / 1024 / 1024} MiB`);
  if (/\.[cm]?[jt]sx?$/i.test(file))
    throw new FileRefusedError("module", formatCommand("run", `./${file}`, "--reporter", "html=report.html"));
  const content = parseJson(text);
  if (typeof content === "object" && content !== null && "format" in content && content.format === "faultline-report") {
    throw new FileRefusedError("report", formatCommand("report", file, "--out", "report.html"));
  }
  const opened = readContent(content);
  checkTopology(opened.plan);
  return { file, subject: { plan: opened.plan }, known: opened.known };
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new FileRefusedError("no-json", error instanceof Error ? error.message : String(error));
  }
}

function readContent(content: unknown): { readonly plan: Plan; readonly known: OpenedRun["known"] } {
  try {
    if (typeof content === "object" && content !== null && "clients" in content) {
      return { plan: parsePlan(content), known: undefined };
    }
    const { plan, build, fingerprint } = parseCase(content);
    return { plan, known: { build, fingerprint } };
  } catch (error) {
    if (error instanceof PlanShapeError) throw new FileRefusedError("no-case", error.message);
    throw error;
  }
}

function checkTopology(plan: Plan): void {
  try {
    const topology = topologyNamed(plan.topology);
    if (topology === undefined) throw new FileRefusedError("no-topology", plan.topology);
    checkMachineNames(topology, plan);
  } catch (error) {
    if (error instanceof VariantError) throw new FileRefusedError("no-topology", plan.topology);
    if (error instanceof PlanError) throw new FileRefusedError("no-plan", error.message);
    throw error;
  }
}
