import type { RandomStream } from "../../host/random.ts";
import type { ClientPlan, ClientStep, PlannedOperation } from "../../runs/plans/plan.ts";
import { isReadOnly, keysOf, type TransactionStep } from "../../topologies/operations/operation.ts";

/**
 * Creates clients that do other operations at the same times. `keys` are at least two, spread like those of the given
 * clients.
 */
type Crossing = (random: RandomStream, clients: readonly ClientPlan[], keys: readonly string[]) => ClientPlan[];

/** With so few keys, transactions often conflict. */
const MAX_KEYS = 5;
const BALANCE = 20;

/**
 * Gives clients another workload, with the same times and read targets. The same faults then test more: a plain write
 * with an unknown outcome may be lost, but a transaction must be atomic, and a refusal must be justified.
 */
export function crossed(random: RandomStream, clients: readonly ClientPlan[]): ClientPlan[] {
  const areRegisters = clients.every(({ workload }) => workload === "register");
  const cross = random.pick(areRegisters ? [appending, transferring, conditional] : [appending, transferring]);
  // Promises about replica reads are checked only for registers. So clients that read from replicas keep their
  // workload, and so does one writer if there are several.
  const readsReplicas = ({ steps }: ClientPlan): boolean => steps.some(({ target }) => target?.role === "replica");
  const writers = clients.filter(({ steps }) => steps.some(({ operation }) => !isReadOnly(operation)));
  const stays = (client: ClientPlan): boolean =>
    cross !== conditional &&
    client.workload === "register" &&
    (readsReplicas(client) || (writers.length > 1 && client === writers[0] && clients.some(readsReplicas)));
  const chosen = clients.filter((client) => !stays(client));
  if (!chosen.some((client) => writers.includes(client))) return [...clients];
  const changed = cross(random, chosen, keysIn(chosen));
  return clients.map((client) => changed[chosen.indexOf(client)] ?? client);
}

/**
 * Chooses a few of the keys that clients use, from the whole range. Lists and accounts with these names lie in the same
 * shards.
 */
function keysIn(clients: readonly ClientPlan[]): string[] {
  const used = clients.flatMap(({ steps }) => steps.flatMap(({ operation }) => keysOf(operation)));
  const all = [...new Set(used)].sort();
  if (all.length < 2) return [...all, "a", "z"];
  const count = Math.min(MAX_KEYS, all.length);
  return Array.from({ length: count }, (_, place) => all[Math.floor((place * (all.length - 1)) / (count - 1))] ?? "");
}

function mapped(client: ClientPlan, replace: (operation: PlannedOperation) => PlannedOperation): ClientStep[] {
  return client.steps.map((step) => ({ ...step, operation: replace(step.operation) }));
}

/**
 * Turns writes into appends to up to three lists, sometimes after a read, and reads into reads of up to three lists.
 * Transactions on a single list suit designs without cross-shard transactions.
 */
const appending: Crossing = (random, clients, keys) => {
  let element = 0;
  const replace = (operation: PlannedOperation): PlannedOperation => {
    const lists = random.shuffle(keys).slice(0, random.between(1, 3));
    if (isReadOnly(operation)) return { op: "txn", steps: lists.map((list) => ["r", list]) };
    const appends = lists.map((list): TransactionStep => ["append", list, ++element]);
    return { op: "txn", steps: random.chance(1, 3) ? [["r", random.pick(lists)], ...appends] : appends };
  };
  return clients.map((client) => ({ ...client, workload: "list-append", steps: mapped(client, replace) }));
};

/**
 * Changes are transfers, and reads read all accounts. Each client pays into an account first, since any may be the
 * first to act.
 */
const transferring: Crossing = (random, clients, keys) =>
  clients.map((client) => {
    let hasPaid = false;
    const steps = mapped(client, (operation) => {
      if (isReadOnly(operation)) return { op: "read-accounts", keys };
      const [from, to] = random.shuffle(keys) as [string, string];
      if (hasPaid) return { op: "transfer", from, to, amount: random.between(1, BALANCE / 2) };
      hasPaid = true;
      return { op: "deposit", keys, amount: BALANCE };
    });
    return { ...client, workload: "bank", steps };
  });

/**
 * Turns half of the writes into compare-and-sets on the value that the client saw last, and half of the reads into
 * scans.
 */
const conditional: Crossing = (random, clients) =>
  clients.map((client) => ({
    ...client,
    steps: mapped(client, (operation) => {
      if (random.chance(1, 2)) return operation;
      if (operation.op === "read") return { op: "scan", from: operation.key, limit: random.between(2, 5) };
      if (operation.op !== "write") return operation;
      const { key, value: to, bytes } = operation;
      return { op: "cas", key, from: null, to, bytes, expectsKnown: true };
    }),
  }));
