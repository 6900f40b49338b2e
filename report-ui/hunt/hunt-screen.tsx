import { useMemo } from "preact/hooks";
import { isCommand, withoutDownload } from "../../explain/replay-command.ts";
import { compareFindingNeeds } from "../../report/describe-known.ts";
import { summarizeHunt, type HuntReport } from "../../report/hunt/hunt-summary.ts";
import type { ShownRun } from "../../report/hunt/shown-run.ts";
import type { HuntAdvice, HuntFinding } from "../../report/hunt/hunt-schema.ts";
import { compareSeverity } from "../../runs/judge/finding-table.ts";
import { usePage, type Page } from "../shell/page.ts";
import { Command } from "../verdicts/result-parts.tsx";
import { FindingCard } from "./finding-card.tsx";
import { HuntHead } from "./hunt-head.tsx";
import { HuntTotals } from "./hunt-totals.tsx";
import { RunPanel } from "./run-panel.tsx";
import "./hunt.css";

/** Shows the findings of a hunt beside the run of one of them, and then what the hunt has tested. */
export function HuntScreen({ report }: { readonly report: HuntReport }) {
  const page = usePage();
  const hunt = useMemo(() => summarizeHunt(report), [report]);
  const found = useMemo(
    () =>
      hunt.findings
        .map((finding, place) => ({ finding, entry: String(place), run: findRun(page, finding, place) }))
        .sort((a, b) => compareFindingNeeds(a.finding, b.finding) || compareSeverity(a.finding, b.finding)),
    [hunt],
  );
  const chosen = found.find(({ entry }) => entry === page.settings["entry"]) ?? found[0];
  const [example] = page.shownRuns;
  return (
    <article class="hunt">
      <HuntHead report={report} hunt={hunt} />
      {chosen === undefined ? (
        example && <RunPanel design={hunt.design} run={example} origin={example.plan} />
      ) : (
        <div class="hunt-findings" data-count={found.length}>
          <ul>
            {found.map((each) => (
              <FindingCard
                key={each.entry}
                finding={each.finding}
                run={each.run}
                isChosen={each === chosen}
                onChoose={() => page.set({ entry: each.entry, view: undefined })}
              />
            ))}
            {found.length > 1 && <li class="hint">{page.say("hunt-page-counts-overlap")}</li>}
          </ul>
          <RunPanel
            key={chosen.entry}
            design={hunt.design}
            run={chosen.run}
            origin={chosen.finding}
            finding={chosen.finding}
          />
        </div>
      )}
      <HuntTotals hunt={hunt} />
      <NextSteps advice={hunt.advice} />
    </article>
  );
}

/** A page that was made from a saved report has only the recordings of the cases. */
function findRun(page: Page, finding: HuntFinding, place: number): ShownRun | undefined {
  const shown = page.shownRuns.find((run) => run.finding === place);
  return shown ?? page.savedRuns.find((run) => run.case?.file === finding.case)?.case;
}

function NextSteps({ advice }: { readonly advice: readonly HuntAdvice[] }) {
  const page = usePage();
  if (advice.length === 0) return null;
  return (
    <section class="hunt-next">
      <h2>{page.say("hunt-page-next")}</h2>
      {advice.map(({ message, lines }) => (
        <div key={message.id}>
          <p>{page.words(message)}</p>
          <div>
            {lines.map((line) =>
              isCommand(line) ? (
                <Command key={line} line={withoutDownload(line)} />
              ) : (
                <p key={line} class="mono">
                  {line}
                </p>
              ),
            )}
          </div>
        </div>
      ))}
    </section>
  );
}
