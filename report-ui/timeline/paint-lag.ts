import { lagAt, type Lag } from "../../explain/timeline/lag.ts";
import { formatRoughly } from "../../messages/format.ts";
import { boxAt, type LaneBox, type Layout } from "./layout.ts";
import type { Painter } from "./paint-marks.ts";
import type { TimelineModel } from "./timeline-model.ts";
import { fromPixel, type View } from "./view.ts";

const COLUMN = 2;
/** The minimum height of a peak that is labelled. */
const LABELLED = 7;

/** Draws how far a replica is behind, as an area along the bottom of its lane. All replicas share one scale. */
export function paintLag({ context, palette, view }: Painter, model: TimelineModel, box: LaneBox): void {
  const lag = model.lags.get(box.lane.host);
  if (lag === undefined || box.lag === 0) return;
  const bottom = box.y + box.height - 1;
  const room = box.lag - 2;
  let peak = { x: 0, height: 0, value: 0 };
  context.fillStyle = palette.lag;
  for (const { x, value } of columnsOf(lag, model, view)) {
    if (value === 0) continue;
    // A square root keeps a lag of milliseconds visible next to one of seconds.
    const height = 0.5 + room * Math.sqrt(value / model.greatestLag);
    context.fillRect(x, bottom - height, COLUMN, height);
    if (height > peak.height) peak = { x, height, value };
  }
  if (peak.height < LABELLED) return;
  const label = formatRoughly(peak.value);
  const width = context.measureText(label).width + 4;
  const left = peak.x + 4 + width > view.width ? peak.x - width : peak.x + 4;
  context.fillStyle = palette.ink;
  context.fillText(label, left, bottom - room / 2);
}

/** Yields the greatest lag in each column of pixels. */
function* columnsOf(
  { ranks, since }: Lag,
  { scales, records }: TimelineModel,
  view: View,
): Generator<{ readonly x: number; readonly value: number }> {
  const end = records.at(-1)?.time ?? 0;
  const timeOf = (rank: number): number => records[rank]?.time ?? end;
  let step = -1;
  for (let x = 0; x < view.width; x += COLUMN) {
    const place = fromPixel(view, x + COLUMN);
    const rank = scales.rankAt(place, view.scale);
    let value = 0;
    for (; (ranks[step + 1] ?? Infinity) <= rank; step++) {
      // A step that ends before the window belongs to no column.
      const ended = timeOf(ranks[step + 1] as number);
      if (x > 0 && (since[step] ?? -1) >= 0) value = Math.max(value, ended - (since[step] as number));
    }
    const now = view.scale === "time" ? Math.min(place, end) : timeOf(rank);
    if ((since[step] ?? -1) >= 0) value = Math.max(value, now - (since[step] as number));
    yield { x, value };
  }
}

/** Returns how far the replica under the pointer is behind. */
export function lagUnder(
  { lags, scales, records }: TimelineModel,
  layout: Layout,
  view: View,
  x: number,
  y: number,
): { readonly host: string; readonly time: number } | undefined {
  const box = boxAt(layout, y);
  const lag = box === undefined || y < box.y + box.height - box.lag ? undefined : lags.get(box.lane.host);
  if (box === undefined || lag === undefined) return undefined;
  const place = fromPixel(view, x);
  const rank = scales.rankAt(place, view.scale);
  const time = lagAt(lag, rank, view.scale === "time" ? place : (records[rank]?.time ?? 0));
  return time === 0 ? undefined : { host: box.lane.host, time };
}
