/** Draws changes that depend on the stored data, and lets them meet on one key. A store without a lock loses one. */
import { supportedWorkloads } from "../../runs/plans/supported-operations.ts";
import type { ProfiledDesign } from "../profile/design-profile.ts";
import type { ClientPlan, Duration, RandomStream } from "../kit.ts";
import { bankClients } from "../workloads/bank.ts";
import { counterClients } from "../workloads/counter.ts";
import { planTogether, type ClientsOptions } from "../workloads/draw.ts";
import { inRounds, type Contention } from "./rounds.ts";

export type Update = "workload" | "increment" | "transfer" | "cas";

/** The search for an order takes too long if many more operations overlap. */
const CLIENTS: ClientsOptions = { clients: 4, steps: 16, pause: [0, 0], readFrom: "primary" };
const KEY = "contended";

export function listUpdates(design: ProfiledDesign): Update[] {
  if (design.workload !== undefined) return ["workload"];
  const workloads = supportedWorkloads(design);
  const needs = { increment: "counter", transfer: "bank", cas: "register" } as const;
  return (["increment", "transfer", "cas"] as const).filter(
    (op) => design.operations?.includes(op) === true && workloads.includes(needs[op]),
  );
}

/** @param writeTime the time of one change on an idle cluster */
export function drawUpdates(random: RandomStream, update: Update, writeTime: Duration): Contention {
  const steps = update === "cas" ? 2 : 1;
  const period = 2 * steps * CLIENTS.clients * writeTime;
  return inRounds(random, drawClients(random, update), { steps, period, spreads: [0, 0, writeTime] });
}

function drawClients(random: RandomStream, update: Update): ClientPlan[] {
  switch (update) {
    case "increment":
      return counterClients(random, { ...CLIENTS, keys: 1, delta: [1, 5], readOneIn: 6 });
    case "transfer":
      return bankClients(random, { ...CLIENTS, accounts: 3, balance: 10, amount: [1, 10], readOneIn: 4, headStart: 0 });
    case "cas":
      // All clients read the register, and then expect what they have read.
      return planTogether("client", "register", random, CLIENTS, (client, step) => {
        const value = `${client}-${step}`;
        if (step === 2) return { op: "write", key: KEY, value, bytes: 0 };
        if (step % 2 === 1) return { op: "read", key: KEY };
        return { op: "cas", key: KEY, from: null, to: value, bytes: 0, expectsKnown: true };
      });
    case "workload":
      // The workload replaces these operations by its own. The first change of a key often has a race of its own.
      return planTogether("client", "register", random, CLIENTS, (client, step) => {
        const key = `${KEY}${Math.ceil(step / 4)}`;
        return random.chance(1, 6) ? { op: "read", key } : { op: "write", key, value: `${client}-${step}`, bytes: 0 };
      });
  }
}
