import { useMemo } from "preact/hooks";
import { consistencyOf } from "../../report/comparison/compare.ts";
import { designOf, familyOf } from "../../report/designs/family.ts";
import { DATA_MARKS, dataLabel, dataRows, stateOf } from "../../report/describe-data.ts";
import { testedText } from "../../report/describe-tested.ts";
import { scenarioSummary } from "../../report/messages/catalogue.ts";
import { isMessageId, type MessageId } from "../../report/messages/english.ts";
import { grouped, scenarioGroupOf, type ScenarioGroup } from "../../report/scenario-groups.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import {
  buildMatrix,
  filterMatrix,
  MATRIX_FILTERS,
  type MatrixCell,
  type MatrixFilter,
  type MatrixRow,
  type VerdictMatrix,
} from "../../report/verdict-matrix.ts";
import { scenarios } from "../../scenarios/catalogue.ts";
import { keptCases } from "../../scenarios/kept-cases.ts";
import type { OpenedRun } from "../run/run-session.ts";
import { DataSign } from "../shell/data-words.tsx";
import { keptRun, knownRunOf } from "../shell/known-runs.ts";
import { usePage, type Page } from "../shell/page.ts";
import { DesignWords, ModeName } from "../shell/topology-name.tsx";
import { ScenarioList } from "./scenario-list.tsx";
import "./verdicts.css";

/** With more scenarios than this, each has a row and not a column. */
const MAX_COLUMNS = 6;

/** Shows what happened to the data of each mode in each scenario. Each cell leads to the run of a seed. */
export function VerdictsScreen({ report }: { readonly report: SuiteReport }) {
  const page = usePage();
  const { show, text = "" } = page.settings;
  const filter: MatrixFilter = MATRIX_FILTERS.find((each) => each === show) ?? "all";
  const whole = useMemo(() => buildMatrix(report), [report]);
  const matrix = filterMatrix(whole, filter, text);
  const met = report.entries.filter(({ agreement }) => agreement === "met").length;
  const runs = report.entries.reduce((sum, { counts }) => sum + counts.seeds, 0);
  return (
    <article class="verdicts">
      <header>
        <h1>{page.say("matrix-title")}</h1>
        <p class="lead">{page.say("matrix-lead", { met, all: report.entries.length, runs })}</p>
      </header>
      <ShortFailures report={report} />
      <div class="matrix-tools">
        <fieldset class="choice">
          <legend class="hidden-text">{page.say("matrix-show")}</legend>
          {MATRIX_FILTERS.map((each) => (
            <label key={each} class={filter === each ? "chosen" : ""}>
              <input
                type="radio"
                name="matrix-filter"
                checked={filter === each}
                onChange={() => page.set({ show: each === "all" ? undefined : each })}
              />
              {page.say(`matrix-filter-${each}`)}
            </label>
          ))}
        </fieldset>
        <input
          type="search"
          aria-label={page.say("matrix-search")}
          placeholder={page.say("matrix-search")}
          value={text}
          onInput={({ currentTarget: { value } }) => page.set({ text: value === "" ? undefined : value })}
        />
      </div>
      {matrix.rows.length === 0 ? (
        <p class="faint">{page.say("matrix-nothing")}</p>
      ) : (
        <p class="matrix-key hint">{page.say("matrix-key")}</p>
      )}
      {grouped(matrix.rows, (row) => (row.isCase ? "cases" : scenarioGroupOf(row.scenario))).map(
        ({ group, members }) => (
          <Group
            key={group}
            group={group}
            matrix={{
              rows: members,
              topologies: matrix.topologies.filter((id) => members.some(({ cells }) => cells.has(id))),
            }}
          />
        ),
      )}
      <ScenarioList text={text} />
    </article>
  );
}

