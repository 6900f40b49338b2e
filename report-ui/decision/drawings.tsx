import type { ComponentChildren } from "preact";
import type { Replicated } from "../../report/choice/verdicts.ts";
import { usePage } from "../shell/page.ts";

type Point = readonly [x: number, y: number];

/** Draws the idea of a design: who accepts writes, what travels, and where the data lies. */
export function Drawing({ family }: { readonly family: Replicated }) {
  const page = usePage();
  const Parts = DRAWINGS[family];
  return (
    <svg class="drawing" viewBox="0 0 264 100" role="img" aria-label={page.say(`drawing-${family}`)}>
      <Parts />
    </svg>
  );
}

const DRAWINGS: Readonly<Record<Replicated, () => ComponentChildren>> = {
  "shared-disk": function SharedDisk() {
    const page = usePage();
    return (
      <>
        <Flow from={[132, 24]} to={[132, 66]} />
        <Flow from={[92, 76]} to={[46, 50]} />
        <Flow from={[172, 76]} to={[218, 50]} />
        <Machine at={[132, 13]} name={page.say("drawing-primary")} leads />
        <Machine at={[40, 39]} name={page.say("drawing-replica")} />
        <Machine at={[224, 39]} name={page.say("drawing-replica")} />
        <Disk at={[132, 81]} width={84} height={22} />
        <Note at={[132, 91]}>{page.say("drawing-one-copy")}</Note>
      </>
    );
  },
  "wal-stream": function WalStream() {
    const page = usePage();
    return (
      <>
        <Trio top={page.say("drawing-primary")} below={page.say("drawing-replica")} />
        <Note at={[132, 58]}>{page.say("drawing-log")}</Note>
      </>
    );
  },
  raft: function Raft() {
    const page = usePage();
    return (
      <>
        <path class="drawing-quorum" d="M104 13H160L76 61H30Z" />
        <path class="drawing-wire" d="M84 61H180" />
        <Trio top={page.say("drawing-leader")} below={page.say("drawing-follower")} />
        <Note at={[132, 78]}>{page.say("drawing-majority")}</Note>
      </>
    );
  },
  sharded: function Sharded() {
    const page = usePage();
    const shards = [
      [42, "a–h"],
      [132, "i–q"],
      [222, "r–z"],
    ] as const;
    return (
      <>
        {shards.map(([x, keys]) => (
          <g key={keys}>
            <Flow from={[132 + (x - 132) / 4, 24]} to={[x, 50]} />
            <Machine at={[x, 61]} name={keys} leads />
            {[-23, 0, 23].map((offset) => (
              <Disk key={offset} at={[x + offset, 87]} width={17} />
            ))}
          </g>
        ))}
        <Machine at={[132, 13]} name={page.say("drawing-router")} />
      </>
    );
  },
};

/** One machine that sends its log to two others, each with a disk of its own. */
function Trio({ top, below }: { readonly top: string; readonly below: string }) {
  return (
    <>
      {[50, 214].map((x) => (
        <g key={x}>
          <Flow from={[132 + (x - 132) / 5, 24]} to={[x, 50]} />
          <Machine at={[x, 61]} name={below} />
          <Disk at={[x, 87]} />
        </g>
      ))}
      <Machine at={[132, 13]} name={top} leads />
      <Disk at={[184, 13]} />
    </>
  );
}

function Machine({ at: [x, y], name, leads }: { readonly at: Point; readonly name: string; readonly leads?: true }) {
  return (
    <g class={leads ? "drawing-machine leads" : "drawing-machine"}>
      <rect x={x - 34} y={y - 11} width={68} height={22} rx={5} />
      <text x={x} y={y + 4}>
        {name}
      </text>
    </g>
  );
}

function Disk({
  at: [x, y],
  width = 24,
  height = 11,
}: {
  readonly at: Point;
  readonly width?: number;
  readonly height?: number;
}) {
  const [radius, top] = [width / 2, y - height / 2];
  return (
    <g class="drawing-disk">
      <path d={`M${x - radius} ${top}v${height}a${radius} 4 0 0 0 ${width} 0v${-height}`} />
      <ellipse cx={x} cy={top} rx={radius} ry={4} />
    </g>
  );
}

function Flow({ from, to }: { readonly from: Point; readonly to: Point }) {
  const d = `M${from.join(" ")}L${to.join(" ")}`;
  return (
    <>
      <path class="drawing-wire" d={d} />
      <path class="drawing-flow" d={d} />
    </>
  );
}

function Note({ at: [x, y], children }: { readonly at: Point; readonly children: string }) {
  return (
    <text class="drawing-note" x={x} y={y}>
      {children}
    </text>
  );
}
