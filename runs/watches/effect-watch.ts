import type { TraceEvent } from "../../host/trace.ts";
import type { StepInvariant, StepWatch } from "../../topologies/definition/step-invariant.ts";
import type { ClusterConfig, NodeState, OperatorAction } from "../../topologies/definition/topology.ts";
import type { Cluster } from "../cluster.ts";

/** An action under way whose effect no node has shown yet. */
interface AwaitedEffect {
  readonly shows: (nodes: ReadonlyMap<string, NodeState>) => boolean;
}

/** Checks that an operator's action has had its effect when it reports success. */
export class EffectWatch implements StepInvariant {
  readonly name = "success-is-real";
  private readonly awaited = new Set<AwaitedEffect>();
  private broken: TraceEvent | undefined;

  watch(): StepWatch {
    return {
      check: (nodes) => {
        for (const each of this.awaited) if (each.shows(nodes)) this.awaited.delete(each);
        return this.broken;
      },
    };
  }

  /** Returns a function that carries out an action and checks its success. */
  watched(action: OperatorAction, config: ClusterConfig, cluster: Cluster): OperatorAction["run"] {
    const { name, effect } = action;
    const run: OperatorAction["run"] = (operator, own, subject) => action.run(operator, own, subject);
    if (effect === undefined) return run;
    return async (operator, own, subject) => {
      const awaited: AwaitedEffect = { shows: effect(subject, config) };
      this.awaited.add(awaited);
      const before = incarnationsOf(cluster);
      try {
        await run(operator, own, subject);
      } catch (error) {
        this.awaited.delete(awaited);
        throw error;
      }
      const nodes = cluster.inspect();
      const isShown = !this.awaited.delete(awaited) || awaited.shows(nodes);
      // A missing effect counts only if no node has stopped or restarted, since that node may have been the only one to
      // know of it. Every node must also report its state, which it does once it is ready or has a role.
      const isCertain =
        incarnationsOf(cluster) === before && [...nodes.values()].every(({ ready, role }) => ready || role !== "none");
      if (!isShown && isCertain) this.broken ??= { kind: "invariant-success-too-early", action: name, host: subject };
    };
  }
}

/** Changes whenever a node starts or ends. */
function incarnationsOf({ machines }: Cluster): string {
  return [...machines.values()].map(({ running, incarnation }) => `${running ? "up" : "down"} ${incarnation}`).join();
}
