import type { ComponentChildren } from "preact";
import { useMemo } from "preact/hooks";
import { cellValue, type Comparison } from "../../report/comparison/compare.ts";
import { brokenText } from "../../report/comparison/comparison-text.ts";
import { formatCellWithUnit } from "../../report/comparison/format-cell.ts";
import { designOf } from "../../report/comparison/grades.ts";
import { zeroFailureUpperBound } from "../../report/comparison/unseen.ts";
import { decide, RANKED_BY, type DesignOption, type Option } from "../../report/decision/decide.ts";
import { readNeeds, type Needs } from "../../report/decision/needs.ts";
import { isMessageId } from "../../report/messages/english.ts";
import { usePage, type Page } from "../shell/page.ts";
import { SeedLink } from "../shell/seed-link.tsx";
import { NeedsForm } from "./needs-form.tsx";
import { Unmet } from "./unmet.tsx";
import "./decision.css";

/** Answers which design to choose for the reader's needs. Every statement links to a seed that shows it. */
export function Decision({ comparisons }: { readonly comparisons: readonly Comparison[] }) {
  const page = usePage();
  const { settings } = page;
  const needs = readNeeds(settings);
  const { choice, early, designs } = useMemo(() => decide(comparisons, needs), [comparisons, JSON.stringify(needs)]);
  const scenario = comparisons[0]?.scenario ?? "";
  const [closest] = designs;
  return (
    <section class="decision">
      <div class="decision-top">
        <div class="decision-answer" aria-live="polite">
          {choice === undefined ? (
            <>
              <h1>{page.say("decide-none")}</h1>
              {closest?.option !== undefined && (
                <p class="decision-lead">
                  {page.say("decide-closest", { design: designName(page, closest.design) })}{" "}
                  <Unmet scenario={scenario} option={closest.option} />
                </p>
              )}
            </>
          ) : (
            <Choice scenario={scenario} choice={choice} early={early} needs={needs}>
              <Proposal designs={designs} />
            </Choice>
          )}
        </div>
        <NeedsForm needs={needs} />
      </div>
      <h2>{page.say("decide-others")}</h2>
      <div class="table-frame" tabIndex={0} role="region" aria-label={page.say("decide-others")}>
        <table class="decision-designs">
          <thead>
            <tr>
              <th scope="col">{page.say("decide-design")}</th>
              <th scope="col">{page.say(`column-${RANKED_BY[needs.fast]}`)}</th>
              <th scope="col">{page.say("decide-accept")}</th>
              <th scope="col">{page.say("decide-as-written")}</th>
            </tr>
          </thead>
          <tbody>
            {designs.map((design) => (
              <DesignRow key={design.design} scenario={scenario} design={design} choice={choice} needs={needs} />
            ))}
          </tbody>
        </table>
      </div>
    </section>
  );
}

function Choice({
  scenario,
  choice,
  early,
  needs,
  children,
}: {
  readonly scenario: string;
  readonly choice: Option;
  readonly early: boolean;
  readonly needs: Needs;
  readonly children: ComponentChildren;
}) {
  const page = usePage();
  const { mode, staleReads, reads, lostWrites, attended, steps } = choice.facts;
  const { topology, entry, exposure, acknowledged } = mode;
  const runs = entry.counts.seeds;
  const column = RANKED_BY[needs.fast];
  const seeds = mode.cells.find((cell) => cell.column.id === column)?.seeds ?? [];
  const slowest = [...seeds].sort((one, other) => other.value - one.value)[0];
  const link = (seed: number) => <SeedLink of={{ scenario, topology, seed }} />;
  return (
    <>
      <h1>{page.say(early ? "decide-early" : "decide-choose", { design: designName(page, topology) })}</h1>
      <p class="decision-lead">
        {page.say("decide-kept", { topology, runs, kinds: exposure.faced.length, share: zeroFailureUpperBound(runs) })}
      </p>
      <ul class="decision-proofs">
        {choice.speed !== undefined && (
          <li>
            {page.say(`decide-fast-${needs.fast}`, { figure: figureText(choice.speed, needs) })}
            {slowest !== undefined && (
              <>
                {page.say("decide-slowest", { figure: figureText(slowest.value, needs) })} {link(slowest.seed)}
              </>
            )}
          </li>
        )}
        {staleReads !== undefined && reads !== undefined && (
          <li>
            {page.say(staleReads.value === 0 ? "decide-no-stale" : "decide-stale", {
              stale: staleReads.value,
              reads: reads.value,
            })}{" "}
            {link(staleReads.value === 0 ? reads.seed : staleReads.seed)}
          </li>
        )}
        {lostWrites !== undefined && (
          <li>
            {page.say(lostWrites.value === 0 ? "decide-no-lost" : "decide-lost", {
              lost: lostWrites.value,
              writes: acknowledged,
            })}{" "}
            {link(lostWrites.seed)}
          </li>
        )}
        <li>
          {page.say(attended ? "decide-attended" : "decide-unattended", { steps: steps?.value ?? 0 })}{" "}
          {attended && steps !== undefined && link(steps.seed)}
        </li>
        {children}
      </ul>
    </>
  );
}

