import { spawn } from "node:child_process";
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { readSuiteReport } from "../../report/suite-report.ts";
import { bundled } from "./support/faultline.ts";

const ROOT = join(import.meta.dirname, "../..");

/** Faultline's commands in all shell blocks and workflows, in order. The package's test runs those of vitest. */
function shellCommands(page: string): string[] {
  const blocks = [...readFileSync(join(ROOT, page), "utf8").matchAll(/```(sh|yaml)\n([\s\S]*?)```/g)];
  return blocks
    .flatMap(([, language, block = ""]) => (language === "sh" ? block.split("\n") : workflowCommands(block)))
    .filter((line) => line !== "" && !line.startsWith("npx vitest "));
}

interface GitHubWorkflow {
  jobs: Record<string, { steps: { run?: string }[] }>;
}

interface GitLabPipeline {
  faultline: { script: string[] };
}

function workflowCommands(text: string): string[] {
  const workflow = parse(text) as GitHubWorkflow | GitLabPipeline;
  const commands =
    "jobs" in workflow
      ? Object.values(workflow.jobs).flatMap(({ steps }) => steps.flatMap(({ run }) => run ?? []))
      : workflow.faultline.script;
  return commands.filter((command) => command !== "npm ci").map((command) => command.replace(" --no-install", ""));
}

/** The document's command with less work, but otherwise unchanged: the suite has only two modes of this design. */
function lightened(command: string): string {
  return command
    .replace(/--seeds \d+/, "--seeds 2")
    .replace(/ --suite \S+\.json(?!.* --seeds )/, "$& --seeds 2")
    .replace(/ --runs \d+/, "")
    .replace(" hunt ", " hunt --workers 1 --runs 2 ")
    .replace(/ hunt (?!.*--seed )/, " hunt --seed 1 ")
    .replace(" run --suite ci", " run --suite ci --seeds 1 --design wal-stream:semi:as-written")
    .replace(" run ", " run --workers 1 ")
    .replace(/--time (10m|8h)/, "--time 0.1s");
}

/** Creates a folder in which `npx faultline` runs this checkout. */
function folderWithNpx(): string {
  const folder = mkdtempSync(join(tmpdir(), "faultline-ci-"));
  onTestFinished(() => {
    rmSync(folder, { recursive: true });
  });
  mkdirSync(join(folder, "bin"));
  const npx = join(folder, "bin/npx");
  writeFileSync(
    npx,
    `#!/bin/sh\n[ "$1" = --no-install ] && shift\nshift\nexec "${process.execPath}" "${join(ROOT, "cli/faultline.js")}" "$@"\n`,
  );
  chmodSync(npx, 0o755);
  return folder;
}

function shell(command: string, folder: string): Promise<{ readonly code: number | null; readonly output: string }> {
  return new Promise((resolve, reject) => {
    const env = {
      ...process.env,
      PATH: `${join(folder, "bin")}:${process.env["PATH"] ?? ""}`,
      NO_COLOR: "1",
    };
    const child = spawn("bash", ["-e", "-c", command], { cwd: folder, env });
    let output = "";
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (data: Buffer) => (output += data.toString()));
    child.on("error", reject);
    child.on("close", (code) => resolve({ code, output }));
  });
}

const DIVIDED_HUNT = shellCommands("docs/hunting.md").filter((command) => command.includes(".blob"));

beforeAll(bundled);

describe.each([
  { page: "docs/ci.md", suite: null, nightSuite: null, more: DIVIDED_HUNT },
  { page: "docs/own-tests.md", suite: "ci", nightSuite: "nightly", more: [] },
])("$page", ({ page, suite, nightSuite, more }) => {
  test("its shell commands work one after the other", { tags: ["long"] }, async () => {
    const folder = folderWithNpx();
    const files = readFileSync(join(ROOT, page), "utf8").matchAll(/<!-- file: (\S+) -->\s+```\w+\n([^]*?)```/g);
    for (const [, name, content] of files) writeFileSync(join(folder, name), content);
    for (const command of new Set(["npx faultline init", ...shellCommands(page), ...more])) {
      expect(command).toMatch(/^npx (--no-install )?faultline /);
      const { code, output } = await shell(lightened(command), folder);
      // With so little work, a run may leave some expectations undecided.
      expect([0, 2], `${command}\n${output}`).toContain(code);
    }
    const report = (name: string) =>
      readSuiteReport(JSON.parse(readFileSync(join(folder, `out/${name}.json`), "utf8")));
    expect(report("report")).toMatchObject({ suite, ended: "complete" });
    expect(report("night")).toMatchObject({ suite: nightSuite, ended: "time" });
    expect(readFileSync(join(folder, "out/junit.xml"), "utf8")).toContain("<testsuites");
  });
});
