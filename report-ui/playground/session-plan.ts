import { MILLISECOND, SECOND, type Duration } from "../../host/time.ts";
import type { FaultSubject, PlannedFault } from "../../runs/faults/fault.ts";
import { PLAN_SCHEMA, type ClientPlan, type ClientStep, type Plan } from "../../runs/plan.ts";
import { machines } from "../../scenarios/machines.ts";
import { isBusy, KEYS, outagesOf, serversOf, type Act, type Session } from "./session.ts";

/** The machines of the client in the background, and of the reader's requests. */
export const APP = "app";
export const USER = "user";

/** The client in the background gives up each request before its next one is due, so none pile up. */
const APP_EVERY: Duration = 500 * MILLISECOND;
const APP_PATIENCE: Duration = 400 * MILLISECOND;
const USER_PATIENCE: Duration = 2 * SECOND;
/** With these sizes, a few writes fill a memtable, so that flushes and compactions can be watched. */
const VALUE_BYTES = 200;
const ENGINE = { writeBufferBytes: 1_024, level0CompactionTrigger: 3 };
/** Replicas of a shared disk poll it less often than by default, or the picture would show little else. */
const SETTINGS = { pullPeriod: 500 * MILLISECOND };
/** The time for the last requests, and for the final check. */
const LAST_ANSWERS: Duration = 10 * SECOND;
const FINAL_CHECK: Duration = 300 * SECOND;

/**
 * Returns the plan of a session. Another act, or a later end, changes nothing that happens before it: each request and fault
 * has a fixed time, and all machines exist from the start.
 */
export function planOfSession(session: Session): Plan {
  const { design, nodes, until } = session;
  return {
    schema: PLAN_SCHEMA,
    scenario: "playground",
    topology: design,
    seed: 1,
    cluster: { replicas: nodes - 1, engine: ENGINE, settings: SETTINGS },
    ...machines("ssd"),
    clients: clientsOf(session),
    faults: faultsOf(session),
    unbounded: true,
    healing: { after: until + LAST_ANSWERS, core: 0 },
    limit: until + FINAL_CHECK,
  };
}

function clientsOf({ acts, until }: Session): ClientPlan[] {
  const onUser = (name: string, step: ClientStep): ClientPlan => ({
    name,
    workload: "register",
    patience: USER_PATIENCE,
    machine: USER,
    steps: [step],
  });
  const last: ClientStep = { wait: 0, at: until, operation: { op: "read", key: KEYS[0] } };
  return [
    { name: APP, workload: "register", patience: APP_PATIENCE, steps: appSteps(acts, until) },
    // Keeps the reader's machine, and so the run, alive.
    onUser(USER, last),
    // Each request is a client of its own, so that one which gets no answer does not hold up the next.
    ...userSteps(acts).map((step, place) => onUser(`request-${place + 1}`, step)),
  ];
}

/**
 * Writes a1 and b1, reads a1, writes a2 and b2, and so on. No key is written twice, because a later write would hide the loss of
 * an earlier one from every check. The two letters make tables overlap, so that compactions have something to merge.
 */
function appSteps(acts: readonly Act[], until: Duration): ClientStep[] {
  const times = Array.from({ length: Math.ceil(until / APP_EVERY) }, (_, turn) => turn * APP_EVERY + MILLISECOND);
  return times
    .filter((at) => isBusy(acts.filter((act) => act.at <= at)))
    .map((at, turn): ClientStep => {
      const round = Math.floor(turn / 3) + 1;
      if (turn % 3 < 2) return { wait: 0, at, operation: write(`${turn % 3 === 0 ? "a" : "b"}${round}`, round) };
      return { wait: 0, at, operation: { op: "read", key: `a${round}` } };
    });
}

function userSteps(acts: readonly Act[]): ClientStep[] {
  let [writes, replicaReads] = [0, 0];
  return acts.flatMap((act): ClientStep[] => {
    if (!("key" in act)) return [];
    const { at, key, kind } = act;
    if (kind === "write") return [{ wait: 0, at, operation: write(key, ++writes) }];
    const read = { wait: 0, at, operation: { op: "read", key } } as const;
    return [kind === "read" ? read : { ...read, target: { role: "replica", choice: replicaReads++ } }];
  });
}

function write(key: string, value: number): ClientStep["operation"] {
  return { op: "write", key, value: String(value), bytes: VALUE_BYTES };
}

function faultsOf(session: Session): PlannedFault[] {
  const { acts, until } = session;
  const { nodes, all } = serversOf(session);
  const subject = (host = ""): FaultSubject =>
    nodes.includes(host) ? { role: "node", choice: nodes.indexOf(host) } : { role: "disk", choice: 0 };
  // What the reader has not repaired lasts until the healing.
  const outages = outagesOf(acts, all).map(({ hosts: [host, other], from, to = until + FINAL_CHECK }): PlannedFault => {
    const when = { at: from, lasts: to - from, duringWrite: false };
    return other === undefined
      ? { ...when, on: subject(host), fault: { kind: "power-loss" } }
      : { ...when, on: { ...subject(host), and: subject(other) }, fault: { kind: "partition", shape: "between" } };
  });
  const steps = acts.flatMap((act): PlannedFault[] => {
    if (act.kind !== "operate") return [];
    const { at, host, action } = act;
    return [{ at, lasts: 0, duringWrite: false, on: subject(host), fault: { kind: "operator", action } }];
  });
  return [...outages, ...steps].sort((one, other) => one.at - other.at);
}
