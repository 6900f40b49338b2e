// @module-tag posix
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parse } from "junit2json";
import { afterAll, expect, test } from "vitest";
import { say } from "../../../messages/render.ts";
import { pattern, saying } from "../../support/saying.ts";
import { answer, faultline } from "../support/faultline.ts";

const results = mkdtempSync(join(tmpdir(), "faultline-crash-"));
afterAll(() => {
  rmSync(results, { recursive: true });
});

const careful = "test/cli/fixtures/crash/careful.mjs";
const careless = "test/cli/fixtures/crash/careless.mjs";

test("a library that keeps its data passes", { tags: ["slow"] }, async () => {
  const { code, out, err } = await answer(`crash ${careful}`);
  expect(err).toBe("");
  const survived = saying("console-crash-survived", { calls: 10, states: /\d+/, faults: /\d+/ });
  expect(out).toMatch(
    pattern`careful\.mjs\n {2}${survived} ✔\n {2}- ${saying("console-crash-on-ext4")}\n {2}- the test can fail.*\n$`,
  );
  expect(code).toBe(0);
  expect((await answer(`crash ${careful} --lang zh-CN`)).out).toContain("已保存的数据均未丢失：10 次调用");
});

test("a library that loses data fails, and the printed code repeats the case", async () => {
  const { code, out } = await answer(`crash ${careless}`);
  expect(code).toBe(1);
  expect(out).toContain("after a power loss, data is damaged: the library found ''");
  expect(out).toContain("sync a.tmp before renaming it to a.");
  expect(out).not.toContain("\u001b");
  const only = /only: "([^"]+)"/.exec(out)?.[1] ?? "";
  const again = await answer(`crash ${careless} --only ${only}`);
  expect(again.out.split("\n  (")[0]).toBe(out.split("\n  (")[0]);
  expect(again.code).toBe(1);
});

test("a workload may import the package although none is installed near it", { tags: ["slow"] }, async () => {
  const path = join(results, "elsewhere.mjs");
  writeFileSync(path, `import "faultline/engine";\n${readFileSync(careful, "utf8")}`);
  const { code, out, err } = await faultline(`crash ${path}`);
  expect(err).not.toContain("error");
  expect(out).toMatch(saying("console-crash-survived"));
  expect(code).toBe(0);
});

test("a pass says what was not tried", async () => {
  const { code, out } = await answer(`crash ${careless} --only 1:kill`);
  expect(out).toContain("\n  - nothing was written after the first saved()");
  expect(out).toContain('\n  - only the case "1:kill" was tried');
  expect(code).toBe(0);
});

test.each([
  ["ends the process while it is loaded", "process.exit(0);", 254],
  ["ends the process in its workload", "export const check = () => 0, workload = () => process.exit(0);", 1],
  ["waits for nothing", "export const check = () => 0, workload = () => new Promise(() => {});", 1],
])("a file that %s does not pass", { tags: ["slow"] }, async (name, source, expected) => {
  const path = join(results, `${name.replaceAll(" ", "-")}.mjs`);
  writeFileSync(path, source);
  expect((await faultline(`crash ${path}`)).code).toBe(expected);
});

test("work that is left over makes the command undecided, unless another file fails", { tags: ["slow"] }, async () => {
  const path = join(results, "late-work.mjs");
  writeFileSync(
    path,
    `import { writeFileSync } from "node:fs";
    import * as careful from ${JSON.stringify(resolve(careful))};
    export const check = careful.check;
    export async function workload(context) {
      await careful.workload(context);
      setTimeout(() => writeFileSync(context.folder + "/late", ""), 2000);
    }`,
  );
  const { code, out } = await faultline(`crash ${path}`);
  expect(out).toMatch(saying("console-crash-undecided"));
  expect(code).toBe(2);
  expect((await faultline(`crash ${path} ${careless}`)).code).toBe(1);
});

test("both results are in a JUnit file", { tags: ["slow"] }, async () => {
  const file = join(results, "junit.xml");
  expect((await answer(`crash ${careful} ${careless} --reporter junit=${file}`)).code).toBe(1);
  const { testsuite } = (await parse(readFileSync(file, "utf8"))) as { testsuite: { testcase: object[] }[] };
  expect(testsuite[0]?.testcase).toMatchObject([
    { name: careful },
    { name: careless, failure: [{ type: "CrashTestError" }] },
  ]);
});

test("a failure is told in Chinese too", async () => {
  const { out } = await answer(`crash ${careless} --lang zh-CN`);
  expect(out).toContain("断电后，数据损坏：库读到 ''，而它从未保存过");
  expect(out).toContain("将 a.tmp 重命名为 a");
  expect(out).toContain("解决办法：先对 a.tmp 执行 fsync，再将它重命名为 a。");
});

test("a page shows which files were on the disk when the power failed", async () => {
  const file = join(results, "crash.html");
  await answer(`crash ${careful} ${careless} --reporter html=${file}`);
  const page = readFileSync(file, "utf8");
  expect(page).toMatch(saying("console-crash-survived"));
  expect(page).toContain('<td>rename a.tmp to a</td><td>–</td><td class="risk">○ 10 bytes</td>');
  expect(page).toContain(
    `<td>${say("en", "crash-page-found")}</td><td>–</td><td>${say("en", "crash-page-size", { size: 0 })}</td>`,
  );
  expect(page).toContain("[31m&lt;one&gt;");
  expect(page).not.toContain("<one>");
});

test.each<[string, string | RegExp]>([
  ["crash ./nothing.mjs", pattern`\./nothing\.mjs: ${saying("scenario-unloadable")}`],
  ["crash test/cli/support/faultline.ts", saying("crash-file-exports")],
  [`crash ${careful} --reporter junt`, saying("error-unknown-name", { what: "reporter", name: "junt" })],
  [`crash ${careful} --reporter html`, saying("error-reporter-file", { word: "html" })],
  [`crash ${careful} --states none`, "--states"],
  [`crash ${careful} --bound 3`, "--bound"],
])("bad input is answered in one clear line: faultline %s", async (words, complaint) => {
  const { code, err } = await answer(words);
  expect(err).toMatch(complaint);
  expect(code).toBe(254);
});

test("a misspelt option beside a default export is refused, but a helper is not", { tags: ["slow"] }, async () => {
  const withExport = (name: string, line: string): string => {
    const source = `import * as all from ${JSON.stringify(join(process.cwd(), careful))};\nexport default { ...all };\n${line}\n`;
    writeFileSync(join(results, name), source);
    return `crash ${join(results, name)} --only 1:kill`;
  };
  const { code, err } = await faultline(withExport("misspelt.mjs", 'export const filesystem = "posix";'));
  expect(err).toContain("did you mean 'fileSystem'?");
  expect(code).toBe(254);
  expect((await faultline(withExport("helper.mjs", "export function setupStore() {}"))).code).toBe(0);
});
