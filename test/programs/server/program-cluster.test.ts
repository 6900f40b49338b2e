// @module-tag slow
import { expect, onTestFinished, test } from "vitest";
import { printToConsole, warnings } from "../../../host/warnings.ts";
import { designOf, fault, run, storeSource } from "../node/hosted/support.ts";

test.each([
  ["neither writes nor syncs is", "answer();", true],
  ["syncs a file that it has not written is not", "fs.fsyncSync(log); answer();", false],
])("a server that %s taken for a store in memory", async (_, save, isWarned) => {
  const source = storeSource({ save }).replace('fs.fsyncSync(fs.openSync("/data"));', "");
  const warned: string[] = [];
  warnings.printWith(({ kind }) => warned.push(kind));
  onTestFinished(() => warnings.printWith(printToConsole));

  await run(designOf(source), [fault(50, 1, { kind: "kill" })]);

  expect(warned.includes("memory-only")).toBe(isWarned);
});
