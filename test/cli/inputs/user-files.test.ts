// @module-tag posix
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, describe, expect, test } from "vitest";
import { isCaseFile } from "../../../cli/inputs/read-case.ts";
import { judgeFile } from "../../../cli/check/judge-file.ts";
import { loadScenario } from "../../../loading/load-scenario.ts";
import { isScenarioModule } from "../../../loading/scenario-word.ts";
import { readTextFile } from "../../../files/read-text-file.ts";
import { UsageError, wordsOf } from "../../../terminal/usage-error.ts";
import { saying } from "../../support/saying.ts";
import { answer, bundled, faultline } from "../support/faultline.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-user-files-"));

afterAll(() => {
  rmSync(folder, { recursive: true });
});

const save = (name: string, content: string | Uint8Array): string => {
  const path = join(folder, name);
  writeFileSync(path, content);
  return path;
};

const utf16be = (text: string): Buffer => Buffer.from(text, "utf16le").swap16();

/** The ways in which a text may have been saved. */
const SAVED: [string, (text: string) => Uint8Array][] = [
  ["UTF-8", (text) => Buffer.from(text)],
  ["UTF-8 with a byte-order mark", (text) => Buffer.from(`\ufeff${text}`)],
  ["gzip", (text) => gzipSync(text)],
];

const HISTORY = `{"process":0,"type":"invoke","f":"write","value":"größe"}
{"process":0,"type":"ok","f":"write","value":"größe"}
{"process":1,"type":"invoke","f":"read"}
{"process":1,"type":"ok","f":"read","value":"größe"}
`;

const judge = (file: string): ReturnType<typeof judgeFile> =>
  judgeFile({ file, model: "register", keyed: false, options: {} }, () => undefined);

/** Returns the message that a user gets for a history that cannot be used. */
async function problemOf(file: string): Promise<string> {
  const outcome = await judge(file);
  if (outcome.type !== "unusable") return outcome.type;
  const { line, reason } = outcome.problem;
  return `${line ?? ""}: ${wordsOf(reason, "en")}`;
}

describe.each(SAVED)("a file saved as %s", (name, saved) => {
  test("is read correctly", async () => {
    const text = "time,op,key,size\r\n0,put,käse 中文 😀,5\r\n";
    expect(readTextFile("trace", save(`${name}.csv`, saved(text)))).toBe(text);
    expect(await judge(save(`${name}.jsonl`, saved(HISTORY)))).toMatchObject({
      judgement: { operations: 2, verdict: "valid" },
    });
  });
});

describe.each<[string, (text: string) => Uint8Array]>([
  ["Latin-1", (text) => Buffer.from(text, "latin1")],
  ["UTF-16", (text) => Buffer.from(`\ufeff${text}`, "utf16le")],
  ["UTF-16 without a mark", (text) => Buffer.from(text.replaceAll(/[éè]/g, "e"), "utf16le")],
  ["big-endian UTF-16 without a mark", (text) => utf16be(text.replaceAll(/[éè]/g, "e"))],
  ["UTF-8 whose last character is cut off", (text) => Buffer.from(`${text}é`).subarray(0, -1)],
])("a file in %s", (encoding, saved) => {
  const name = encoding.replaceAll(" ", "-");
  const refusal = saying("file-not-utf-8");

  test.each([
    ["csv", "process,type,f,value\n0,invoke,write,café\n0,ok,write,café\n1,invoke,read,\n1,ok,read,cafè\n"],
    ["log", "café\nINFO jepsen.util - 0 :invoke :read nil\nINFO jepsen.util - 0 :ok :read nil\n"],
  ])("gets no verdict as a history in a %s file", async (ending, history) => {
    const path = save(`${name}.${ending}`, saved(history));
    expect(await problemOf(path)).toMatch(refusal);
    expect(() => readTextFile("trace", path)).toThrow(refusal);
  });

  test.each(["run", "run --suite", "hunt", "crash"])("is no module for %s", async (command) => {
    const path = save(`${name}-${command.length}.mjs`, saved('export default { name: "café" };\n'));
    const { code, err } = await answer(`${command} ${path}`);
    expect(code).toBe(254);
    expect(err).toMatch(refusal);
  });

  test("is named if a module imports it", { tags: ["slow"] }, async () => {
    save(`${name}-imported.mjs`, saved('export const name = "café";\n'));
    const path = save(`${name}-importer.mjs`, `import "./${name}-imported.mjs";\nexport default {};\n`);
    await bundled();
    const { code, err } = await faultline(`run ${path} --seeds 1`);
    expect(code).toBe(254);
    expect(err.trimEnd().split("\n")).toEqual([expect.stringMatching(refusal)]);
    expect(err).toContain(`${name}-imported.mjs`);
  });
});

