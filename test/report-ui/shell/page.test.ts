import { signal } from "@preact/signals";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import type { Engine, LiveEngine } from "../../../report-ui/engine-room/engine.ts";
import type { RunOutcome } from "../../../explain/recording/run-outcome.ts";
import { Page } from "../../../report-ui/shell/page.ts";
import { causalGraph } from "../../../explain/facts/causality.ts";
import type { Language } from "../../../messages/render.ts";
import { traceOf } from "../../explain/support/trace-of.ts";

/** Three records at each time. */
const RECORDS = traceOf(Array.from({ length: 30 }, () => ["n1", "node-ready", {}] as const)).map((record) => ({
  ...record,
  time: Math.floor(record.index / 3) * 1000,
}));

const OUTCOME = {
  verdict: "holds",
  recording: {
    records: RECORDS,
    causes: causalGraph(RECORDS.length, () => []),
    machines: { nodes: ["n1"], disks: [], clients: [] },
    states: [],
    operations: [],
    summary: { outage: undefined, oldest: undefined },
    metrics: [],
    story: undefined,
  },
} as unknown as RunOutcome;

const ENGINE: Engine & LiveEngine = {
  stretch: () => Promise.resolve({ type: "cancelled" }),
  run: () => Promise.resolve({ type: "done", outcome: OUTCOME }),
  shrink: () => Promise.resolve({ type: "cancelled" }),
  cancel: () => undefined,
};

describe("the page", () => {
  /** Like a browser, changes the address at once and reports it later. */
  let hash: string;
  let reported: Promise<void>;

  beforeEach(() => {
    const listeners: (() => void)[] = [];
    const go = (to: string): void => {
      hash = to;
      reported = new Promise((resolve) =>
        setTimeout(() => {
          for (const listener of listeners) listener();
          resolve();
        }),
      );
    };
    vi.stubGlobal("addEventListener", (name: string, listener: () => void) => {
      if (name === "hashchange") listeners.push(listener);
    });
    vi.stubGlobal("history", { replaceState: (_: unknown, __: string, to: string) => (hash = to) });
    vi.stubGlobal("location", {
      protocol: "file:",
      hostname: "",
      get hash() {
        return hash;
      },
      set hash(to: string) {
        go(to.startsWith("#") ? to : `#${to}`);
      },
      replace: go,
    });
  });

  afterEach(() => vi.unstubAllGlobals());

  function open(at: string): Page {
    hash = at;
    return new Page({
      preferences: { language: signal<Language>("en"), theme: signal("system"), projector: signal(false) },
      makeEngine: () => ENGINE,
      report: undefined,
      plans: [],
      build: "abc",
    });
  }

  test("keeps each of several settings that are changed at once", async () => {
    const page = open("#lesson?name=choose&at=3&seen=");
    page.set({ at: undefined, seen: undefined });
    page.set({ from: "7" });
    expect(page.settings).toEqual({ name: "choose", from: "7" });
    await reported;
    expect(hash).toBe("#lesson?name=choose&from=7");
    expect(page.settings).toEqual({ name: "choose", from: "7" });
  });

  async function follow(address: string): Promise<void> {
    location.hash = address;
    await reported;
  }

  test("keeps the reader's question through the charts and through a link to another question", async () => {
    const page = open("#needs");
    page.set({ site1: "oslo", load: "900" });
    const entered = page.linkTo("needs");
    await follow("#figures?system=twelve-machines");
    await follow("#needs?rto=1s");
    expect(page.settings).toEqual({ rto: "1s", site1: "oslo", "site-aside": "" });
    expect(page.linkTo("needs")).toBe(entered);
  });

  test("keeps added rows when a link lacks them, but not after the reader has removed them", async () => {
    const page = open("#comparison?what-if=a");
    await follow("#comparison");
    expect(page.settings).toEqual({ modes: "main", "what-if": "a" });
    await follow("#comparison?what-if=b");
    expect(page.settings).toEqual({ "what-if": "a;b" });
    page.set({ "what-if": undefined });
    await reported;
    expect(page.settings).toEqual({});
  });

  test("keeps the timeline's query and level in links, except in those to another finding and in a code", async () => {
    const page = open("#m1/abc/failover/single/1/timeline/-/12?follow=file%3Aa%2Fb%3F+%23&level=all&period=5-9");
    await expect
      .poll(() => page.run.view?.choice.value)
      .toEqual({ follow: "file:a/b? #", level: "all", period: [5, 9] });
    expect(page.addressOf("story", { finding: "stale-reads" })).not.toContain("?");
    expect(page.momentCode("timeline")).toMatch(/\/12$/);
    const other = open(page.momentAddress("timeline"));
    await expect.poll(() => other.run.view?.choice.value).toEqual(page.run.view?.choice.value);
  });

  test("gives each state of a run a code that leads back to it, even if others have the same time", async () => {
    const page = open("#m1/abc/failover/single/1/story");
    await expect.poll(() => page.run.view).toBeDefined();
    for (const rank of [12, 13, 14]) {
      page.run.view?.moveTo(rank);
      const other = open(`#${page.momentCode("story")}`);
      await expect.poll(() => other.run.view?.cursor.value).toBe(rank);
    }
  });
});
