import { effortStepOf } from "../../evaluation/choice/guarantees.ts";
import { findDefaultPick, pickText, type ConditionalPick } from "../../report/choice/picks.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { BrokenWarning } from "../decision/broken-warning.tsx";
import { settingsOf } from "../decision/question.ts";
import { capitalise } from "../shell/data-words.tsx";
import { usePage } from "../shell/page.ts";
import { formatRoute } from "../shell/route.ts";
import { ClusterDrawing } from "./cluster-drawing.tsx";
import "./picks.css";

/** Shows a card for each pick, and warns of those that broke a promise in the report. */
export function Picks({
  picks,
  report,
}: {
  readonly picks: readonly ConditionalPick[];
  readonly report: SuiteReport | undefined;
}) {
  const defaultPick = findDefaultPick(picks, report);
  return (
    <>
      <ul class="picks">
        {picks.map((pick) => (
          <li key={pick.id}>
            <PickCard pick={pick} isDefault={pick === defaultPick} />
          </li>
        ))}
      </ul>
      {picks.map(({ id, chosen }) => (
        <BrokenWarning key={id} report={report} design={chosen.topology.id} />
      ))}
    </>
  );
}

/** Leads to the needs for which the design is chosen. */
function PickCard({ pick, isDefault }: { readonly pick: ConditionalPick; readonly isDefault: boolean }) {
  const page = usePage();
  const { condition, design, mode, machines, loss, measuredLoss, outage, replicaOutage, throughputRatio } = pickText(
    pick,
    page.language.value,
  );
  const { topology } = pick.chosen;
  const { system } = pick.measurements;
  const step = effortStepOf(topology, system);
  // For one machine, the mode says what to build, and the design only where its copy goes.
  const isModeFirst = step === "single" && mode !== undefined;
  const detail = isModeFirst ? design : mode;
  return (
    <a
      class="pick"
      href={formatRoute({ at: "needs", settings: settingsOf(pick) })}
      data-picked={topology.id}
      data-default={isDefault}
    >
      <p class="pick-condition">{condition}</p>
      {isDefault && <p class="pick-default">{capitalise(page.say("pick-default"))}</p>}
      <h3>{capitalise(isModeFirst ? mode : design)}</h3>
      <p>{capitalise(detail === undefined ? machines : `${detail} · ${machines}`)}</p>
      {throughputRatio === undefined ? (
        <p class="pick-gain">
          {capitalise(loss)} {measuredLoss !== undefined && <span class="pick-measured">{measuredLoss}</span>} ·{" "}
          {outage}
        </p>
      ) : (
        <p class="pick-gain">{page.say("pick-throughput", { ratio: throughputRatio, machines })}</p>
      )}
      <p class="pick-price">{page.say(`overview-price-${step}`)}</p>
      {replicaOutage !== undefined && <p class="pick-price">{capitalise(replicaOutage)}</p>}
      <ClusterDrawing topology={topology} system={system} />
    </a>
  );
}
