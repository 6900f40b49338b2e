/** The choice as data, for `compare --system FILE --json`. Durations are in nanoseconds. */

import type { Choice } from "../../evaluation/choice/choose.ts";
import type { Candidate, NeedJudgement } from "../../evaluation/choice/judgements.ts";
import type { Remedy } from "../../evaluation/choice/remedies.ts";
import type { SiteAdvice } from "../../evaluation/choice/sites/advise.ts";
import { valueText } from "../../evaluation/choice/system-fields.ts";
import { nameDeployed } from "../../evaluation/variants/deployed.ts";

export function choiceJson(choice: Choice, remedies: readonly Remedy[], sites: SiteAdvice | undefined): string {
  const { fitting, others, unmeasured } = choice;
  const content = {
    format: "faultline-choice",
    schema: 1,
    design: fitting[0]?.topology.id ?? null,
    fitting: fitting.map(describeCandidate),
    others: others.map(describeCandidate),
    unmeasured: unmeasured.map(({ id }) => id),
    remedies: remedies.map(({ kind, changes, design, isUntested = false }) => ({
      kind,
      design: design.id,
      changes: Object.fromEntries(changes.map(({ field, value }) => [field.path, valueText(field, value)])),
      isUntested,
    })),
    sites: sites && {
      ...sites.bySite,
      bestLeader: sites.leaders[0]?.site,
      remedy: sites.siteRemedy && { design: sites.siteRemedy.design.id, changes: sites.siteRemedy.changes },
    },
  };
  return stringifyChoice(content);
}

/** JSON would write the loss of all data as null, which reads like no loss. */
export function stringifyChoice(content: object): string {
  return JSON.stringify(content, (_, value: unknown) => (value === Infinity ? "all" : value));
}

function describeCandidate({ topology, system, readsFrom, judgements, verdict, yearlyLoss }: Candidate): object {
  return {
    design: topology.id,
    variant: nameDeployed(topology, system),
    copies: system.machines.copies,
    readsFrom,
    needs: judgements.map(describeJudgement),
    verdict: verdict ?? null,
    lossAYear: yearlyLoss,
  };
}

export function describeJudgement(judgement: NeedJudgement): object {
  const { need, is, failure, finding } = judgement;
  if (finding !== undefined) return { need, is, finding: finding.kind };
  if (need === "lossAYear") return { need, is, value: judgement.chance, limit: judgement.limit, source: "formula" };
  if (!("figure" in judgement)) return { need, is };
  const { figure, limit, sites } = judgement;
  const { value, unit, source } = figure;
  const estimated = source === "simulation" ? undefined : source;
  return { need, is, value, unit, ...(limit < Infinity && { limit }), failure, sites, source, estimated };
}
