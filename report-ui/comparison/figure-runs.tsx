import { useEffect, useRef } from "preact/hooks";
import { DEFINITIONS, type FigureId } from "../../evaluation/figures/definitions.ts";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { formatCommand } from "../../explain/replay-command.ts";
import { isOwnDesign } from "../../topologies/definition/family.ts";
import { systemFileOf } from "../../report/choice/system-template.ts";
import { playablePlan, runsBehind } from "../../report/designs/figure-runs.ts";
import { systemText } from "../../report/designs/notes.ts";
import { fullName } from "../../messages/design-names.ts";
import { roundValue } from "../../messages/format-figure.ts";
import { isMessageId } from "../../messages/english.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { SaveButton, SYSTEM_FILE } from "../decision/how-to-measure.tsx";
import { isInDollars, type SystemName } from "../decision/question.ts";
import { CopyButton } from "../shell/copy-button.tsx";
import { measuredRunAddress } from "../shell/links.ts";
import { usePage } from "../shell/page.ts";

/**
 * Lists the runs that a figure comes from, with a command that repeats them. Runs that a browser can replay are links.
 */
export function FigureRuns({
  id,
  topology,
  system,
  measurements,
}: {
  readonly id: FigureId;
  readonly topology: Topology;
  readonly system: SystemName;
  readonly measurements: Measurements;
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
    const { unit } = DEFINITIONS[id];
    const text = roundValue(value, unit, page.language.value);
    return unit === "money" && isInDollars(measurements.system) ? `US$ ${text}` : text;
  };
  const groups = runsBehind(id, topology, measurements).map(({ experiment, runs }) => ({
    experiment,
    runs: runs.map((run) => ({ ...run, plan: playablePlan(topology, { experiment, seed: run.seed }, measurements) })),
  }));
  const isPlayable = groups.some(({ runs }) => runs.some(({ plan }) => plan !== undefined));
  const options = ["--measure", topology.id, "--system", system === "report" ? SYSTEM_FILE : system];
  const command = formatCommand("compare", ...options, ...(measurements.size === "full" ? ["--long"] : []));
  const title = page.say("runs-title", {
    design: fullName(topology.id, page.language.value),
    figure: page.say(`measured-${id}`),
  });
  return (
    <div
      class="figure-runs"
      ref={panel}
      tabIndex={-1}
      role="group"
      aria-label={title}
      data-of={`${id} ${topology.id} ${system}`}
    >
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
                <a key={seed} href={measuredRunAddress(plan, { id, value })}>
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
      {system === "report" && (
        <p class="hint">
          {page.say("chart-system-file", { file: SYSTEM_FILE })}{" "}
          <SaveButton file={() => systemFileOf(measurements.system)} />
        </p>
      )}
    </div>
  );
}
