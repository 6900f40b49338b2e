// @module-tag posix
import { execFileSync } from "node:child_process";
import { hasSubscribers } from "node:diagnostics_channel";
import { createRequire, isBuiltin } from "node:module";
import { runInThisContext } from "node:vm";
import { expect, test } from "vitest";
import { REFUSED_MODULES } from "../../../programs/node/loader/refused-modules.ts";
import { failureOf, folderWith, outputOf, script } from "./support/programs.ts";

const require = createRequire(import.meta.url);
const refused = [...REFUSED_MODULES.keys()].filter((id) => isBuiltin(id));

test.each(refused)("a program may load %s, but the real module stays unloaded", async (id) => {
  const { moduleLoadList } = process as unknown as { moduleLoadList: string[] };
  const known = moduleLoadList.length;
  const [name] = REFUSED_MODULES.get(id).functions;
  const folder = folderWith({
    "main.mjs": `import { ${name} } from "${id}"; import "./other.cjs"; console.log(typeof ${name});`,
    "other.cjs": `require("${id}"); process.getBuiltinModule("${id}");`,
  });
  expect(await outputOf({ file: `${folder}/main.mjs` })).toEqual(["function"]);
  const { message } = await failureOf(outputOf(script(`require("${id}").${name}()`)));
  expect(message).toContain(`used ${name} of ${id}`);
  expect(moduleLoadList.slice(known)).not.toContain(id.replace("node:", "NativeModule "));
});

test("the stand-ins have all functions of the real modules", { tags: ["slow"] }, () => {
  const list = `JSON.stringify(${JSON.stringify(refused)}.flatMap((id) =>
    Object.keys(require(id)).filter((name) => typeof require(id)[name] === "function").map((name) => [id, name])))`;
  const real = JSON.parse(execFileSync(process.execPath, ["--no-warnings", "-p", list], { encoding: "utf8" })) as [
    string,
    string,
  ][];
  expect(real).toContainEqual(["node:domain", "create"]);
  expect(real.filter(([id, name]) => !REFUSED_MODULES.get(id).functions.includes(name))).toEqual([]);
});

/** Evaluates in the test what a program evaluates too. */
const evaluate = (code: string): unknown =>
  (runInThisContext(`(require) => ${code}`) as (load: unknown) => unknown)(require);

test.each([
  [`require("http").Agent.prototype.addRequest`, `$ = () => {}`],
  [`require("http").OutgoingMessage.prototype.setHeader`, `$ = () => {}`],
  [`require("net").Server.prototype.close`, `delete $`],
  [`require("zlib").Gzip.prototype.traced`, `$ = true`],
  [`require("readline").Interface.prototype.question`, `$ = () => {}`],
  [`require("fs").promises.traced`, `$ = true`],
  [`require("stream").Transform.prototype[Symbol.for("traced")]`, `$ = true`],
  [`URL.prototype.toString`, `$ = () => {}`],
  [`AbortController.prototype.abort`, `$ = () => {}`],
  [`Object.getPrototypeOf(Uint8Array).prototype.at`, `$ = () => {}`],
  [`Intl.DateTimeFormat`, `$ = class {}`],
  [`require("events").captureRejections`, `$ = true`],
  [`require("util").inspect.defaultOptions.depth`, `$ = 17`],
  [`require("net").getDefaultAutoSelectFamily()`, `require("net").setDefaultAutoSelectFamily(!$)`],
  [`require("stream").getDefaultHighWaterMark(true)`, `require("stream").setDefaultHighWaterMark(true, 3)`],
  [`require("dns").getDefaultResultOrder()`, `require("dns").setDefaultResultOrder("ipv4first")`],
  [`require("cluster").listenerCount("exit")`, `require("cluster").on("exit", () => {})`],
])("what a program does to %s ends with its run", async (place, change) => {
  const before = evaluate(place);
  const node = script(`const before = ${place}; ${change.replace("$", place)}; console.log(${place} !== before);`);
  // The seed runs twice, and the second run must find the original again.
  expect(await outputOf(node)).toEqual(["true"]);
  expect(evaluate(place)).toBe(before);
});

test("hooks and subscriptions of a program end with its run", { tags: ["slow"] }, async () => {
  const calls: string[] = [];
  const node = script(`
    const { calls } = require("stream").Writable, note = (name) => () => void calls.push(name);
    require("async_hooks").createHook({ init: note("hook") }).enable();
    require("v8").promiseHooks.onInit(note("promise"));
    require("diagnostics_channel").subscribe("traced", note("channel"));
    require("diagnostics_channel").channel("traced").publish(Promise.resolve());`);
  const { Writable } = require("node:stream") as { Writable: object };
  Reflect.set(Writable, "calls", calls);
  try {
    await outputOf(node);
    expect(new Set(calls.splice(0))).toEqual(new Set(["hook", "promise", "channel"]));
    await new Promise((resolve) => setImmediate(resolve));
  } finally {
    Reflect.deleteProperty(Writable, "calls");
  }
  expect(calls).toEqual([]);
  expect(hasSubscribers("traced")).toBe(false);
});

test("marks and measures of a program end with its run, and earlier ones stay", { tags: ["slow"] }, async () => {
  const { startTime } = performance.mark("of the test");
  const node = script(`
    performance.mark("step");
    performance.measure("step", "step");
    console.log(performance.getEntriesByName("step").length);`);
  expect(await outputOf(node)).toEqual(["2"]);
  expect(performance.getEntriesByName("step")).toEqual([]);
  expect(performance.getEntriesByName("of the test").map((mark) => mark.startTime)).toEqual([startTime]);
});
