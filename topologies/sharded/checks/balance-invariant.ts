import type { StepInvariant } from "../../definition/step-invariant.ts";
import { type Advice, type BalancerAdvice, COLDER } from "../coordinator/balancer.ts";
import type { ShardedNodeState } from "../inspection.ts";
import { contains, type TokenRange } from "../route-table.ts";

/**
 * What the balancer recommends helps: a move makes two groups more equal, a split divides the load of a hot range, and
 * only cold ranges of the same group are merged.
 */
export const balancerHelps: StepInvariant = {
  name: "balancer-helps",
  watch() {
    const judged = new WeakSet<BalancerAdvice>();
    return {
      check(nodes) {
        for (const [host, state] of nodes) {
          const { advised } = state as ShardedNodeState;
          if (advised === undefined || judged.has(advised)) continue;
          judged.add(advised);
          if (!helps(advised)) return { kind: "invariant-balance-worse", host, ...placeOf(advised.advice) };
        }
        return undefined;
      },
    };
  },
};

function helps({ advice, table, loads, hotAbove }: BalancerAdvice): boolean {
  const loadOf = (...ranges: readonly TokenRange[]): number =>
    loads.reduce((sum, [token, count]) => sum + (ranges.some((range) => contains(range, token)) ? count : 0), 0);
  switch (advice.change) {
    case "move": {
      const route = table.at(advice.at);
      const difference = loadOf(...table.of(route.group)) - loadOf(...table.of(advice.target));
      return Math.abs(difference - 2 * loadOf(route)) < Math.abs(difference);
    }
    case "split": {
      const { from, to } = table.at(advice.at);
      const [left, right] = [loadOf({ from, to: advice.at }), loadOf({ from: advice.at, to })];
      return left > 0 && right > 0 && left + right > hotAbove;
    }
    case "merge": {
      const right = table.at(advice.at);
      const left = table.routes[table.routes.indexOf(right) - 1];
      return left?.group === right.group && [left, right].every((range) => loadOf(range) < hotAbove / COLDER);
    }
    case "relocate":
    case "none":
      return true;
  }
}

function placeOf(advice: Advice): { readonly change: string; readonly token: string } {
  return { change: advice.change, token: "at" in advice ? advice.at : "" };
}
