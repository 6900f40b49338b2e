import type { ComponentChildren } from "preact";
import { counted } from "../../explain/describe-problem.ts";
import { describeUpgrades } from "../../explain/describe-upgrades.ts";
import { formatCount } from "../../messages/format.ts";
import { faultName, wordFor } from "../../messages/render.ts";
import { withoutChecklist } from "../../report/hunt/checklist-result.ts";
import type { HuntSummary } from "../../report/hunt/hunt-summary.ts";
import { listPromiseResults } from "../../report/hunt/promise-results.ts";
import { listLimitsOfHunt } from "../../report/hunt/untested.ts";
import { Fold } from "../shell/fold.tsx";
import { usePage } from "../shell/page.ts";
import { HuntChecklist } from "./hunt-checklist.tsx";
import { HuntProcedures } from "./hunt-procedures.tsx";
import { Bar } from "./result-bar.tsx";
import "./hunt-totals.css";

const SIGNS = { broken: "✘", suspect: "?", kept: "✔", untested: "–" } as const;
/** The rest of a longer list is folded away. */
const MAX_LISTED = 8;

interface Props {
  readonly hunt: HuntSummary;
}

/** Shows what all runs of a hunt have tested, and what they have not. */
export function HuntTotals({ hunt }: Props) {
  return (
    <div class="hunt-totals">
      {hunt.counts.tested !== undefined && <Promises hunt={hunt} />}
      <Scenarios hunt={hunt} />
      <Faults hunt={hunt} />
      {hunt.checklist && <HuntChecklist checklist={hunt.checklist} />}
      {hunt.procedures && <HuntProcedures procedures={hunt.procedures} />}
      <Untested hunt={hunt} />
    </div>
  );
}

function Promises({ hunt }: Props) {
  const page = usePage();
  const language = page.language.value;
  return (
    <section class="hunt-promises">
      <h2>{page.say("hunt-page-promises")}</h2>
      <ul>
        {listPromiseResults(hunt.counts).map(({ name, state, runs, level }) => (
          <li key={name} data-state={state} title={name}>
            <span aria-hidden="true">{SIGNS[state]}</span>
            <p>
              {wordFor("hunt-promise", name, language)}
              {level !== undefined && ` (${level})`}{" "}
              <small>{page.say(`hunt-state-${state}`, { runs: counted("run", runs, language) })}</small>
            </p>
          </li>
        ))}
      </ul>
    </section>
  );
}

function Scenarios({ hunt }: Props) {
  const page = usePage();
  const scenarios = withoutChecklist(hunt.scenarios, hunt.checklist);
  if (scenarios.length === 0) return null;
  const most = Math.max(1, ...scenarios.map(({ counts }) => counts.seeds));
  return (
    <section class="hunt-scenarios">
      <h2>{page.say("hunt-page-scenarios")}</h2>
      <ul class="hunt-bars">
        {scenarios.map(({ scenario, counts: { seeds, verdicts } }) => {
          const failed = verdicts.violated + verdicts.failed;
          return (
            <BarRow key={scenario} name={scenario} figure={page.say("hunt-page-share", { failed, seeds })}>
              <Bar kind="failed" share={failed / most} />
              <Bar kind="passed" share={verdicts.holds / most} />
              <Bar kind="open" share={(verdicts.unknown + verdicts.excused) / most} />
            </BarRow>
          );
        })}
      </ul>
      {scenarios.some(({ counts: { verdicts } }) => verdicts.unknown + verdicts.excused > 0) && (
        <p class="hint">{page.say("hunt-page-open-runs")}</p>
      )}
    </section>
  );
}

function Faults({ hunt: { counts } }: Props) {
  const page = usePage();
  const language = page.language.value;
  const injected = counts.faults.filter(({ fired }) => fired > 0).sort((a, b) => b.fired - a.fired);
  const most = injected[0]?.fired ?? 1;
  const builds = counts.tested?.builds;
  return (
    <section class="hunt-faults">
      <h2>{page.say("hunt-page-faults")}</h2>
      {injected.length === 0 && <p class="hint">{page.say("hunt-page-none")}</p>}
      <ShortList items={injected}>
        {(some) => (
          <ul class="hunt-bars">
            {some.map((fault) => (
              <BarRow key={fault.class} name={faultName(fault.class, language)} figure={formatCount(fault.fired)}>
                <Bar kind="fault" share={fault.fired / most} />
              </BarRow>
            ))}
          </ul>
        )}
      </ShortList>
      {builds && <p class="hint">{page.say("upgrades-summary", { text: describeUpgrades(builds, language) })}</p>}
    </section>
  );
}

function Untested({ hunt }: Props) {
  const page = usePage();
  // The head of the page has the major limits.
  const parts = listLimitsOfHunt(hunt, page.language.value).filter(({ isMajor }) => !isMajor);
  if (parts.length === 0) return null;
  return (
    <section class="hunt-untested">
      <h2>{page.say("hunt-page-untested")}</h2>
      <ul>
        {parts.map(({ title, names, remedy }) => (
          <li key={title}>
            <h3>{title}</h3>
            <ShortList items={names}>{(some) => <p>{some.join(page.say("list-comma"))}</p>}</ShortList>
            <p class="hint">{remedy}</p>
          </li>
        ))}
      </ul>
    </section>
  );
}

interface ShortListProps<Item> {
  readonly items: readonly Item[];
  readonly children: (some: readonly Item[]) => ComponentChildren;
}

function ShortList<Item>({ items, children: show }: ShortListProps<Item>) {
  const page = usePage();
  const rest = items.slice(MAX_LISTED);
  return (
    <>
      {show(items.slice(0, MAX_LISTED))}
      {rest.length > 0 && (
        <Fold name="rest" title={page.say("hunt-page-more", { count: rest.length })}>
          {() => show(rest)}
        </Fold>
      )}
    </>
  );
}

interface BarRowProps {
  readonly name: string;
  readonly figure: string;
  readonly children: ComponentChildren;
}

function BarRow({ name, figure, children }: BarRowProps) {
  return (
    <li>
      <span>{name}</span> <span class="figures">{figure}</span>
      <span class="hunt-bar">{children}</span>
    </li>
  );
}
