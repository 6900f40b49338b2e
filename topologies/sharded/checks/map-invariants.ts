import { RightWatch, type Right } from "../../checks/limited-right.ts";
import type { StepInvariant } from "../../definition/step-invariant.ts";
import { type ShardMap, tableOf } from "../coordinator/shard-map.ts";
import { newerMap } from "../inspection.ts";
import { contains, type Route, FIRST_TOKEN } from "../route-table.ts";
import type { Ownership } from "../shard/ownership.ts";
import { LatestOwnerships } from "./latest-knowledge.ts";
import { answersComeFromOwners } from "./statements.ts";

/** No two groups serve the same key. A key may have no owner for a while: nobody serves a range while it moves. */
const RANGES: Right<readonly [group: number, Ownership], { readonly range: Route }> = {
  name: "one-owner",
  exclusive: "at-a-time",
  held: ([group, { table, leaving }]) =>
    table.of(group).flatMap((range) => (leaving?.frozen === true && contains(leaving, range.from) ? [] : { range })),
  describeOverlap: ({ holding: { range } }, other) => ({
    kind: "invariant-two-owners",
    token: range.from,
    group: range.group,
    other: other.holding.range.group,
  }),
};

/** Compares groups by their newest state. A lagging replica is ignored, because it must catch up before it answers. */
const oneOwner: StepInvariant = {
  name: RANGES.name,
  watch() {
    const ownerships = new LatestOwnerships();
    const watch = new RightWatch(RANGES);
    return {
      check: (nodes) =>
        ownerships.sample(nodes).size === 0
          ? undefined
          : watch.check([...ownerships.latest].map((group) => [`group ${group[0]}`, group] as const)),
    };
  },
};

/** Each group's routes cover every token exactly once, and no token's epoch ever falls. */
const epochsRise: StepInvariant = {
  name: "epochs-rise",
  watch() {
    const ownerships = new LatestOwnerships();
    return {
      check(nodes) {
        for (const [group, before] of ownerships.sample(nodes)) {
          const { table } = ownerships.latest.get(group) as Ownership;
          const { routes } = table;
          const gap = routes.find(({ to }, at) => to !== routes[at + 1]?.from);
          if (gap !== undefined || routes[0]?.from !== FIRST_TOKEN) {
            return { kind: "invariant-routes-part", group, token: gap?.to ?? FIRST_TOKEN };
          }
          for (const { from: token, epoch } of [...routes, ...(before?.table.routes ?? [])]) {
            const was = before?.table.at(token).epoch ?? 0;
            const now = table.at(token).epoch;
            if (now < was) return { kind: "invariant-epoch-fell", group, token, before: was, now, epoch };
          }
        }
        return undefined;
      },
    };
  },
};

/**
 * The generation of the shard map never falls. While no procedure is open, every group owns exactly the ranges that the
 * map gives it, and expects no further step. Otherwise the next procedure would start from a wrong map, or a group
 * would wait for ever.
 */
const mapAgrees: StepInvariant = {
  name: "map-agrees",
  watch() {
    const ownerships = new LatestOwnerships();
    let known = 0;
    let map: ShardMap | undefined;
    return {
      check(nodes) {
        const haveChanged = ownerships.sample(nodes).size > 0;
        const stored = newerMap(nodes, known);
        if (stored !== undefined) {
          known = stored.index;
          const next = JSON.parse(stored.text) as ShardMap;
          if (map !== undefined && next.generation < map.generation) {
            return { kind: "invariant-generation-fell", before: map.generation, now: next.generation };
          }
          map = next;
        }
        if (!haveChanged && stored === undefined) return undefined;
        if (map === undefined || map.procedures.length > 0) return undefined;
        const table = tableOf(map);
        for (const [group, ownership] of ownerships.latest) {
          const [own = [], mapped = []] = [ownership.table, table].map((each) => each.of(group).map(describeRoute));
          if (own.join() !== mapped.join())
            return { kind: "invariant-map-differs", group, own: without(own, mapped), mapped: without(mapped, own) };
          const moving = ownership.leaving ?? ownership.arriving;
          if (moving !== undefined) return { kind: "invariant-move-left-open", group, procedure: moving.procedure };
        }
        return undefined;
      },
    };
  },
};

/** Who owns which range. */
export const mapInvariants: readonly StepInvariant[] = [oneOwner, answersComeFromOwners, epochsRise, mapAgrees];

function describeRoute({ from, to, epoch }: Route): string {
  return `[${from}, ${to ?? "∞"}) epoch ${epoch}`;
}

/** Leaves out the routes that both sides agree on, since a group may have many. */
function without(routes: readonly string[], others: readonly string[]): string {
  return routes.filter((route) => !others.includes(route)).join(" + ") || "–";
}