test("a character of a history may lie in two pieces of the file", async () => {
  // The value begins at an even and at an odd offset, so the boundary splits a character in one of the files.
  for (const indent of ["", " "]) {
    const path = save("long.jsonl", indent + HISTORY.replaceAll("größe", "ö".repeat(40_000)));
    expect(await judge(path)).toMatchObject({ judgement: { verdict: "valid" } });
  }
});

test.each([
  ["zip", "PK\x03\x04\x14\0rest", saying("file-not-utf-8")],
  ["xz", "\xfd7zXZ\x00rest", saying("file-not-utf-8")],
  ["zstd", "\x28\xb5\x2f\xfdrest", saying("file-not-utf-8")],
  ["tar", `${"h".repeat(257)}ustar\x0000`, saying("file-not-utf-8")],
  ["gzip within gzip", gzipSync(gzipSync("[]")).toString("latin1"), saying("file-not-utf-8")],
  ["a damaged gzip file", "\x1f\x8b\x08rest", saying("file-damaged")],
])("%s is refused with advice on what to provide instead", async (name, content, remedy) => {
  const path = save(name, Buffer.from(content, "latin1"));
  expect(await problemOf(path)).toMatch(remedy);
  expect(() => readTextFile("report", path)).toThrow(remedy);
});

test("whoever checks Jepsen's binary file is told which one to give", async () => {
  expect(await problemOf(save("test.jepsen", "JEPSEN\0\0\0\x01"))).toContain("history.edn");
});

test("an error about a file is in the user's language", () => {
  let error: unknown;
  try {
    readTextFile("report", join(folder, "nowhere"));
  } catch (caught) {
    error = caught;
  }
  expect(error).toBeInstanceOf(UsageError);
  expect(wordsOf((error as UsageError).said, "zh-CN")).toBe(`报告 ${join(folder, "nowhere")}：没有这个文件`);
});

describe("the type of a file is detected from its content", () => {
  const TRACE = "time,op,key,size\n0,put,k,5\n1,get,k,\n";

  test.each([
    ["trace.txt", TRACE],
    ["trace.csv.gz", gzipSync(TRACE)],
    ["trace", TRACE],
    ["trace.json", '[{"time":0,"op":"put","key":"k","size":5},\n {"time":1,"op":"get","key":"k"}]'],
  ])("%s is a trace", async (name, content) => {
    const path = save(name, content);
    expect(isCaseFile(path)).toBe(false);
    expect(isScenarioModule(path)).toBe(false);
    const { name: called, summary } = await loadScenario(path);
    expect(called).toBe("trace");
    expect(summary).toContain("2 operations");
  });

  test("a case or plan can have any name", () => {
    for (const content of ['{"schema": 1, "plan": {}}', '\ufeff{\n "clients": []}']) {
      expect(isCaseFile(save("case.txt", content))).toBe(true);
    }
  });

  test("a module needs no extension", () => {
    expect(isScenarioModule(save("module", "// my scenario\nexport default {};\n"))).toBe(true);
  });
});

test("a trace can come from a pipe, although every worker reads it", { tags: ["slow"] }, async () => {
  const trace = gzipSync("time,op,key,size\n0,put,k,5\n1000,get,k,\n");
  const { code, out, err } = await faultline("run - --seeds 2", undefined, trace);
  expect([code, err]).toEqual([0, ""]);
  expect(out).toMatch(/holds +2/);
  const path = save("named.csv", "time,op,key,size\n0,put,k,5\n");
  const launcher = join(import.meta.dirname, "../../../cli/faultline.js");
  const command = `"${process.execPath}" "${launcher}" replay <(cat "${path}") --seed 1 --plan`;
  expect(execFileSync("bash", ["-c", command], { encoding: "utf8" })).toContain('"key": "k"');
});
