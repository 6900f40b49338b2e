import type { Lane, LaneKind } from "../../explain/timeline/lanes.ts";

/** The position of a lane on the canvas, in CSS pixels from the top. */
export interface LaneBox {
  /** The index of the lane in the run. */
  readonly index: number;
  readonly lane: Lane;
  readonly y: number;
  readonly height: number;
  /** The height of each row. */
  readonly row: number;
  /** The height of the area at the bottom that shows how far a replica is behind; 0 if the lane has none. */
  readonly lag: number;
  /** Whether the LSM tree of this node is shown below it; undefined if that cannot be changed. */
  readonly tree: "open" | "folded" | undefined;
}

export interface Layout {
  readonly boxes: readonly LaneBox[];
  readonly height: number;
  /** For each machine, the height at which its messages leave and arrive. */
  readonly ports: ReadonlyMap<string, number>;
}

const ROW_HEIGHTS: Readonly<Record<LaneKind, number>> = {
  faults: 15,
  client: 16,
  node: 22,
  lsm: 13,
  disk: 18,
  network: 28,
};

/** With more clients than this, their lanes are lower and have no labels, so that the nodes stay on the screen. */
const MAX_CLIENTS = 10;
const LOW_ROW = 9;

/** The space above and below the rows of a lane. */
const PADDING = 3;

/** The height of the area that shows a lag. */
const LAG = 15;

/**
 * Stacks the visible lanes in order. Empty lanes are left out, except those of nodes.
 *
 * @param lags the hosts whose lanes also show how far they are behind
 * @param folded the nodes whose LSM tree is left out until the reader unfolds it
 */
export function layOut(
  lanes: readonly Lane[],
  shown: (kind: LaneKind) => boolean,
  lags: { has(host: string): boolean } = new Set(),
  folded?: ReadonlySet<string>,
): Layout {
  const boxes: LaneBox[] = [];
  const ports = new Map<string, number>();
  let y = 0;
  const clients = lanes.filter(({ kind, marks }) => kind === "client" && marks.count > 0).length;
  const isFolded = ({ kind, host }: Lane): boolean => kind === "lsm" && folded?.has(host) === true;
  lanes.forEach((lane, index) => {
    if (isFolded(lane)) return;
    if (!shown(lane.kind) || (lane.marks.count === 0 && lane.kind !== "node" && lane.kind !== "network")) return;
    const row = lane.kind === "client" && clients > MAX_CLIENTS ? LOW_ROW : ROW_HEIGHTS[lane.kind];
    const lag = lane.kind === "node" && lags.has(lane.host) ? LAG : 0;
    const height = lane.rows * row + 2 * PADDING + lag;
    // The lane of a node's LSM tree follows that of the node.
    const below = lanes[index + 1];
    const canFold = folded !== undefined && below?.kind === "lsm" && below.marks.count > 0 && shown("lsm");
    const tree = canFold ? (isFolded(below) ? "folded" : "open") : undefined;
    boxes.push({ index, lane, y, height, row, lag, tree });
    if (lane.host !== "" && lane.kind !== "lsm") ports.set(lane.host, y + (height - lag) / 2);
    y += height;
  });
  return { boxes, height: y, ports };
}

/** Returns the top of a row. */
export function rowTop({ y, row }: LaneBox, at: number): number {
  return y + PADDING + at * row;
}

/** Returns the lane at a height, if there is one. */
export function boxAt({ boxes }: Layout, y: number): LaneBox | undefined {
  return boxes.find((box) => y >= box.y && y < box.y + box.height);
}
