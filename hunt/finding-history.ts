/** Carries findings from hunt to hunt. One passing run of a plan proves little, because any edit changes its timing. */
import { isDeepStrictEqual } from "node:util";
import { nameFinding } from "../report/describe-known.ts";
import { countCleanRuns } from "../report/report-difference.ts";
import { gravestFinding } from "../runs/judge/finding-table.ts";
import { isSameFinding } from "../runs/judge/naming/finding-identity.ts";
import type { Plan } from "../runs/plans/plan.ts";
import type { EarlierFinding } from "./hunt-state.ts";
import { findingsOf, type KnownFindings } from "./known-findings.ts";
import type { TriedPlan } from "./search.ts";

interface Sighting extends Required<Omit<EarlierFinding, "runsNeeded">> {
  runs: number;
}

export class FindingHistory {
  private earlier: readonly EarlierFinding[];
  private readonly known: KnownFindings;
  private readonly sightings: Sighting[] = [];
  private readonly retried = new Set<Plan>();
  private runs = 0;
  /** The runs that could have shown a loss, and had no new finding. */
  private cleanRuns = 0;

  constructor(earlier: readonly EarlierFinding[], known: KnownFindings) {
    this.earlier = earlier;
    this.known = known;
  }

  /** The earlier findings that have not been seen again, are not known, and are not resolved yet. */
  get unresolved(): EarlierFinding[] {
    return this.listUnseen().filter(
      ({ finding, runsNeeded }) =>
        runsNeeded > 0 &&
        !(finding && this.known.hasOnlyNamed({ verdict: "violated", findings: [], identities: [finding] })),
    );
  }

  /** Counts the earlier findings whose plans this hunt has run again without seeing them. */
  countGone(): number {
    return this.listUnseen().filter(({ plan }) => plan !== undefined && this.retried.has(plan)).length;
  }

  /** Lists what the next hunt must try. */
  list(): EarlierFinding[] {
    const seen = this.sightings.map((sighting) => {
      const { finding, plan, runs } = sighting;
      // A repeated plan fails at once, which says nothing about how rare its finding is.
      const before = this.earlier.filter((each) => isSeenAgain(each, sighting)).map(({ runsNeeded }) => runsNeeded);
      return { finding, plan, runsNeeded: Math.max(countCleanRuns(runs / this.runs), ...before) };
    });
    return [...seen, ...this.listUnseen()];
  }

  count({ plan, run }: TriedPlan): void {
    this.runs++;
    for (const { plan: own } of this.earlier) if (own !== undefined && isSamePlan(own, plan)) this.retried.add(own);
    // A plan that no longer fits the design would end every later hunt.
    if (run.verdict === "failed")
      this.earlier = this.earlier.map(({ plan: own, ...rest }) => ({
        ...rest,
        ...(own && !isSamePlan(own, plan) && { plan: own }),
      }));
    if ((run.verdict === "holds" && run.data?.state !== "untested") || this.known.hasOnlyNamed(run)) this.cleanRuns++;
    const found = this.known.findNew(run) ?? gravestFinding(findingsOf(run));
    if (found === undefined) return;
    const finding = nameFinding(found);
    const sighting = this.sightings.find((each) => isSameFinding(finding, each.finding));
    if (sighting === undefined) this.sightings.push({ finding, plan, runs: 1 });
    else sighting.runs++;
  }

  private listUnseen(): EarlierFinding[] {
    return this.earlier
      .filter((each) => !this.sightings.some((sighting) => isSeenAgain(each, sighting)))
      .map((each) => ({ ...each, runsNeeded: Math.max(0, each.runsNeeded - this.cleanRuns) }));
  }
}

/** Lists the plans with which a hunt begins. */
export function listFailingPlans(findings: readonly EarlierFinding[]): Plan[] {
  const plans = findings.flatMap(({ plan }) => plan ?? []);
  return plans.filter((plan, place) => plans.findIndex((other) => isSamePlan(plan, other)) === place);
}

function isSeenAgain({ finding, plan }: EarlierFinding, sighting: Sighting): boolean {
  if (finding !== undefined) return isSameFinding(sighting.finding, { ...finding, isSaved: true });
  return plan !== undefined && isSamePlan(plan, sighting.plan);
}

/** The path of a design may be written in several ways. */
function isSamePlan(one: Plan, other: Plan): boolean {
  return isDeepStrictEqual({ ...one, topology: "" }, { ...other, topology: "" });
}
