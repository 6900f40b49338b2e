import { expect, onTestFinished, test, vi } from "vitest";
import { printToConsole } from "../../host/warnings.ts";
import { say } from "../../messages/render.ts";

test("a library warns in the words of the command line, and leaves braces in a user's text alone", () => {
  const warn = vi.spyOn(console, "warn").mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  printToConsole({ kind: "ignored-key", where: "hunt", key: "{where}", known: ["seeds", "runs"] });
  const text = say("en", "warning-ignored-key", { where: "hunt", key: "{where}", known: "seeds, runs" });
  expect(warn.mock.calls).toEqual([[`faultline: ${text}`]]);
});
