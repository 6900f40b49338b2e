/** Puts into words what runs tested. The terminal, JUnit, GitHub's summary and a replay print the same lines. */

import type { Message } from "../host/text/message.ts";
import { missesByClass } from "../runs/results/gaps.ts";
import { CONTROLS, findControl } from "../runs/results/ledger.ts";
import type { Counts } from "../runs/results/tally.ts";
import { countConflicts, findEmptyNodes, findIdleInvariants, total, type Tested } from "../runs/results/tested.ts";
import { isConflict } from "../topologies/operations/conflict.ts";
import type { MessageId } from "../messages/english.ts";
import { faultName, render, type Language } from "../messages/render.ts";
import { describeUpgrades } from "./describe-upgrades.ts";

/** One line of evidence: "ops", 412, "succeeded, of 450". */
export interface TestedLine {
  readonly title: string;
  readonly count: number;
  readonly text: string;
}

export type TestedCounts = Pick<Counts, "seeds" | "faults" | "tested">;

/** The number of error codes to name. */
const ERRORS_SHOWN = 3;

/** Lists the promises that were judged, the operations that succeeded and the faults that were injected. */
export function testedLines(counts: TestedCounts, language: Language): TestedLine[] {
  const words = wordsIn(language);
  const { seeds, faults, tested } = counts;
  if (tested === undefined) return faults.length === 0 ? [] : [faultsLine(counts, words)];
  return [
    promisesLine(tested, seeds, words),
    operationsLine(tested, words),
    faultsLine(counts, words),
    ...controlsLines(tested, language),
    ...buildsLines(tested, words),
    ...messagesLines(tested, words),
    ...actionsLines(tested, words),
  ];
}

/** Returns {@link testedLines} as plain text. */
export function testedText(counts: TestedCounts, language: Language): string[] {
  return testedLines(counts, language).map(({ title, count, text }) => `${title} ${count} ${text}`);
}

/** Says in one line which positive controls were caught, and how many writes were read back. Empty without a ledger. */
export function controlsLines({ ledger = [], writes }: Tested, language: Language): TestedLine[] {
  const { say, list, clauses } = wordsIn(language);
  const caught = CONTROLS.filter((control) => {
    const rows = ledger.filter((row) => findControl(row) === control);
    return rows.length > 0 && rows.every(({ done }) => done);
  });
  const parts = [
    ...(caught.length === 0
      ? []
      : [say("controls-caught", { names: list(caught.map((each) => say(`control-${each}`))) })]),
    ...(writes === undefined ? [] : [say("controls-read-back", { ...writes })]),
  ];
  return parts.length === 0 ? [] : [{ title: say("controls-title"), count: caught.length, text: clauses(parts) }];
}

interface Words {
  readonly language: Language;
  readonly say: (id: MessageId, params?: Message["params"]) => string;
  readonly list: (names: readonly string[]) => string;
  /** Joins the parts of a line. */
  readonly clauses: (parts: readonly string[]) => string;
}

function wordsIn(language: Language): Words {
  const [comma, semicolon] = language === "zh-CN" ? ["、", "；"] : [", ", "; "];
  return {
    language,
    say: (id, params = {}) => render({ id, params }, language),
    list: (names) => [...new Set(names)].join(comma),
    clauses: (parts) => parts.join(semicolon),
  };
}

function promisesLine(tested: Tested, seeds: number, words: Words): TestedLine {
  const { promises, invariants } = tested;
  const { say, list, clauses } = words;
  const judged = new Map<string, number>();
  const named = promises.map((row) => ({ ...row, name: [row.property, row.level ?? []].flat().join(":") }));
  for (const { name, status, runs } of named) {
    if (status === "judged") judged.set(name, Math.max(runs, judged.get(name) ?? 0));
  }
  const names = [...judged].map(([name, runs]) => (runs < seeds ? say("tested-in-some", { name, runs, seeds }) : name));
  const others = named.flatMap(({ name, status }) =>
    status === "judged" || judged.has(name) ? [] : [[name, say(`tested-status-${status}`)] as const],
  );
  for (const name of findIdleInvariants(tested)) others.push([name, say("tested-invariant-idle")]);
  const weaker = promises.flatMap(({ promisedLevel: asked, level: checked = "", status }) =>
    asked === undefined || status !== "judged" ? [] : say("check-weaker-model", { asked, checked }),
  );
  const text = clauses([
    names.length === 0 ? say("tested-judged-none") : say("tested-judged", { names: list(names) }),
    ...new Set(weaker),
    ...(invariants === 0 ? [] : [say("tested-invariants", { count: invariants })]),
    ...(others.length === 0 ? [] : [say("tested-not-judged", { names: withReasons(others, words) })]),
  ]);
  return { title: say("tested-title-promises"), count: judged.size, text };
}

