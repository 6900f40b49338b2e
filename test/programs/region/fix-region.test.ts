// @module-tag slow
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { importModule } from "../../../loading/import-module.ts";
import { crashTest } from "../../../programs/crash/index.ts";
import { logOf } from "../crash/support/log.ts";
import { designOf, fault, run, SAVE, storeSource } from "../node/hosted/support.ts";
import { folderWith, outputOf, script, valueIn } from "../node/support/programs.ts";

/** Prints all that depends on the time zone or the locale, also around changes of the clocks. */
const PROBE = `
const show = (...values) => console.log(values.map(String).join(" | "));
const fields = ["FullYear", "Month", "Date", "Hours", "Minutes", "Seconds", "Milliseconds", "Year"];
for (const time of [0, 1e12, 1772953200000, 1793512800000 - 1, -4e12, NaN]) {
  const date = new Date(time);
  show(...[...fields, "Day", "TimezoneOffset"].map((field) => date["get" + field]()));
  show(...fields.map((field) => new Date(time)["set" + field](2)), new Date(time).setHours(1, 30));
  // V8 gives the zones of the past their present names.
  if (time < 0) continue;
  show(date, date.toDateString(), date.toTimeString(), date.toLocaleDateString(), date.toLocaleTimeString("en-GB"));
  show([date, 1234.5, 10n ** 6n].toLocaleString(), date.toLocaleString("xx", { timeZone: "Asia/Tokyo" }));
}
show(+new Date(2026, 2, 8, 2, 30), +new Date(2026, 10, 1, 1, 30), +new Date(99, 0), +new Date(2026, NaN));
for (const text of ["2026-03-08", "2026-03-08T02:30", "2026-03-08T02:30:00.5Z", "2026-03-08T02:30+01:00", "2026-3-8",
  "2026-03-08 12:00", "March 8, 2026", "8 Dec 2026 3:04 PM", "8 Dec 2026 3:04 PM +0100", "3/8/2026 10:00 EST", "never",
  "Sun Mar 08 2026 10:00:00 GMT+0200 (Eastern)", "Mar 8 2026 (UTC)"]) show(Date.parse(text), +new Date(text));
for (const name of ["Collator", "DateTimeFormat", "ListFormat", "NumberFormat", "PluralRules", "Segmenter"]) {
  show(...[undefined, [], "xx", "fr"].map((locales) => new Intl[name](locales).resolvedOptions().locale.slice(0, 2)));
}
class Format extends Intl.DateTimeFormat {}
show(new Format() instanceof Format, Intl.DateTimeFormat().format(1e12), new Date().constructor === Date);
show(["z", "ä", "a"].sort((a, b) => a.localeCompare(b)), "I".toLocaleLowerCase(), new Float64Array([0.5]).toLocaleString());
`;

function printInNode(file: string, env: Readonly<Record<string, string>>): string[] {
  return execFileSync(process.execPath, [file], { env, encoding: "utf8" }).trimEnd().split("\n");
}

function moveMachineTo(zone: string): void {
  vi.stubEnv("TZ", zone);
  onTestFinished(() => void vi.unstubAllEnvs());
}

const hourOfEpoch = (): number => new Date(0).getHours();

test.each([
  { TZ: "America/New_York", LANG: "sv_SE.UTF-8" },
  { TZ: "Asia/Kathmandu", LANG: "de_DE.UTF-8", LC_ALL: "es_ES.UTF-8" },
])("a program with %o does what Node does with these variables", async (env) => {
  const node = script(PROBE);
  expect(await outputOf({ ...node, env })).toEqual(printInNode(node.file, env));
});

test("without such variables, programs and the test have UTC and en-US, and the runner keeps its zone", async () => {
  moveMachineTo("Asia/Shanghai");
  const node = script(PROBE);
  expect(await outputOf(node)).toEqual(printInNode(node.file, { TZ: "UTC", LANG: "en_US.UTF-8" }));
  expect(await valueIn(() => [hourOfEpoch(), process.env["TZ"]])).toEqual([0, undefined]);
  expect(hourOfEpoch()).toBe(8);
});

test("the machine's files name UTC", async () => {
  const node = script(`const fs = require("node:fs");
    console.log(fs.readFileSync("/etc/timezone", "utf8").trim(), fs.readlinkSync("/etc/localtime"));`);
  expect(await outputOf(node)).toEqual(["UTC /usr/share/zoneinfo/UTC"]);
});

test("a server that syncs only by day loses writes on every machine, unless its adapter sets a zone", async () => {
  const save = `if (new Date().getHours() >= 6) { ${SAVE.synchronous} } else answer();`;
  const runWith = (env: Record<string, string>) =>
    run(designOf(storeSource({ save }), { env }), [fault(100, 10, { kind: "power-loss" })]);
  moveMachineTo("UTC");
  const { fingerprint } = await runWith({});
  moveMachineTo("Asia/Shanghai");
  expect(await runWith({})).toMatchObject({ fingerprint, verdict: "violated" });
  expect(await runWith({ TZ: "Asia/Tokyo" })).toMatchObject({ verdict: "holds" });
});

test("the library of a crash test has UTC, while the runner keeps its zone", async () => {
  moveMachineTo("Asia/Shanghai");
  const store = logOf(0);
  const [inside, outside] = [new Set<number>(), new Set<number>()];
  const passed = crashTest({
    ...store,
    faults: false,
    check(context) {
      inside.add(hourOfEpoch()).add(new Date(1970, 0, 1).getTime());
      return store.check(context);
    },
  });
  // This goes on between the steps of the crash test.
  while (inside.size === 0) await new Promise((resolve) => process.nextTick(resolve));
  outside.add(hourOfEpoch());
  await passed;
  expect([[...inside], [...outside]]).toEqual([[0], [8]]);
});

test("what a design derives from the zone while it loads is the same on every machine", async () => {
  moveMachineTo("Asia/Shanghai");
  const source = "export const hour = new Date(0).getHours(), start = new Date(1970, 0, 1).getTime();";
  const loaded = await importModule(join(folderWith({ "design.mjs": source }), "design.mjs"));
  expect([loaded["hour"], loaded["start"], hourOfEpoch()]).toEqual([0, 0, 8]);
});
