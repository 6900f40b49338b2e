import { useEffect, useRef } from "preact/hooks";
import { DEFINITIONS, type FigureId } from "../../evaluation/figures/definitions.ts";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { isOwnDesign } from "../../topologies/definition/family.ts";
import { playablePlan, runsBehind } from "../../report/designs/figure-runs.ts";
import { systemText } from "../../report/designs/notes.ts";
import { fullName } from "../../messages/design-names.ts";
import { roundValue } from "../../messages/format-figure.ts";
import { isMessageId } from "../../messages/english.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import type { SystemName } from "../decision/question.ts";
import { CopyButton } from "../shell/copy-button.tsx";
import { planAddress } from "../shell/links.ts";
import { usePage } from "../shell/page.ts";

/**
 * Lists the runs that a figure comes from, with a command that repeats them. Runs that a browser can replay are links.
 */
export function FigureRuns({
  id,
  topology,
  system,
  measurements,
  systemFile,
}: {
  readonly id: FigureId;
  readonly topology: Topology;
  readonly system: SystemName;
  readonly measurements: Measurements;
  /** The content of the file that describes the system, if the reader does not have that file. */
  readonly systemFile?: string | undefined;
}) {
  const page = usePage();
  const panel = useRef<HTMLDivElement>(null);
  const opener = useRef<HTMLElement | null>(null);
  useEffect(() => {
    opener.current = document.activeElement as HTMLElement | null;
    const frame = panel.current?.closest(".chart, .figure-table");
    // A reader who comes from elsewhere needs the chart's title or the table's heads too.
    if (frame?.contains(opener.current) === false) frame.scrollIntoView();
    panel.current?.focus({ preventScroll: true });
    panel.current?.scrollIntoView({ block: "nearest" });
  }, [id, topology.id]);
  const close = (): void => {
    opener.current?.focus({ preventScroll: true });
    page.set({ figure: undefined, design: undefined, mark: undefined });
  };
  const valueText = (value: number | undefined): string => {
    if (value === undefined) return page.say("measured-untested");
    if (value === Infinity) return page.say("measured-everything");
    return roundValue(value, DEFINITIONS[id].unit, page.language.value);
  };
  const groups = runsBehind(id, topology, measurements).map(({ experiment, runs }) => ({
    experiment,
    runs: runs.map((run) => ({ ...run, plan: playablePlan(topology, { experiment, seed: run.seed }, measurements) })),
  }));
  const isPlayable = groups.some(({ runs }) => runs.some(({ plan }) => plan !== undefined));
  const command = [
    `npx faultline compare --measure ${topology.id} --system ${system === "report" ? "FILE" : system}`,
    ...(measurements.size === "full" ? ["--long"] : []),
  ].join(" ");
  const title = page.say("runs-title", {
    design: fullName(topology.id, page.language.value),
    figure: page.say(`measured-${id}`),
  });
  return (
    <div class="figure-runs" ref={panel} tabIndex={-1} role="group" aria-label={title}>
      <header>
        <h4>{title}</h4>
        <button type="button" class="link" onClick={close}>
          {page.say("runs-close")}
        </button>
      </header>
      <p class="hint">{systemText(measurements.system, page.language.value, [topology])}</p>
      {groups.map(({ experiment, runs }) => {
        const failure = `failure-${experiment}`;
        return (
          <p key={experiment} class="figure-seeds">
            {isMessageId(failure) && <span class="faint">{page.say(failure)}</span>}
            {runs.map(({ seed, value, plan }) => {
              const text = page.say("runs-seed", { seed, value: valueText(value) });
              return plan === undefined ? (
                <span key={seed}>{text}</span>
              ) : (
                <a key={seed} href={planAddress(plan)}>
                  <span aria-hidden="true">▶</span> {text}
                </a>
              );
            })}
          </p>
        );
      })}
      <p class="hint">
        {page.say(isPlayable ? "runs-playable" : isOwnDesign(topology.id) ? "own-runs-of-figure" : "runs-heavy")}
      </p>
      <p class="figure-command">
        <code class="mono">{command}</code> <CopyButton label={page.say("run-copy-command")} text={() => command} />
      </p>
      {systemFile !== undefined && (
        <p class="hint">
          {page.say("chart-system-file")} <code class="mono">{systemFile}</code>
        </p>
      )}
    </div>
  );
}