/** Says why not to choose the design that the document proposes first, if the runs show a reason. */
function Proposal({ designs }: { readonly designs: readonly DesignOption[] }) {
  const page = usePage();
  const broken = designs.find(({ design }) => design === "shared-disk")?.asWritten;
  if (broken === undefined) return null;
  const of = { scenario: broken.scenario, topology: broken.mode.topology, seed: broken.seed };
  return (
    <li>
      {page.say("decide-proposal", { problem: brokenText(broken, page.language.value) })} <SeedLink of={of} />
    </li>
  );
}

function DesignRow({
  scenario,
  design: { design, option, broken, asWritten },
  choice,
  needs,
}: {
  readonly scenario: string;
  readonly design: DesignOption;
  readonly choice: Option | undefined;
  readonly needs: Needs;
}) {
  const page = usePage();
  const chosen = option !== undefined && option === choice;
  return (
    <tr class={chosen ? "chosen" : ""}>
      <th scope="row">
        <span class={isMessageId(`design-${design}`) ? "design-name" : "design-name path"}>
          {designName(page, design)}
        </span>
        {option !== undefined && <span class="mode">{option.facts.mode.topology}</span>}
      </th>
      <td class="figures">{option?.speed === undefined ? "–" : figureText(option.speed, needs)}</td>
      <td>
        {option === undefined ? (
          broken ? (
            <span class="bad">✘ {page.say("decide-all-broken")}</span>
          ) : (
            <span class="warn">? {page.say("decide-undecided")}</span>
          )
        ) : chosen ? (
          <span class="ok">✔ {page.say("decide-chosen")}</span>
        ) : option.unmet.length === 0 ? (
          <AlsoFits option={option} choice={choice} />
        ) : (
          <Unmet scenario={scenario} option={option} />
        )}
      </td>
      <td>
        <span class="card-label">{page.say("decide-as-written")}</span>
        {asWritten === undefined ? (
          <span class="faint">–</span>
        ) : (
          <SeedLink
            of={{ scenario: asWritten.scenario, topology: asWritten.mode.topology, seed: asWritten.seed }}
            class="bad"
          >
            ✘ {brokenText(asWritten, page.language.value)} #{asWritten.seed}
          </SeedLink>
        )}
      </td>
    </tr>
  );
}

/** Says that a design would do as well, and how much more there is to build. */
function AlsoFits({ option, choice }: { readonly option: Option; readonly choice: Option | undefined }) {
  const page = usePage();
  const [parts, fewer] = [option, choice].map((each) => each && cellValue(each.facts.mode, "parts"));
  const more = parts !== undefined && fewer !== undefined && parts > fewer;
  return <span class="ok">✔ {more ? page.say("decide-fits-parts", { parts, fewer }) : page.say("decide-fits")}</span>;
}

/** Names a design in the reader's language, or by its id if it is not one of ours. */
function designName(page: Page, topology: string): string {
  const id = `design-${designOf(topology)}`;
  return isMessageId(id) ? page.say(id) : topology;
}

function figureText(value: number, { fast }: Needs): string {
  return formatCellWithUnit(value, RANKED_BY[fast]);
}
