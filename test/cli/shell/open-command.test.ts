import { execFileSync } from "node:child_process";
import fc from "fast-check";
import { expect, test } from "vitest";
import { openCommand } from "../../../cli/shell/open-command.ts";
import { shellWord } from "../../../explain/replay-command.ts";

test.each([
  ["linux", {}, "/my reports/a.html", 'xdg-open "/my reports/a.html"'],
  ["linux", { WSL_DISTRO_NAME: "Ubuntu" }, "out/report.html", 'explorer.exe "$(wslpath -w out/report.html)"'],
  ["darwin", {}, "out/report.html", "open out/report.html"],
  ["win32", {}, "out\\report.html", 'explorer "out\\report.html"'],
] as const)("on %s with %j, %s is opened by %s", (platform, env, path, command) => {
  expect(openCommand(path, { platform, env })).toBe(command);
});

test("a shell reads every quoted word back unchanged", { tags: ["posix"] }, () => {
  const words = fc.sample(fc.string({ unit: fc.constantFrom(..."a '\"\\$`!*#~;&(é".split("")) }), 300);
  const printed = execFileSync("sh", ["-c", `printf '%s\\0' ${words.map(shellWord).join(" ")}`], { encoding: "utf8" });
  expect(printed.split("\0").slice(0, -1)).toEqual(words);
});
