/** The items without a fault, in which operations overlap on the same few keys. */

import { hasTransactions } from "../../runs/workloads/fit-transactions.ts";
import { REQUEST_TIMEOUT } from "../../topologies/clients/cluster-client.ts";
import type { Contention } from "../contention/rounds.ts";
import { MAX_LAG } from "../contention/scenario.ts";
import { drawTransactions, type TransactionShape } from "../contention/transactions.ts";
import { drawUpdates, listUpdates } from "../contention/updates.ts";
import type { ItemPlan } from "./item-plan.ts";
import type { Item, Subject } from "./item.ts";

const TRANSACTIONS = 240;
const DEFAULT: TransactionShape = {
  clients: 6,
  keys: 4,
  appendsPerKey: 8,
  longest: 4,
  pauseOneIn: 1,
  isOrdered: false,
};

const SHAPES: readonly (readonly [Item["rank"], Partial<TransactionShape>])[] = [
  [0, {}],
  // Short transactions on lists that are new.
  [1, { appendsPerKey: 2, longest: 3, isOrdered: true }],
  // No pauses, as in Jepsen's tests.
  [1, { clients: 8, pauseOneIn: 0, isOrdered: true }],
  // A few slow transactions among quick ones.
  [1, { clients: 8, appendsPerKey: 4, pauseOneIn: 4 }],
  // Long transactions that use a list more than once.
  [2, { clients: 4, keys: 2, appendsPerKey: 32, longest: 6, pauseOneIn: 2 }],
  // So many lists that most transactions commit, and cycles can be long.
  [2, { clients: 8, keys: 10, appendsPerKey: 3 }],
];

export function listContentionItems({ design, storage: { writeTime } }: Subject): Item[] {
  const shapes = hasTransactions(design) ? SHAPES : [];
  const ofTransactions = shapes.map(([rank, shape]): Item => ({
    rank,
    needs: "no-fault",
    plan: (builder) =>
      follow(builder, drawTransactions(builder.random, { ...DEFAULT, ...shape }, TRANSACTIONS, writeTime)),
  }));
  const ofUpdates = listUpdates(design).map((update): Item => ({
    rank: shapes.length === 0 ? 0 : 1,
    needs: "no-fault",
    plan: (builder) => follow(builder, drawUpdates(builder.random, update, writeTime)),
  }));
  return [...ofTransactions, ...ofUpdates];
}

function follow(builder: ItemPlan, { clients, end }: Contention): void {
  // An operation may have to wait for the locks of all others.
  builder.timeout = REQUEST_TIMEOUT;
  builder.lag = MAX_LAG;
  for (const { name, workload, steps } of clients) for (const step of steps) builder.addStep(step, name, workload);
  builder.now = end;
}
