import { scenarioSummary, suiteSummary, topologySummary } from "../../report/messages/catalogue.ts";
import type { Language } from "../../report/messages/render.ts";
import type { Expectation } from "../../runs/scenario.ts";
import { modesOf } from "../../runs/suite.ts";
import { scenarios, topologies } from "../../scenarios/catalogue.ts";
import { suites } from "../../scenarios/suites.ts";
import { didYouMean } from "../terminal/arguments.ts";
import { ExitCode } from "../terminal/exit-code.ts";
import { counted, expectationText } from "../reporters/wording.ts";
import { wrap, type Terminal } from "../terminal/terminal.ts";
import { text, UsageError } from "../terminal/usage-error.ts";
import { defineCommand } from "../terminal/command.ts";

/** The version of the output of --json, which docs/running.md describes. */
const SCHEMA = "faultline-list/1";

interface Listed {
  readonly suites: readonly {
    readonly name: string;
    readonly summary: string;
    readonly modes: number;
    readonly cases: number;
    readonly seeds: number;
  }[];
  readonly scenarios: readonly {
    readonly name: string;
    readonly summary: string;
    readonly claims: readonly string[];
    readonly expectations: readonly ({ readonly topology: string } & Expectation)[];
  }[];
  readonly topologies: readonly { readonly name: string; readonly summary: string }[];
}

export const list = defineCommand({
  name: "list",
  forms: [{ usage: "[TEXT]", help: "help-list", options: { json: { help: "help-list-json" } } }],
  maxWords: 1,

  run({ values, words: [filter = ""] }, { out, namedLanguage = "en" }) {
    const json = values.json === true;
    const all = everything(json ? namedLanguage : out.language);
    const found = filter === "" ? all : containing(all, filter.toLowerCase());
    if (found.suites.length + found.scenarios.length + found.topologies.length === 0) {
      const names = [...all.suites, ...all.scenarios, ...all.topologies].map(({ name }) => name);
      throw new UsageError(text("error-nothing-listed", { text: filter }), ...didYouMean(filter, names));
    }
    if (json) out.write(`${JSON.stringify({ schema: SCHEMA, ...found }, undefined, 2)}\n`);
    else print(out, found);
    return Promise.resolve(ExitCode.AS_EXPECTED);
  },
});

function everything(language: Language): Listed {
  return {
    suites: [...suites.values()].map((suite) => {
      const modes = modesOf(suite, scenarios);
      return {
        name: suite.name,
        summary: suiteSummary(suite.name, suite.summary, language),
        modes: modes.length,
        cases: suite.cases.length,
        seeds: modes.reduce((sum, { seeds }) => sum + seeds, 0),
      };
    }),
    scenarios: [...scenarios.values()].map(({ name, summary, claims, expectations }) => ({
      name,
      summary: scenarioSummary(name, summary, language),
      claims,
      expectations: [...expectations].map(([topology, expectation]) => ({ topology, ...expectation })),
    })),
    topologies: [...topologies.values()].map(({ id, summary }) => ({
      name: id,
      summary: topologySummary(id, summary, language),
    })),
  };
}

/** Keeps what contains the text in its name or summary, and the scenarios that run on a topology with such a name. */
function containing(all: Listed, part: string): Listed {
  const contains = ({ name, summary }: { readonly name: string; readonly summary: string }): boolean =>
    `${name}\n${summary}`.toLowerCase().includes(part);
  return {
    suites: all.suites.filter(contains),
    scenarios: all.scenarios.flatMap((scenario) => {
      if (contains(scenario)) return [scenario];
      const expectations = scenario.expectations.filter(({ topology }) => topology.includes(part));
      return expectations.length === 0 ? [] : [{ ...scenario, expectations }];
    }),
    topologies: all.topologies.filter(contains),
  };
}

function print(out: Terminal, { suites, scenarios, topologies }: Listed): void {
  const width = Math.max(...[...suites, ...scenarios, ...topologies].map(({ name }) => name.length));
  const line = (name: string, summary: string): void => {
    const indent = " ".repeat(width + 4);
    const [first = "", ...rest] = wrap(indent + summary, out.width, indent);
    out.write(`${[`  ${name.padEnd(width)}  ${first.trimStart()}`, ...rest].join("\n")}\n`);
  };
  const remark = (sentence: string): void => out.write(out.dim(`${" ".repeat(width + 4)}${sentence}\n`));
  let printed = false;
  const head = (title: string): void => {
    out.write(`${printed ? "\n" : ""}${out.bold(title)}\n`);
    printed = true;
  };
  if (suites.length > 0) head(out.say("list-suites"));
  for (const { name, summary, modes, cases, seeds } of suites) {
    line(name, summary);
    remark(out.list([counted("entry", modes, out), counted("case", cases, out), counted("seed", seeds, out)]));
  }
  if (scenarios.length > 0) head(out.say("list-scenarios"));
  for (const { name, summary, expectations } of scenarios) {
    line(name, summary);
    for (const { topology, ...expectation } of expectations) {
      remark(out.say("list-on", { topology, expectation: expectationText(expectation, out.language) }));
    }
  }
  if (topologies.length > 0) head(out.say("list-topologies"));
  for (const { name, summary } of topologies) line(name, summary);
}
