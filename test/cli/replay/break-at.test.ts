// @module-tag slow
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { CallPlace } from "../../../explain/contents/contents.ts";
import { pattern, saying } from "../../support/saying.ts";
import { answer, bundled, faultline } from "../support/faultline.ts";

const SOURCE = `import { defineDesign, nodeNames, openLog, serveCalls } from "faultline/topologies";
type Entry = { key: string; value: string };
export default defineDesign({
  operations: ["read", "write"],
  async serve(host, config) {
    /* START */
    const log = await openLog<Entry>(host);
    const call = serveCalls(host, {
      async Copy(entry: Entry) {
        const entries = [entry];
        await log.append(entries);
      },
    });
    return async (operation) => {
      const { op, key, value } = operation as Entry & { op: string };
      if (op === "read") return { ok: true, value: log.read(key) };
      console.log("writing", key);
      await call.quorum(nodeNames(config), 2, "Copy", { key, value });
      return { ok: true };
    };
  },
});`;

interface Row {
  readonly event: number;
  readonly kind: string;
  readonly host: string;
  readonly fields: Readonly<Record<string, unknown>>;
  readonly calledAt?: readonly CallPlace[];
}

const folder = mkdtempSync(join(tmpdir(), "faultline-break-"));
const replayOf = (file: string): string => `replay hazard-crash --design ${join(folder, file)} --seed 1`;
const lineOf = (code: string): number => SOURCE.split("\n").findIndex((line) => line.includes(code)) + 1;
let plain: { readonly fingerprint: string; readonly sequence: { readonly rows: readonly Row[] } };
const rowsOf = (kind: string): Row[] => plain.sequence.rows.filter((row) => row.kind === kind);
const copies = (): Row[] =>
  rowsOf("message-sent").filter(({ fields }) => String(fields["name"]).startsWith("Copy") && !("outcome" in fields));

beforeAll(async () => {
  await bundled();
  writeFileSync(join(folder, "design.ts"), SOURCE);
  writeFileSync(join(folder, "design.stops.ts"), SOURCE.replace("/* START */", "debugger;"));
  plain = JSON.parse((await faultline(`${replayOf("design.ts")} --level all --json`)).out) as typeof plain;
}, 120_000);
afterAll(() => rmSync(folder, { recursive: true }));

/** Replays under a debugger, which evaluates an expression in the design's frame at each pause. */
async function debug(words: string, expression = "host.name") {
  const flags = "WebSocket" in globalThis ? [] : ["--experimental-websocket"];
  const client = join(import.meta.dirname, "../support/debug-client.js");
  const launcher = join(import.meta.dirname, "../../../cli/faultline.js");
  const args = [...flags, client, expression, launcher, ...words.split(" ")];
  const { stdout } = await promisify(execFile)(process.execPath, args, { env: { ...process.env, LC_ALL: "C" } });
  return JSON.parse(stdout) as { pauses: unknown[]; out: string; err: string; code: number };
}

test("rows name the line of the user's call, also for later steps of it, and no folder outside the project", () => {
  const placesOf = (rows: Row[]): unknown => new Set(rows.map(({ calledAt }) => JSON.stringify(calledAt?.[0])));
  const only = (code: string): unknown => new Set([JSON.stringify({ file: "design.ts", line: lineOf(code) })]);
  expect(placesOf(rowsOf("log-appended"))).toEqual(only("log.append"));
  expect(placesOf(rowsOf("program-logged"))).toEqual(only("console.log"));
  expect(placesOf(copies())).toEqual(only("call.quorum"));
});

test("at the row of a call, the debugger stops once inside that call, and the run stays the same", async () => {
  const { event, fields } = rowsOf("log-appended")[10] as Row;
  const { pauses, out } = await debug(`${replayOf("design.ts")} --break-at ${event} --json`, "log.entries.length + 1");
  expect(pauses).toMatchObject([{ line: lineOf("log.append"), value: fields["first"] }]);
  expect(JSON.parse(out)).toMatchObject({ fingerprint: plain.fingerprint });
});

test("at the row of a client's request, the debugger stops once at the first statement of its handler", async () => {
  const { event, fields } = rowsOf("client-invoked")[3] as Row;
  const { pauses } = await debug(`${replayOf("design.ts")} --break-at ${event}`, "operation.key");
  expect(pauses).toEqual([{ line: lineOf("const { op"), isTop: true, value: fields["key"] }]);
});

test("a row without code of the user's names the last call that led to it", async () => {
  const { event } = rowsOf("client-answered").find(({ fields }) => fields["op"] === "write") as Row;
  const { pauses, err, code } = await debug(`${replayOf("design.ts")} --break-at ${event}`);
  expect({ pauses, code }).toEqual({ pauses: [], code: 254 });
  expect(err).toMatch(saying("break-at-no-code", { row: event }));
  expect(rowsOf("log-appended").map((row) => String(row.event))).toContain(/--break-at (\d+)/.exec(err)?.[1]);
});

test("under a debugger, the plan runs once, so a statement stops as often as the run executes it", async () => {
  const { pauses, code } = await debug(replayOf("design.stops.ts"));
  expect(pauses).toHaveLength(rowsOf("host-started").filter(({ host }) => host.startsWith("node-")).length);
  expect(code).toBe(1);
});

test("--break-at says what it needs: a number, a design of the user's, and a debugger", async () => {
  const builtIn = "replay register --design single --seed 1 --break-at";
  expect((await answer(`${builtIn} soon`)).err).toMatch(saying("error-whole-number-from"));
  expect((await answer(`${builtIn} 5`)).err).toMatch(saying("break-at-no-script"));
  const { err, code } = await faultline(`${replayOf("design.ts")} --break-at 5`);
  expect(code).toBe(254);
  expect(err).toMatch(pattern`${saying("break-at-no-debugger")}[^]*node --inspect-brk \S*faultline\.js replay`);
});
