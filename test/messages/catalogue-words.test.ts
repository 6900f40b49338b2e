import { describe, expect, test } from "vitest";
import { models } from "../../checkers/catalogue.ts";
import { modelSummary, scenarioSummary, topologySummary } from "../../messages/catalogue.ts";
import { suiteSummary } from "../../messages/suites.ts";
import { scenarios } from "../../scenarios/catalogue.ts";
import { topologies } from "../../topologies/families.ts";
import { suites } from "../../scenarios/suites/suites.ts";

const CHINESE = /\p{Script=Han}/u;

describe("summaries of scenarios, suites, models and topologies", () => {
  test("are shown in English as they are", () => {
    expect(scenarioSummary("bank", "transfers", "en")).toBe("transfers");
    expect(topologySummary("single", "one node", "en")).toBe("one node");
  });

  test("all have a Chinese translation", () => {
    const untranslated = [
      ...[...scenarios.values()].filter(({ name, summary }) => !CHINESE.test(scenarioSummary(name, summary, "zh-CN"))),
      ...[...suites.values()].filter(({ name, summary }) => !CHINESE.test(suiteSummary(name, summary, "zh-CN"))),
      ...[...models.values()].filter(({ name, summary }) => !CHINESE.test(modelSummary(name, summary, "zh-CN"))),
      ...[...topologies.values()].filter(({ id, summary }) => !CHINESE.test(topologySummary(id, summary, "zh-CN"))),
    ];
    expect(untranslated.map((each) => ("name" in each ? each.name : each.id))).toEqual([]);
  });

  test("can be translated by a pattern if the name contains a number", () => {
    expect(scenarioSummary("read-scaling-4", "", "zh-CN")).toMatch(/^读客户端.* 4 个从节点/);
  });

  test("are shown as they are if there is no translation", () => {
    expect(scenarioSummary("my-scenario", "what it is", "zh-CN")).toBe("what it is");
  });
});