/** Shows the results of a group of scenarios, with only the modes that they ran on. */
function Group({ group, matrix }: { readonly group: ScenarioGroup; readonly matrix: VerdictMatrix }) {
  const page = usePage();
  const title = page.say(`scenario-group-${group}`);
  const begins = new Set(groupsOf(matrix.topologies).map(([first]) => first));
  return (
    <section class="matrix-group">
      <h2 class="design-label" data-design={group}>
        {title}
      </h2>
      <div class="table-frame" tabIndex={0} role="region" aria-label={title}>
        {matrix.rows.length <= MAX_COLUMNS && matrix.rows.length < matrix.topologies.length ? (
          <Turned matrix={matrix} begins={begins} />
        ) : (
          <table class="matrix">
            <Heads topologies={matrix.topologies} />
            <tbody>
              {matrix.rows.map((row) => (
                <tr key={row.name}>
                  <th scope="row">
                    <Title row={row} />
                  </th>
                  {matrix.topologies.map((topology) => (
                    <td key={topology} class={begins.has(topology) ? "begins" : ""}>
                      <Cell row={row} topology={topology} cell={row.cells.get(topology)} />
                    </td>
                  ))}
                </tr>
              ))}
            </tbody>
          </table>
        )}
      </div>
    </section>
  );
}

