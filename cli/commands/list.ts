import { existsSync } from "node:fs";
import { extname } from "node:path";
import { scenarioSummary, topologySummary } from "../../messages/catalogue.ts";
import type { MessageId } from "../../messages/english.ts";
import type { Language } from "../../messages/render.ts";
import { suiteSummary } from "../../messages/suites.ts";
import type { Expectation } from "../../runs/scenario.ts";
import { modesOf, type Suite } from "../../runs/suite.ts";
import { suggestTemplate } from "../../programs/server/installed/known-servers.ts";
import { scenarios, topologyNamed } from "../../scenarios/catalogue.ts";
import { fittedScenarios } from "../../scenarios/fitted.ts";
import { HAZARD_HUNTS, HAZARDS } from "../../scenarios/hazards/all.ts";
import { suites } from "../../scenarios/suites/suites.ts";
import { didYouMean } from "../../terminal/arguments.ts";
import { ExitCode } from "../shell/exit-code.ts";
import { counted } from "../../explain/describe-problem.ts";
import { expectationText } from "../../report/describe-entry.ts";
import { printRows, type Row } from "../shell/rows.ts";
import { printWrapped, type Terminal } from "../../terminal/terminal.ts";
import { text, UsageError, wordsOf } from "../../terminal/usage-error.ts";
import { defineCommand } from "../shell/command.ts";
import { describeAllowed, describeMeaning } from "../../explain/describe-setting.ts";
import { offerParameters, writeChange, type Parameter } from "../../scenarios/definition/parameters.ts";
import { findTopology } from "../../loading/find-topology.ts";
import { loadTopology } from "../../loading/load-topology.ts";
import { isOwnDesign } from "../../topologies/definition/family.ts";
import { withoutChanges } from "../../topologies/definition/variant-name.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { CAREFUL_DESIGNS, familyOf, topologies } from "../../topologies/families.ts";

/** The version of the output of --json, which docs/json.md describes. */
const SCHEMA = "faultline-list/1";

/** The overview shows the scenarios of the suite "ci" that run on at least so many designs. */
const MIN_DESIGNS = 3;
/** A search that finds more scenarios than this leaves out what they expect of each topology. */
const MAX_DETAILED = 5;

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
  readonly topologies: readonly {
    readonly name: string;
    readonly summary: string;
    readonly parameters: readonly Parameter[];
  }[];
}

export const list = defineCommand({
  name: "list",
  forms: [
    {
      usage: "[TEXT]",
      help: "help-list",
      options: {
        all: { help: "help-list-all" },
        settings: { help: "help-list-settings" },
        json: { help: "help-list-json" },
      },
    },
  ],
  maxWords: 1,

  async run({ values, words: [filter = ""] }, { out, namedLanguage = "en" }) {
    const json = values.json === true;
    const all = everything(json ? namedLanguage : out.language);
    const design = await findNamedDesign(filter);
    if (values.settings === true && design === undefined) throw new UsageError(text("error-list-settings"));
    if (values.settings === true && design !== undefined && !json) {
      printParameters(out, design, true);
      return ExitCode.AS_EXPECTED;
    }
    const matches = filter === "" ? all : containing(all, filter.toLowerCase());
    const isMatch = design === undefined || matches.topologies.some(({ name }) => name === design.id);
    const found = isMatch
      ? matches
      : { ...matches, topologies: [describeDesign(design, json ? namedLanguage : out.language)] };
    const advice = suggestTemplate(filter);
    const isEmpty = found.suites.length + found.scenarios.length + found.topologies.length === 0;
    if (isEmpty && (json || advice.length === 0)) {
      const names = [...all.suites, ...all.scenarios, ...all.topologies].map(({ name }) => name);
      throw new UsageError(text("error-nothing-listed", { text: filter }), ...advice, ...didYouMean(filter, names));
    }
    if (json) out.write(`${JSON.stringify({ schema: SCHEMA, ...found }, undefined, 2)}\n`);
    else if (filter === "" && values.all !== true) printOverview(out, all);
    else printFound(out, found, values.all === true || found.scenarios.length <= MAX_DETAILED, values.all === true);
    if (!json && design !== undefined) {
      out.write("\n");
      printParameters(out, design, values.all === true);
    }
    for (const sentence of json ? [] : advice) out.write(`${isEmpty ? "" : "\n"}${wordsOf(sentence, out.language)}\n`);
    return ExitCode.AS_EXPECTED;
  },
});

