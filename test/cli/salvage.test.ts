// @module-tag slow
import { mkdtempSync, readdirSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { onDisk, openDatabase } from "../../library/engine/index.ts";
import { bytes } from "../engine/support/bytes.ts";
import { saying } from "../support/saying.ts";
import { answer } from "./support/faultline.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-salvage-"));
const from = join(folder, "db");

beforeAll(async () => {
  const database = await openDatabase(onDisk(from));
  await database.put(bytes("a"), bytes("in a table"));
  await database.put(bytes("b\u001b"), bytes("in a table"));
  await database.flush();
  await database.put(bytes("c"), bytes("in the log"));
  await database.close();
  symlinkSync(from, join(folder, "alias"));
});
afterAll(() => rmSync(folder, { recursive: true }));

test("salvage names the keys of a lost table, and ends with 0 only if nothing is lost", async () => {
  expect(await answer(`salvage ${from} ${folder}/whole`)).toMatchObject({ code: 0, err: "" });
  const file = readdirSync(from).find((name) => name.endsWith(".sst")) as string;
  rmSync(join(from, file));
  rmSync(join(from, "LOCK"));
  const names = readdirSync(from);

  const { code, out } = await answer(`salvage ${from}/ ${folder}/json/ --json`);
  expect(code).toBe(1);
  expect(JSON.parse(out)).toEqual({
    schema: "faultline-salvage/1",
    keys: 1,
    lost: [{ file, cause: "missing", gte: "61", lte: "621b" }],
  });
  const plain = await answer(`salvage ${from} ${folder}/plain`);
  expect(plain.out).toMatch(saying("salvage-range", { first: '"a"', last: "0x621b" }));
  expect(readdirSync(from)).toEqual(names);
});

test.each([
  [from, "error-salvage-usage"],
  [`${folder} ${folder}-new`, "error-salvage-source"],
  [`${from} ${from}/new`, "error-salvage-target"],
  [`${from} ${folder}/alias/new`, "error-salvage-target"],
  [`${folder}/alias ${from}/new`, "error-salvage-target"],
  [`${from} ${folder}/no/parent`, "error-salvage-failed"],
] as const)("salvage refuses unusable folders (%#)", async (words, id) => {
  const { code, err } = await answer(`salvage ${words}`);
  expect(code).toBe(254);
  expect(err).toMatch(saying(id));
});
