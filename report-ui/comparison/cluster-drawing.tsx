import { isSharded, machinesOf } from "../../evaluation/deployment.ts";
import type { System } from "../../evaluation/system.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { storesData } from "../../topologies/blocks/services.ts";

type Point = readonly [x: number, y: number];

/** The centres of the machines of one group, the primary first. */
const ONE: readonly Point[] = [[36, 10]];
const TWO: readonly Point[] = [
  [12, 28],
  [60, 28],
];
const THREE: readonly Point[] = [
  [36, 10],
  [12, 46],
  [60, 46],
];
const SHARDS = [12, 36, 60].map((x) => [8, 28, 48].map((y): Point => [x, y]));

/** A service that stores data is drawn as a bucket at the lower edge. */
const STORE: Point = [36, 46];
const BUCKET = "M25 39a11 3 0 0 1 22 0l-3 14q-8 3 -16 0zM25 39a11 3 0 0 0 22 0";

/** Sketches which machines accept writes, and which have copies. The words beside it say the same. */
export function ClusterDrawing({ topology, system }: { readonly topology: Topology; readonly system: System }) {
  const groups = isSharded(topology) ? SHARDS : [[ONE, TWO][machinesOf(topology, system) - 1] ?? THREE];
  const hasStore = topology.services?.some(storesData) === true;
  // Machines with such a service talk to it instead of each other.
  const links = groups.map((group) =>
    hasStore ? group.map((point) => `M${point.join()}L${STORE.join()}`).join("") : `M${group.join("L")}z`,
  );
  return (
    <svg class="cluster-drawing" viewBox="0 0 72 56" aria-hidden="true">
      <path class="is-link" d={links.join("")} />
      {hasStore && <path d={BUCKET} />}
      {groups.flatMap((group) =>
        group.map(([x, y], place) => (
          <rect
            key={`${x} ${y}`}
            class={place === 0 ? "is-primary" : ""}
            x={x - 9}
            y={y - 6}
            width="18"
            height="12"
            rx="3"
          />
        )),
      )}
    </svg>
  );
}
