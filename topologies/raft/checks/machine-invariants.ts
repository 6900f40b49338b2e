/** The invariants of the state machines that apply the committed entries. */
import type { StepInvariant } from "../../definition/step-invariant.ts";
import type { NodeState } from "../../definition/topology.ts";
import { samePosition } from "../../replication/position.ts";
import type { CommandId } from "../group/command.ts";
import type { RaftNodeState } from "../node.ts";
import type { StateMachine } from "../group/state-machine.ts";

/** How many entries a state machine applies before its in-memory state is compared with a peer's again. */
const BETWEEN_COMPARISONS = 64;

/** Nodes that have applied the same entries have the same in-memory state, even after loading it from disk. */
export const memoriesAgree: StepInvariant = {
  name: "memories-agree",
  watch() {
    /** The entry after which each state machine is compared next. A restart or a snapshot creates a new one. */
    const next = new WeakMap<StateMachine, number>();
    return {
      check(nodes) {
        for (const [host, machine] of machinesIn(nodes)) {
          const { applied } = machine.store;
          if (applied.lsn < (next.get(machine) ?? 0)) continue;
          for (const [other, peer] of machinesIn(nodes)) {
            if (peer === machine || !samePosition(peer.store.applied, applied)) continue;
            next.set(machine, applied.lsn + BETWEEN_COMPARISONS);
            const [own, others] = [machine.inspect().memory(), peer.inspect().memory()];
            const what = Object.keys(own).find((part) => textOf(own[part]) !== textOf(others[part]));
            if (what === undefined) break;
            return { kind: "invariant-memories-differ", host, other, what, index: applied.lsn };
          }
        }
        return undefined;
      },
    };
  },
};

/**
 * A command that was carried out never counts as new again, since its client may repeat it at any time. If there are
 * too many client sessions, those that have been idle for the longest time are forgotten first.
 */
export const commandsAreCarriedOutOnce: StepInvariant = {
  name: "commands-are-carried-out-once",
  watch() {
    let last = 0;
    let answered: readonly CommandId[] = [];
    return {
      check(nodes) {
        for (const [host, machine] of machinesIn(nodes)) {
          const { lsn } = machine.store.applied;
          // Check each entry on one node only, because all nodes have the same state after the same entry.
          if (lsn <= last) continue;
          last = lsn;
          const { countsAsNew, neglectedSession, answeredCommands } = machine.inspect();
          const again = answered.find((command) => countsAsNew(command));
          if (again !== undefined)
            return { kind: "invariant-command-repeatable", host, command: `${again.session}.${again.sequence}` };
          const session = neglectedSession();
          if (session !== undefined) return { kind: "invariant-session-neglected", host, session };
          answered = answeredCommands();
        }
        return undefined;
      },
    };
  },
};

/** The state machines whose memory matches their data now, by host. */
function* machinesIn(nodes: ReadonlyMap<string, NodeState>): Generator<readonly [string, StateMachine]> {
  for (const [host, state] of nodes) {
    const machine = (state as RaftNodeState).storage?.machine;
    if (machine?.applying === false) yield [host, machine];
  }
}

/** Plain data as text, whatever the order of its fields. */
function textOf(data: unknown): string {
  return JSON.stringify(data, (_, value: unknown) =>
    typeof value === "object" && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
      : value,
  );
}
