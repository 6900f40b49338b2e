import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { guardCommandsIn } from "../../../cli/shell/guard-commands.ts";
import { fileReplay } from "../../../explain/replay-command.ts";
import { printWrapped, textTerminal } from "../../../terminal/terminal.ts";
import { folderWith } from "../../programs/node/support/programs.ts";
import { answer } from "../support/faultline.ts";

function printIn(folder: string, text: string, width?: number): string {
  const out = textTerminal("en", false, width);
  printWrapped(guardCommandsIn(folder, out), text);
  return out.text;
}

test("a command stays short only in and below a folder in which npx finds Faultline", () => {
  const top = folderWith({});
  mkdirSync(join(top, "project/node_modules/.bin"), { recursive: true });
  writeFileSync(join(top, "project/node_modules/.bin/faultline"), "");
  expect(printIn(join(top, "project/src"), "npx faultline list")).toBe("npx faultline list\n");
  expect(printIn(top, "npx faultline list")).toBe("npx --no-install faultline list\n");
});

test("the end of a line does not hide a command", () => {
  expect(printIn(folderWith({}), "run it: npx faultline", 12)).toBe("run it:\nnpx --no-install faultline\n");
});

test("outside a project, the command line prints commands that download nothing", { tags: ["slow"] }, async () => {
  const home = process.cwd();
  process.chdir(folderWith({}));
  const { out } = await answer("compare --template system.json5").finally(() => process.chdir(home));
  expect(out).toContain("npx --no-install faultline compare --system system.json5");
});

test("so does a page", () => {
  // The code that builds commands knows a page only by this global.
  vi.stubGlobal("document", {});
  onTestFinished(() => void vi.unstubAllGlobals());
  expect(fileReplay("lost.json")).toBe("npx --no-install faultline replay lost.json");
});
