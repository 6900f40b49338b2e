/** Makes a correct design of any state machine, and sabotages it without knowing its operations. */
import type { Host } from "../../../host/host.ts";
import { SECOND } from "../../../host/time.ts";
import { completeTopology, defaultPromises, type Design } from "../../../topologies/definition/design.ts";
import { Mutex, onLocalDisks, openLog } from "../../../topologies/index.ts";
import { failed, uncertain } from "../../../topologies/operations/refusal.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import type { CreateMachine, Machine } from "./machines.ts";

export interface Subject {
  readonly name: string;
  readonly design: Pick<Design, "operations" | "workload">;
  readonly create: CreateMachine;
}

/** A change in the journal, with the operation that made it. */
interface Entry {
  readonly op: string;
  readonly change: unknown;
}

interface Sabotage {
  /** Chooses the entries that a start replays. */
  readonly recover?: (entries: readonly Entry[]) => readonly Entry[];
  /** Takes the place of the machine's own decision. */
  readonly decide?: (operation: { op: string }, machine: Machine, empty: Machine, host: Host) => Decision;
}

type Decision = ReturnType<Machine["decide"]>;

/** A single node that syncs each change to a journal before it answers. */
export function journaled({ design, create }: Subject, { recover, decide }: Sabotage = {}): Topology {
  return completeTopology({
    ...design,
    promises: [...defaultPromises(design), "reads-whole", "reads-answered"],
    place: () => onLocalDisks(["node"]),
    async serve(host) {
      const journal = await openLog<Entry>(host);
      const [machine, empty, turns] = [create(host), create(host), new Mutex()];
      for (const { change } of recover?.(journal.entries) ?? journal.entries) machine.apply(change);
      return (operation) =>
        turns.run(async () => {
          const { reply, change } = decide?.(operation, machine, empty, host) ?? machine.decide(operation);
          if (change === undefined) return reply;
          await journal.append([{ op: operation.op, change }], { sync: true });
          machine.apply(change);
          return reply;
        });
    },
  });
}

function replacing(from: number, decide: NonNullable<Sabotage["decide"]>): (op: string) => Sabotage {
  return (op) => ({
    decide: (operation, machine, empty, host) =>
      operation.op === op && host.incarnation >= from
        ? decide(operation, machine, empty, host)
        : machine.decide(operation),
  });
}

const withoutEffect: Sabotage["decide"] = (operation, machine) => ({ reply: machine.decide(operation).reply });
const asIfEmpty: Sabotage["decide"] = (operation, _machine, empty) => ({ reply: empty.decide(operation).reply });

/** Each sabotages one operation. `of` says whether it is meant for the operations that change, or those that read. */
export const SABOTAGES: readonly { name: string; of: "changes" | "reads"; wrap: (op: string) => Sabotage }[] = [
  { name: "has no effect", of: "changes", wrap: replacing(1, withoutEffect) },
  { name: "has no effect after a restart", of: "changes", wrap: replacing(2, withoutEffect) },
  {
    name: "is forgotten by a restart",
    of: "changes",
    wrap: (op) => ({
      recover(entries) {
        const last = entries.findLast((entry) => entry.op === op);
        return entries.filter((entry) => entry !== last);
      },
    }),
  },
  {
    name: "gets no result after a restart",
    of: "changes",
    wrap: replacing(2, () => ({ reply: uncertain("queued", "") })),
  },
  { name: "stays empty", of: "reads", wrap: replacing(1, asIfEmpty) },
  { name: "stays empty after a restart", of: "reads", wrap: replacing(2, asIfEmpty) },
  { name: "fails after a restart", of: "reads", wrap: replacing(2, () => ({ reply: failed("error", "sabotage") })) },
];

/** Returns a design one of whose nodes never gets through its second start. */
export function neverReturning(design: Topology, name: string): Topology {
  return {
    ...design,
    startNode(host, config) {
      const node = design.startNode(host, config);
      if (host.name !== name || host.incarnation === 1) return node;
      return { inspect: () => node.inspect(), run: () => host.clock.sleep(10_000 * SECOND) };
    },
  };
}