/** Shows few scenarios and many modes, with a row for each mode, so that the table fits the width of the page. */
function Turned({
  matrix: { rows, topologies },
  begins,
}: {
  readonly matrix: VerdictMatrix;
  readonly begins: ReadonlySet<string | undefined>;
}) {
  const page = usePage();
  return (
    <table class="matrix turned">
      <thead>
        <tr>
          <th scope="col">{page.say("matrix-mode")}</th>
          {rows.map((row) => (
            <th key={row.name} scope="col">
              <Title row={row} />
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {topologies.map((topology) => (
          <tr key={topology} class={begins.has(topology) ? "begins" : ""}>
            <th scope="row">
              <DesignWords topology={topology} />
            </th>
            {rows.map((row) => (
              <td key={row.name}>
                <Cell row={row} topology={topology} cell={row.cells.get(topology)} />
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/** Names a case without its folder. A scenario is also described. */
function Title({ row: { name, isCase } }: { readonly row: MatrixRow }) {
  const page = usePage();
  if (isCase) return <>{name.slice(name.lastIndexOf("/") + 1)}</>;
  const summary = scenarios.get(name)?.summary;
  return (
    <>
      {name}
      {summary !== undefined && (
        <span class="matrix-summary">{scenarioSummary(name, summary, page.language.value)}</span>
      )}
    </>
  );
}

/** Groups adjacent topologies of the same design. */
function groupsOf(topologies: readonly string[]): (readonly string[])[] {
  const groups: string[][] = [];
  for (const topology of topologies) {
    const last = groups.at(-1);
    if (last !== undefined && designOf(last[0] ?? "") === designOf(topology)) last.push(topology);
    else groups.push([topology]);
  }
  return groups;
}

/** The head of the table. Each design is named once above its modes, which keeps the columns narrow. */
function Heads({ topologies }: { readonly topologies: readonly string[] }) {
  const page = usePage();
  const groups = groupsOf(topologies);
  return (
    <thead>
      <tr>
        <th scope="col" rowSpan={2}>
          {page.say("matrix-scenario")}
        </th>
        {groups.map((group) => (
          <th key={group[0]} scope="colgroup" colSpan={group.length} class="begins">
            <DesignWords topology={designOf(group[0] ?? "")} />
          </th>
        ))}
      </tr>
      <tr>
        {groups.flatMap((group) =>
          group.map((topology, place) => (
            <th key={topology} scope="col" class={place === 0 ? "begins" : ""}>
              <ModeName topology={topology} />
            </th>
          )),
        )}
      </tr>
    </thead>
  );
}

function Cell({
  row,
  topology,
  cell,
}: {
  readonly row: MatrixRow;
  readonly topology: string;
  readonly cell: MatrixCell | undefined;
}) {
  const page = usePage();
  if (cell === undefined) return <span class="hidden-text">{page.say("matrix-no-cell")}</span>;
  const { verdict, entry } = cell;
  const { data } = entry;
  const { broken } = consistencyOf(entry);
  // An older report records no outcome, but a violation in it is a broken promise all the same.
  const state = verdict === "violated" ? "broken" : stateOf(data);
  // A cell opens a run with the harm that it names, unless it has an unexpected run, which matters more.
  const isHarm = data?.harm !== undefined && entry.agreement !== "missed" && verdict !== "failed";
  const { runs, smallestSeed: seed } =
    data !== undefined && (isHarm || !cell.shows) ? data : { runs: cell.count, smallestSeed: cell.seed };
  const opened = runOf(page, row, topology, seed);
  const language = page.language.value;
  const { seeds } = entry.counts;
  const outcomes = dataRows(data, seeds, language).map(
    (each) => `${DATA_MARKS[each.state]} ${each.text} (${page.say("matrix-count", { count: each.runs, seeds })})`,
  );
  return (
    <button
      type="button"
      class="matrix-cell"
      data-state={state}
      title={[...outcomes, ...testedText(entry.counts, language)].join("\n")}
      disabled={opened === undefined || verdict === "not-run"}
      onClick={() => {
        if (opened !== undefined) page.show({ ...opened, finding: isHarm ? data.harm : broken?.kind });
      }}
    >
      <b class="matrix-data">
        <DataSign state={state} /> {page.say(labelOf(cell))}
      </b>
      <span class="matrix-count figures">
        {page.say("matrix-count", { count: runs, seeds })}
        {(isHarm || cell.shows) && ` · #${seed}`}
      </span>
      {verdict !== "not-run" && (
        <span class="matrix-finding">
          {broken === undefined ? page.say(`matrix-promises-${verdict}`) : page.words(broken.title)}
        </span>
      )}
      {entry.agreement !== "met" && (
        <span class="matrix-missed">
          <span aria-hidden="true">△ </span>
          {page.say(`matrix-${entry.agreement}`)}
        </span>
      )}
    </button>
  );
}

function labelOf({ verdict, entry: { data } }: MatrixCell): MessageId {
  if (verdict === "not-run") return "matrix-not-run";
  return data === undefined && verdict === "violated" ? "data-broken" : dataLabel(data);
}

/** Returns the run that a cell leads to, or undefined for a case that the page does not contain. */
function runOf(
  { report, build, savedRuns }: Page,
  { name, scenario, isCase }: MatrixRow,
  topology: string,
  seed: number,
): OpenedRun | undefined {
  if (!isCase) {
    const subject = { scenario, topology, seed };
    return { subject, known: knownRunOf(report, subject) };
  }
  const saved = savedRuns.find((run) => run.case?.file === name && run.topology === topology)?.case;
  if (saved !== undefined) return { file: name, subject: { plan: saved.plan } };
  const kept = keptCases().get(name);
  if (kept === undefined) return undefined;
  return keptRun(name, kept, build);
}

/** Offers saved cases of the modes that fail in a report, each with another finding. Unlike a seed, a case has little besides the cause. */
function ShortFailures({ report }: { readonly report: SuiteReport }) {
  const page = usePage();
  const cases = useMemo(() => {
    const failing = report.entries.filter(({ counts }) => counts.findings.length > 0).map(({ topology }) => topology);
    const all = [...keptCases()];
    const ofModes = [...new Set(failing)].map((id) => all.filter(([, { plan }]) => plan.topology === id));
    const byFinding = new Map<string, (typeof all)[number]>();
    // Modes with few cases choose first.
    for (const own of ofModes.sort((one, other) => one.length - other.length)) {
      const fresh = own.find(([, { shows }]) => !byFinding.has(shows.finding));
      if (fresh !== undefined) byFinding.set(fresh[1].shows.finding, fresh);
    }
    return all.filter((each) => byFinding.get(each[1].shows.finding) === each);
  }, [report]);
  if (cases.length === 0) return null;
  return (
    <section class="short-failures">
      <h2>{page.say("matrix-short")}</h2>
      <ul>
        {cases.map(([path, kept]) => {
          const title = `story-title-${kept.shows.finding}`;
          return (
            <li key={path} data-design={familyOf(kept.plan.topology)}>
              <button type="button" onClick={() => page.show(keptRun(path, kept, page.build))}>
                <b>
                  <span aria-hidden="true">▶ </span>
                  {page.say(isMessageId(title) ? title : `title-${kept.shows.finding}`)}
                </b>
                <DesignWords topology={kept.plan.topology} />
              </button>
            </li>
          );
        })}
      </ul>
    </section>
  );
}
