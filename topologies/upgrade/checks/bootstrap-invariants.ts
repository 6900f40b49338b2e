import type { TraceEvent } from "../../../host/trace.ts";
import { acknowledgedIsKept } from "../../checks/epoch-invariants.ts";
import { LAST_EPOCH } from "../../operations/position.ts";
import type { StepInvariant } from "../../definition/step-invariant.ts";
import type { NodeState } from "../../definition/topology.ts";
import type { UpgradeFields } from "../events.ts";

/** All nodes that run Raft began with the same data. */
const oneBootstrapState: StepInvariant = {
  name: "one-foundation",
  watch() {
    let first: { readonly host: string; readonly bootstrap: unknown } | undefined;
    return {
      check(nodes): TraceEvent | undefined {
        for (const [host, { fields }] of nodes) {
          const { protocol, foundation: bootstrap } = fields as UpgradeFields;
          if (protocol !== "raft") continue;
          first ??= { host, bootstrap };
          if (bootstrap === first.bootstrap) continue;
          return { kind: "invariant-two-foundations", host, other: first.host, own: String(bootstrap) };
        }
        return undefined;
      },
    };
  },
};

/**
 * Once a node has committed to a bootstrap state, its log gets no further entries: the others rely on its data being
 * the same.
 */
const sealedLogsStay: StepInvariant = {
  name: "sealed-logs-stay",
  watch: () => ({
    check(nodes: ReadonlyMap<string, NodeState>): TraceEvent | undefined {
      for (const [host, { fields }] of nodes) {
        const { protocol, foundationEnd: end, flushed } = fields as UpgradeFields;
        if (protocol === "raft" || typeof end !== "number" || typeof flushed !== "number" || flushed <= end) continue;
        return { kind: "invariant-sealed-log-grew", host, end, flushed };
      }
      return undefined;
    },
  }),
};

/** Raft begins with everything that a primary of WAL streaming has acknowledged, as the next epoch would. */
const acknowledgedIsConverted: StepInvariant = {
  name: "acknowledged-is-converted",
  watch() {
    const watch = acknowledgedIsKept.watch();
    return { check: (nodes) => watch.check([...nodes.values()].some(runsRaft) ? withRaftAsEpoch(nodes) : nodes) };
  },
};

function runsRaft({ fields }: NodeState): boolean {
  return (fields as UpgradeFields).protocol === "raft";
}

function withRaftAsEpoch(nodes: ReadonlyMap<string, NodeState>): ReadonlyMap<string, NodeState> {
  const states = [...nodes].map(([host, state]) => {
    if (!runsRaft(state)) return [host, state] as const;
    const { foundationEnd: start, foundationEpoch: follows } = state.fields as UpgradeFields;
    return [
      host,
      {
        ...state,
        role: "primary",
        fields: { epoch: LAST_EPOCH, start, follows, acknowledged: start } satisfies UpgradeFields,
      },
    ] as const;
  });
  return new Map(states);
}

export const bootstrapInvariants: readonly StepInvariant[] = [
  oneBootstrapState,
  sealedLogsStay,
  acknowledgedIsConverted,
];