function operationsLine(tested: Tested, { say, list, clauses }: Words): TestedLine {
  const { operations, writtenAt } = tested;
  const errors = tested.errors.filter(({ code }) => !isConflict(code));
  const conflicts = countConflicts(tested);
  const empty = findEmptyNodes(tested);
  const working = new Set(operations.flatMap(({ op, succeeded }) => (succeeded > 0 ? [op] : [])));
  const never = operations.flatMap(({ op, attempted }) => (attempted > 0 && !working.has(op) ? [op] : []));
  const skipped = operations.filter((each) => each.skipped > 0);
  const codes = [...errors]
    .sort((a, b) => b.count - a.count)
    .slice(0, ERRORS_SHOWN)
    .map(({ code, count }) => `${count}\u00a0×\u00a0${code}`);
  if (errors.length > ERRORS_SHOWN) codes.push("…");
  const left = { count: total(skipped, (each) => each.skipped), names: list(skipped.map(({ op }) => op)) };
  const text = clauses([
    say("tested-succeeded", { attempted: total(operations, ({ attempted }) => attempted) }),
    ...(conflicts === 0 ? [] : [say("tested-conflicts", { count: conflicts })]),
    ...(never.length === 0 ? [] : [say("tested-never-succeeded", { names: list(never) })]),
    ...(codes.length === 0 ? [] : [say("tested-errors", { codes: list(codes) })]),
    ...(skipped.length === 0 ? [] : [say("tested-skipped", left)]),
    ...(writtenAt?.length === 1 ? [say("tested-one-writer", { node: list(writtenAt) })] : []),
    ...(empty.length === 0 ? [] : [say("tested-nothing-stored", { nodes: list(empty) })]),
  ]);
  return { title: say("tested-title-operations"), count: total(operations, ({ succeeded }) => succeeded), text };
}

function faultsLine({ faults, tested }: TestedCounts, words: Words): TestedLine {
  const { say, list, language } = words;
  const name = (fault: { readonly class: string }): string => faultName(fault.class, language);
  const injected = faults.filter(({ fired }) => fired > 0);
  const wasInjected = (miss: { readonly class: string }): boolean =>
    injected.some((fault) => fault.class === miss.class);
  const never =
    tested === undefined
      ? faults.filter(({ fired }) => fired === 0).map((fault) => [name(fault), ""] as const)
      : [
          ...missesByClass(tested.missedFaults.filter((miss) => !wasInjected(miss))),
          // Report a fault that needs a role or an action which the design lacks, even if other faults of its class
          // fired.
          ...tested.missedFaults.filter((miss) => wasInjected(miss) && miss.lacks !== ""),
        ].map((miss) => [name(miss), say(`tested-miss-${miss.reason}`, { lacks: miss.lacks })] as const);
  const line = { title: say("run-title-faults"), count: total(injected, ({ fired }) => fired) };
  const count = injected.length + never.length;
  if (count === 0) return { ...line, text: say("tested-no-faults") };
  const names = withReasons(never, words);
  if (injected.length === 0) {
    const classes = say(count === 1 ? "count-class-one" : "count-class", { count });
    const id = never.length === 0 ? "run-faults-injected" : "run-faults-never";
    return { ...line, text: say(id, { classes, some: injected.length, names }) };
  }
  const id = never.length === 0 ? "tested-injected" : "tested-injected-some";
  return { ...line, text: say(id, { injected: list(injected.map(name)), names }) };
}

function buildsLines({ builds }: Tested, { say, language }: Words): TestedLine[] {
  if (builds === undefined) return [];
  const text = say("upgrades-row", { text: describeUpgrades(builds, language) });
  return [{ title: say("upgrades-title"), count: builds.upgrades + builds.rollbacks, text }];
}

function messagesLines({ messages }: Tested, { say, list }: Words): TestedLine[] {
  if (messages === undefined) return [];
  const line = (id: "held" | "not-held", rows: typeof messages): TestedLine => ({
    title: say(`tested-title-${id}`),
    count: rows.length,
    // Non-breaking spaces keep the name of each kind of message on one line.
    text: say(`tested-${id}`, {
      all: messages.length,
      names: list(rows.map(({ kind }) => kind.replaceAll(" ", "\u00a0"))),
    }),
  });
  const [held, others] = [messages.filter((row) => row.held > 0), messages.filter((row) => row.held === 0)];
  return [
    ...(held.length === 0 ? [] : [line("held", held)]),
    ...(others.length === 0 ? [] : [line("not-held", others)]),
  ];
}

/** Without this line, a sweep would look complete although a cluster refused some of its design's actions. */
function actionsLines({ actions = [] }: Tested, { say, list }: Words): TestedLine[] {
  const names = actions.flatMap(({ name, count }) => (count === 0 ? [name] : []));
  if (names.length === 0) return [];
  const text = say("tested-not-swept", { all: actions.length, names: list(names) });
  return [{ title: say("tested-title-not-swept"), count: names.length, text }];
}

/** Lists names, those with the same reason together: "a, b (one reason), c (another)". */
function withReasons(named: readonly (readonly [name: string, reason: string])[], { say, list }: Words): string {
  const groups = [...new Set(named.map(([, reason]) => reason))].map((reason) => {
    const names = list(named.flatMap(([name, own]) => (own === reason ? [name] : [])));
    return reason === "" ? names : say("tested-because", { names, reason });
  });
  return list(groups);
}
