import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { chinese } from "../../messages/chinese.ts";
import { english } from "../../messages/english.ts";
import { languages, render, say } from "../../messages/render.ts";
import { FAULT_KINDS } from "../../topologies/definition/fault-model.ts";
import { pattern, saying } from "../support/saying.ts";

const FOLDER = new URL("../../messages/", import.meta.url);

const parameters = (template: string): string[] => [...new Set(template.match(/\{[^}]*\}/g))].sort();

describe("message catalogues", () => {
  test("have the same messages with the same parameters", () => {
    expect(Object.keys(chinese).sort()).toEqual(Object.keys(english).sort());
    for (const [id, template] of Object.entries(english)) {
      expect(parameters(chinese[id as keyof typeof english]), id).toEqual(parameters(template));
    }
  });

  test("define each message once, and in the same area of both languages", () => {
    // JSON.parse would silently replace the first of two definitions.
    const idsIn = (path: string) => readFileSync(new URL(path, FOLDER), "utf8").match(/(?<=^ {2}")[^"]+/gm) ?? [];
    const areas = readdirSync(new URL("en", FOLDER));
    for (const language of languages) {
      const ids = areas.flatMap((area) => idsIn(`${language}/${area}`)).sort();
      expect(ids.length).toBeGreaterThan(500);
      expect(ids.filter((id, index) => id === ids[index - 1])).toEqual([]);
    }
    for (const area of areas) {
      const translated = new Set(idsIn(`zh-CN/${area}`));
      expect(idsIn(`en/${area}`).filter((id) => !translated.has(id))).toEqual([]);
    }
  });

  test("call each kind of fault in English as plans do", () => {
    expect(FAULT_KINDS.map((kind) => english[`fault-${kind}`])).toEqual(FAULT_KINDS);
  });

  test("are translated: the Chinese one contains no English except for accepted terms", () => {
    const kept =
      /\{[^}]*\}|MemTable|SSTable|Flush|Compaction|LSM-Tree|Raft|Leader|Follower|(Pre-)?Candidate|epoch|read|--[a-z]+|faultline( merge)?|plan\(\)/g;
    const left = Object.entries(chinese).filter(
      ([, template]) => !/\p{Script=Han}/u.test(template) && /[a-z]{3}/.test(template.replaceAll(kept, "")),
    );
    expect(left).toEqual([]);
  });

  test("format parameters by their type", () => {
    const params = {
      host: "replica-1",
      version: 9,
      held: 608_000,
      deleter: "primary",
      file: "000005.sst",
      gap: 117_000,
    };
    for (const language of languages) {
      const sentence = render({ id: "story-why-table-vanished", params }, language);
      for (const word of ["replica-1", "0.608 ms", "000005.sst", "0.117 ms"]) expect(sentence).toContain(word);
    }
    expect(render({ id: "event-flush-finished", params: { file: 7 } }, "zh-CN")).toContain("000007.sst");
    expect(render({ id: "event-more", params: { count: 12_345 } })).toMatch(saying("event-more", { count: /12,345/ }));
    expect(render({ id: "event-file-created", params: { path: "/db/000001.log, /db/000002.sst" } })).toMatch(
      pattern`^${saying("event-file-created", { path: /000001\.log, 000002\.sst/ })}$`,
    );
  });

  test("state a time with three digits, and seconds in Chinese words", () => {
    const said = (time: number, language?: "zh-CN") => render({ id: "told-time", params: { time } }, language);
    expect([857_123, 282_551_000, 999_600_000, 27_409e6].map((time) => said(time))).toEqual([
      "0.857 ms",
      "283 ms",
      "1 s",
      "27.4 s",
    ]);
    expect(said(27_409e6, "zh-CN")).toBe("27.4 秒");
  });

  test("translate kinds of faults, and the absence of a value", () => {
    const began = { id: "event-fault-began", params: { fault: "packet-loss" } };
    expect(render(began)).toContain(english["fault-packet-loss"]);
    expect(render(began, "zh-CN")).toContain(chinese["fault-packet-loss"]);
    expect(render({ id: "event-fault-began", params: { fault: "frost" } }, "zh-CN")).toContain("frost");
    const read = {
      id: "finding-stale-read",
      params: { host: "n1", f: "read", key: "k", value: "nothing", newer: "2", age: 1 },
    };
    expect(render(read)).toContain(` ${english["value-nothing"]}`);
    expect(render(read, "zh-CN")).toContain(chinese["value-nothing"]);
  });

  test("say that a key does not exist if a read returned no value", () => {
    const seen = (shown: string, language?: "zh-CN") =>
      render({ id: "story-seen-older", params: { host: "n0", key: "x", shown, value: "2" } }, language);
    expect(seen("nothing")).toMatchInlineSnapshot(
      `"n0 answered that x does not exist, although an earlier read had already returned the newer 2."`,
    );
    expect(seen("1")).toMatchInlineSnapshot(
      `"n0 answered that x is 1, although an earlier read had already returned the newer 2."`,
    );
    expect(seen("nothing", "zh-CN")).toContain("n0 回答 x 不存在，");
  });

  test("translate operations and error codes", () => {
    const refused = { id: "finding-read-refused", params: { host: "n1", f: "read", key: "k", code: "timeout" } };
    expect(render(refused)).toMatch(/read\(k\).*timeout/);
    expect(render(refused, "zh-CN")).toBe("n1 响应对 k 的读请求时返回错误：超时");
  });

  test("translate roles and reasons, and leave unknown ones as they are", () => {
    const changed = { id: "event-role-changed", params: { role: "follower", term: 2, reason: "leader-heard" } };
    expect(render(changed)).toContain(english["word-leader-heard"]);
    expect(render(changed, "zh-CN")).toContain(chinese["word-leader-heard"]);
    expect(render({ ...changed, params: { ...changed.params, reason: "eclipse" } }, "zh-CN")).toContain("eclipse");
  });

  test("have no space between Chinese characters, but one next to Latin ones", () => {
    const created = (role: string) => render({ id: "story-role", params: { host: "n1", role } }, "zh-CN");
    expect(created("leader")).toBe("n1 是 Leader");
    const read = (value: string) =>
      render(
        { id: "finding-stale-read", params: { host: "n1", f: "read", key: "k", value, newer: "2", age: 1 } },
        "zh-CN",
      );
    expect(read("7")).toContain("返回 7；");
    expect(read("nothing")).toContain("返回空值；");
  });

  test("state a range with equal bounds as one number", () => {
    const sayRange = (most: number) => say("en", "finding-lost-increment", { key: "k", value: 1, least: 2, most });
    expect(sayRange(2).match(/\d/g)).toEqual(["1", "2"]);
    expect(sayRange(5).match(/\d/g)).toEqual(["1", "2", "5"]);
  });

  test("show an unknown message with all its parameters", () => {
    expect(render({ id: "event-unheard-of", params: { a: 1, b: "x" } })).toBe("event-unheard-of a=1 b=x");
    expect(render({ id: "event-flush-finished", params: {} })).toContain("{file}");
  });
});

test("a load with very few writes does not appear as one of reads alone", () => {
  const sayLoad = (reads: number) => say("en", "cell-other-load", { rate: 100, reads });
  expect(sayLoad(0.999)).toMatch(saying("cell-other-load", { rate: /100/, reads: /99\.9/ }));
  expect(sayLoad(0.57)).toMatch(saying("cell-other-load", { rate: /100/, reads: /57/ }));
});
