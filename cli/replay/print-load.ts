import { SECOND } from "../../host/time.ts";
import { formatCount } from "../../messages/format.ts";
import { formatFigure } from "../../messages/format-figure.ts";
import { Distribution } from "../../runs/metrics/distribution.ts";
import type { RunMetrics } from "../../runs/metrics/measure-run.ts";
import type { Terminal } from "../../terminal/terminal.ts";

/**
 * Prints how a design coped with a measuring load. Prints nothing for a run without one.
 *
 * @param injected whether the run had faults: then it also prints when writes worked again, and what was lost
 */
export function printLoad(out: Terminal, metrics: RunMetrics, injected = false): void {
  const of = (name: string): Distribution | undefined => {
    const found = metrics.find((metric) => metric.name === name);
    return found === undefined ? undefined : Distribution.of(found.values);
  };
  const requests = of("load-requests")?.sum ?? 0;
  if (requests === 0) return;
  const answered = of("load-answered")?.sum ?? 0;
  const seconds = (of("load-time")?.sum ?? 0) / SECOND;
  const rate = formatFigure(answered / seconds, "per-second");
  out.write(
    `  ${out.say("replay-load-answered", { answered: formatCount(answered), requests: formatCount(requests), rate })}\n`,
  );
  for (const name of ["load-read-latency", "load-write-latency"] as const) {
    const latency = of(name);
    const [median, slow] = [latency?.quantile(0.5), latency?.quantile(0.99)];
    if (median === undefined || slow === undefined) continue;
    const metric = out.say(`metric-${name}`);
    out.write(
      `  ${out.say("replay-load-latency", { metric, median: formatFigure(median, "ns"), slow: formatFigure(slow, "ns") })}\n`,
    );
  }
  if (!injected) return;
  const back = of("write-return-time")?.quantile(1);
  const title = out.say("metric-write-return-time");
  out.write(
    `  ${back === undefined ? out.say("replay-no-return") : `${title}${out.colon}${formatFigure(back, "ns")}`}\n`,
  );
  const [lost, old] = [of("lost-writes")?.sum ?? 0, of("lost-old-values")?.sum ?? 0];
  if (lost === 0) return;
  const older = old === 0 ? "" : out.say("replay-load-lost-old", { old: formatCount(old) });
  out.write(`  ${out.say("metric-lost-writes")}${out.colon}${formatCount(lost)}${older}\n`);
}
