import type { Message } from "../../../host/text/message.ts";
import type { Finding } from "../../../runs/scenario.ts";
import { titleMessage } from "../../describe-problem.ts";
import { phrase } from "./phrase.ts";
import { word } from "./word.ts";
import { SECOND } from "../../../host/time.ts";
import { formatFigure } from "../../../messages/format-figure.ts";
import { metricOf, ratios } from "../../../runs/metrics/catalogue.ts";
import type { RunMetrics } from "../../../runs/metrics/measure-run.ts";
import { RETURN_OF_WRITES, valuesOf } from "../topic.ts";

export const ILLUSTRATION_TITLE: Message = { id: "story-title-illustration", params: {} };

/** Returns the title of a finding's story. It names the broken invariant, or the call whose result the workload's model forbids, if any. */
export function titleOf(finding: Finding): Message {
  const [title, { invariant, call, value }] = [titleMessage(finding), finding.message.params];
  const isOfModel = finding.kind === "workload-violated" && finding.rule === undefined;
  if (isOfModel && call !== undefined && value !== undefined) return word(phrase("title-of-result", { call, value }));
  const isOfInvariant = finding.kind === "invariant-broken" && invariant !== undefined;
  return isOfInvariant ? word(phrase("title-of-invariant", { invariant, title })) : title;
}

export function titleOfMeasure(metrics: RunMetrics, name: string): Message {
  const [metric, ratio] = [metricOf(name), ratios.get(name)];
  const family = metric?.name ?? name;
  const what = { id: `metric-${family}`, params: { label: name.slice(family.length) } };
  const values = valuesOf(metrics, ratio?.to ?? name);
  if (values === undefined || (ratio !== undefined && values.sum === 0))
    return word(phrase(name === RETURN_OF_WRITES ? "title-writes-stay-down" : "title-unmeasured", { what }));
  if (ratio !== undefined) {
    const share = (valuesOf(metrics, ratio.of)?.sum ?? 0) / values.sum;
    const value = formatFigure(ratio.unit === "per-second" ? share * SECOND : share, ratio.unit);
    return word(phrase("title-measure", { value, what }));
  }
  const format = (value: number): string => formatFigure(value, metric?.unit ?? "count");
  return values.count === 1
    ? word(phrase("title-measure", { value: format(values.sum), what }))
    : word(phrase("title-measure-range", { mean: format(values.mean), most: format(values.max), what }));
}