function everything(language: Language): Listed {
  return {
    suites: [...suites.values()].map((suite) => {
      const modes = modesOf(suite, scenarios);
      return {
        name: suite.name,
        summary: suiteSummary(suite.name, suite.summary, language),
        // The seeds of a sweep are not known before its design has run.
        modes: modes.length + (suite.sweep?.topologies.length ?? 0),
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
    topologies: [...topologies.values()].map((design) => describeDesign(design, language)),
  };
}

function describeDesign(design: Topology, language: Language): Listed["topologies"][number] {
  const { id, summary } = design;
  const { main, advanced } = offerParameters(design);
  const parameters = [...main, ...advanced].map((each) => {
    const meaning = describeMeaning(id, each, language);
    return meaning === undefined ? each : { ...each, meaning };
  });
  return { name: id, summary: topologySummary(id, summary, language), parameters };
}

/** Returns the design that a text names in full, or its base if it is a variant. @throws UsageError */
async function findNamedDesign(word: string): Promise<Topology | undefined> {
  const base = withoutChanges(word);
  // A text such as "read/write" is no file.
  if (!isOwnDesign(base) || !(existsSync(base) || extname(base) !== "")) {
    if (topologyNamed(base) === undefined) return undefined;
  } else await loadTopology(base);
  findTopology(word);
  return findTopology(base);
}

function printParameters(out: Terminal, design: Topology, isUnfolded: boolean): void {
  const { main, advanced } = offerParameters(design);
  const rowOf = (parameter: Parameter): Row => {
    const meaning = describeMeaning(design.id, parameter, out.language) ?? [];
    const allowed = parameter.type === "switch" ? [] : describeAllowed(parameter, out.language);
    const [first = "", ...remarks] = [meaning, allowed].flat();
    return [`+${writeChange(parameter, parameter.usual)}`, first, ...remarks];
  };
  out.write(
    `${out.bold(out.say(main.length > 0 ? "list-parameters" : "list-no-parameters", { design: design.id }))}\n`,
  );
  printRows(out, main.map(rowOf));
  if (advanced.length === 0) return;
  out.write("\n");
  if (isUnfolded) printSections(out, [["list-advanced", advanced.map(rowOf)]]);
  else printWrapped(out, out.say("list-folded", { design: design.id, count: advanced.length }));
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

/**
 * Prints a screen and a half: the suites, the scenarios that suit most designs, and the modes that one would choose.
 */
function printOverview(out: Terminal, all: Listed): void {
  // Users reach the scenarios that need a profile through `hunt`, and seldom name one.
  const everyChange = modesOf(suites.get("ci") as Suite, scenarios).filter(
    ({ scenario }) => !fittedScenarios.includes(scenario) && !HAZARD_HUNTS.includes(scenario),
  );
  const general = all.scenarios.filter(({ name }) => {
    const modes = everyChange.filter(({ scenario }) => scenario.name === name);
    return new Set(modes.map(({ topology }) => familyOf(topology))).size >= MIN_DESIGNS;
  });
  // Suite "ci" runs variants of the hazards, but a reader looks for the scenarios behind the table of `start`.
  const columns = HAZARDS.map(({ letter, column: { name, summary } }): Row => [
    name,
    out.say("list-column", { letter, summary: scenarioSummary(name, summary, out.language) }),
  ]);
  const special = all.topologies.filter(({ name }) => !CAREFUL_DESIGNS.some(({ id }) => id === name));
  printSections(out, [
    ["list-suites", all.suites.map(brief)],
    ["list-general-scenarios", [...general.map(brief), ...columns]],
    ["list-topologies", all.topologies.filter((each) => !special.includes(each)).map(brief)],
  ]);
  const others = out.say("list-other-topologies", { names: out.list(special.map(({ name }) => name)) });
  printWrapped(out, `  ${others}`, "    ");
  printWrapped(out, `  ${out.say("list-variants")}`, "    ");
  printWrapped(out, out.say("list-more", { count: all.scenarios.length - general.length - columns.length }));
}

function printFound(out: Terminal, found: Listed, detailed: boolean, withParameters: boolean): void {
  const size = ({ modes, cases, seeds }: Listed["suites"][number]): string =>
    out.list([
      counted("pair", modes, out.language),
      counted("case", cases, out.language),
      ...(seeds === 0 ? [] : [counted("seed", seeds, out.language)]),
    ]);
  const expected = ({ expectations }: Listed["scenarios"][number]): string[] =>
    expectations.map(({ topology, ...expectation }) =>
      out.say("list-on", { topology, expectation: expectationText(expectation, out.language) }),
    );
  const usual = ({ parameters }: Listed["topologies"][number]): string[] =>
    withParameters && parameters.length > 0
      ? [parameters.map((each) => `+${writeChange(each, each.usual)}`).join(" ")]
      : [];
  printSections(out, [
    ["list-suites", found.suites.map((each) => [each.name, each.summary, size(each)])],
    ["list-scenarios", found.scenarios.map((each) => [each.name, each.summary, ...(detailed ? expected(each) : [])])],
    ["list-topologies", found.topologies.map((each) => [each.name, each.summary, ...usual(each)])],
  ]);
}

function brief({ name, summary }: Pick<Listed["topologies"][number], "name" | "summary">): Row {
  return [name, summary];
}

function printSections(out: Terminal, sections: readonly (readonly [MessageId, readonly Row[]])[]): void {
  for (const [at, [title, rows]] of sections.filter(([, each]) => each.length > 0).entries()) {
    out.write(`${at > 0 ? "\n" : ""}${out.bold(out.say(title))}\n`);
    printRows(out, rows);
  }
}
