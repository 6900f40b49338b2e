import { scaleLinear, scalePoint, sort, symbolCircle, symbolSquare, symbolTimes } from "d3";
import { HAZARD_TOPIC } from "../../explain/story/topic.ts";
import { MILLISECOND } from "../../host/time.ts";
import { fullName } from "../../messages/design-names.ts";
import {
  FATE_HAZARDS,
  fateReason,
  fateRows,
  fateSummary,
  fateTitle,
  totalLossText,
  type FateHazard,
  type FateRow,
  PRIMARY_FATES,
} from "../../report/charts/fates.ts";
import { hasLoss, RECORDED_SPAN, WRITE_FATES, type WriteFate } from "../../report/charts/last-writes.ts";
import type { HazardEntry } from "../../report/hazard-table.ts";
import { hazardName, hazardSummary } from "../../report/hazard-text.ts";
import { seedAddress } from "../shell/links.ts";
import { usePage } from "../shell/page.ts";
import {
  At,
  Chart,
  ChartAxis,
  ChartRow,
  ChartSwitch,
  MIDDLE,
  percent,
  ROW_HEIGHT,
  Shape,
  type ChartSelection,
} from "./chart-parts.tsx";

const x = scaleLinear([RECORDED_SPAN, 0], [1, 100]).clamp(true);

const TICKS = x
  .ticks(5)
  .filter((before) => before < RECORDED_SPAN)
  .map((before) => ({ x: x(before), label: before === 0 ? "0" : `−${before / MILLISECOND} ms` }));

const SHAPES = {
  kept: { type: symbolCircle, area: 58 },
  lost: { type: symbolTimes, area: 56 },
  waiting: { type: symbolCircle, area: 44 },
  refused: { type: symbolSquare, area: 36 },
  unchecked: { type: symbolCircle, area: 16 },
} as const;

/** The heights that a mark may take to avoid its neighbours, and the distance in percent that it needs on a phone. */
const LANES = [MIDDLE, MIDDLE - 11, MIDDLE + 11];
const MIN_DISTANCE = 2.8;

export function FatesChart({ entries, modes, picked }: ChartSelection & { readonly entries: readonly HazardEntry[] }) {
  const page = usePage();
  const language = page.language.value;
  const hazard = FATE_HAZARDS.find((id) => id === page.settings["hazard"]) ?? "crash";
  const rows = fateRows(entries, hazard, modes);
  const fates = WRITE_FATES.filter((fate) => rows.some(({ sent }) => sent[fate].length > 0));
  const seeds = sort(new Set(rows.map(({ seed }) => seed))).join(page.say("list-comma"));
  const options = FATE_HAZARDS.map((value) => ({ value, text: hazardName(value, language) }));
  return (
    <Chart
      name="fates"
      title={fateTitle(rows, hazard, language)}
      about={[page.say("chart-fates-about"), totalLossText(rows, language), ...fateReason(rows, hazard, language)]}
      control={<ChartSwitch setting="hazard" label={page.say("chart-hazard")} options={options} current={hazard} />}
      legend={fates.map((fate) => ({ mark: <FateShape fate={fate} />, text: page.say(`chart-fate-${fate}`) }))}
      notes={[
        hazardSummary(hazard, language),
        PRIMARY_FATES[hazard].how === "cut" && page.say("chart-fates-disk-cut"),
        PRIMARY_FATES[hazard].keepsDisk && page.say("chart-fates-disk-survives"),
        page.say("chart-fates-note", { scenario: rows[0]?.scenario ?? "", seeds }),
        entries.length > 0 && rows.some(({ recorded }) => recorded) && page.say("chart-fates-recorded"),
      ]}
    >
      <FaultLabels hazard={hazard} faults={rows.findLast(({ faults }) => faults.length > 1)?.faults ?? []} />
      {rows.map((row) => (
        <FatesOfDesign key={row.design} row={row} picked={picked} />
      ))}
      <ChartAxis ticks={TICKS} />
    </Chart>
  );
}

function FaultLabels({ hazard, faults }: { readonly hazard: FateHazard; readonly faults: readonly number[] }) {
  const page = usePage();
  const { how } = PRIMARY_FATES[hazard];
  return (
    <div class="chart-head">
      <svg class="chart-plot" height="26">
        <FaultBands faults={faults} />
        {faults.map((before, place) => (
          <text key={place} class="chart-band-label" x={percent(x(before) + 1)} y="13">
            {page.say(`chart-${place === 0 ? "first" : "second"}-${how}`)}
          </text>
        ))}
      </svg>
      <b class="chart-aside">{page.say(`chart-end-${hazard}`)}</b>
    </div>
  );
}

function FaultBands({ faults }: { readonly faults: readonly number[] }) {
  return (
    <>
      {faults.map((before, place) => (
        <rect key={place} class="chart-band" x={percent(x(before))} width={percent(100 - x(before))} height="100%" />
      ))}
      <line class="chart-end" x1="100%" x2="100%" y2="100%" />
    </>
  );
}

function FatesOfDesign({ row, picked }: { readonly row: FateRow; readonly picked: readonly string[] }) {
  const page = usePage();
  const language = page.language.value;
  const { design, scenario, seed, resumed } = row;
  const outcome = fateSummary(row, language);
  const address = seedAddress(
    { scenario, topology: design, seed },
    page.build,
    hasLoss(row) ? "lost-writes" : HAZARD_TOPIC,
  );
  const aside = (
    <>
      <span class={hasLoss(row) ? "chart-loss" : ""}>{outcome}</span>
      <small data-resumed={resumed}>{page.say(`chart-resumed-${resumed}`)}</small>
    </>
  );
  return (
    <ChartRow design={design} picked={picked} aside={aside}>
      <a href={address}>
        <title>{page.say("chart-fates-watch", { design: fullName(design, language), outcome })}</title>
        <rect class="chart-target" width="100%" height="100%" />
        <WriteMarks row={row} />
      </a>
    </ChartRow>
  );
}

/** Draws the faults and the writes of one run. */
function WriteMarks({ row: { faults, sent } }: { readonly row: FateRow }) {
  const laneOf = scalePoint(sent.waiting.keys(), [0, ROW_HEIGHT]).padding(0.9);
  return (
    <>
      <FaultBands faults={faults} />
      {sent.waiting.map((before, place) => (
        <g key={place} transform={`translate(0 ${laneOf(place)})`}>
          <line class="chart-link" x1={percent(x(before))} x2="100%" />
          <At x={x(before)} y={0}>
            <FateShape fate="waiting" />
          </At>
        </g>
      ))}
      {placeAnswered(sent).map((write, place) => (
        <At key={place} x={write.x} y={write.y}>
          <FateShape fate={write.fate} />
        </At>
      ))}
    </>
  );
}

function placeAnswered(sent: FateRow["sent"]): { fate: WriteFate; x: number; y: number }[] {
  const placed: ReturnType<typeof placeAnswered> = [];
  for (const fate of WRITE_FATES.filter((each) => each !== "waiting")) {
    for (const before of sent[fate]) {
      const neighbours = placed.filter((other) => Math.abs(other.x - x(before)) < MIN_DISTANCE);
      // Unchecked writes say the least, so they leave the middle to the others.
      const lanes = fate === "unchecked" ? LANES.slice(1) : LANES;
      const y = lanes.find((lane) => neighbours.every((other) => other.y !== lane)) ?? MIDDLE;
      placed.push({ fate, x: x(before), y });
    }
  }
  return placed;
}

function FateShape({ fate }: { readonly fate: WriteFate }) {
  return <Shape {...SHAPES[fate]} kind={fate} />;
}
