import { defineScenario, hold, machines, MILLISECOND, registerClients, SECOND } from "../kit.ts";
import type { Duration, Fault, FaultSubject, PlannedFault, RandomStream, RegisterWeights } from "../kit.ts";
import { CAREFUL } from "./expectations.ts";

/**
 * The primary fails five times in a short time, and often leaves entries behind that no other node has. The next
 * primary must have everything that clients were told or have read, even if earlier writes are still being settled.
 */
export const doubleFailover = defineScenario({
  name: "double-failover",
  summary: "one primary after another fails briefly, and an operator promotes a replica at once",
  claims: ["WS-8"],
  expectations: hold(...CAREFUL, "single"),

  plan(random) {
    const limits = random("limits");
    const faults = random("faults");
    let at = 0;
    const injections = Array.from({ length: 5 }, () => {
      at += faults.between(100, 700) * MILLISECOND;
      return drawFailure(faults, at);
    }).flat();
    const weights: RegisterWeights = limits.chance(1, 2)
      ? { read: 1, write: 3, delete: 0 }
      : // Some primaries show what earlier ones have left, and write nothing themselves.
        { read: 9, write: 1, delete: 0 };
    const common = { keys: 24, bytes: [20, 100], weights } as const;
    return {
      // With small frames, replicas spend more time between two states.
      cluster: { replicas: 2, engine: {}, settings: limits.chance(1, 2) ? { frameBytes: 256 } : {} },
      ...machines(limits.pick(["nvme", "ssd"]), limits.pick(["rack", "region"])),
      clients: [
        ...registerClients(random("clients"), {
          ...common,
          name: "client",
          clients: 4,
          steps: 40,
          pause: [0, 100 * MILLISECOND],
          readFrom: "primary",
        }),
        ...registerClients(random("bounded"), {
          ...common,
          name: "bounded",
          clients: 1,
          steps: 40,
          pause: [0, 100 * MILLISECOND],
          readFrom: { role: "replica", fresh: limits.pick([20, 200]) * MILLISECOND },
        }),
        // After a failover that lost writes, replicas may refuse a session forever, so use many short sessions.
        ...registerClients(random("sessions"), {
          ...common,
          name: "session",
          clients: 8,
          steps: 5,
          pause: [0, 800 * MILLISECOND],
          readFrom: { role: "replica", fresh: "session" },
        }),
      ],
      faults: injections,
      onCall: { reaction: 20 * MILLISECOND },
      healing: { after: 60 * SECOND, core: 0 },
    };
  },
});

/** Draws how a primary fails. */
function drawFailure(random: RandomStream, at: Duration): PlannedFault[] {
  const lasts = random.between(50, 900) * MILLISECOND;
  const duringWrite = random.chance(1, 2);
  const crash: Fault = { kind: random.pick(["kill", "power-loss"] as const) };
  const primary: FaultSubject = { role: "primary", choice: 0 };
  const cutOff = (on: FaultSubject, time: Duration): PlannedFault => ({
    at,
    lasts: time,
    duringWrite,
    on,
    fault: { kind: "partition", shape: "from-nodes" },
  });
  const soon = { at: at + 80 * MILLISECOND, duringWrite: false };
  switch (random.pick(["cut-off", "crashes", "alone", "alone", "with-replica"] as const)) {
    case "cut-off":
      return [cutOff(primary, lasts)];
    case "crashes":
      return [{ at, lasts, duringWrite, on: primary, fault: crash }];
    case "alone":
      // The writes that the primary accepts while it is cut off are only in its own log.
      return [cutOff(primary, 100 * MILLISECOND), { ...soon, lasts, on: primary, fault: crash }];
    case "with-replica": {
      // For a while there is only the other replica, which lags behind. It must not be promoted.
      const choice = random.choice();
      const outage = { ...soon, lasts: lasts + 500 * MILLISECOND, fault: { kind: "kill" } } as const;
      return [
        cutOff({ role: "replica", choice }, 100 * MILLISECOND),
        { ...outage, on: primary },
        { ...outage, on: { role: "replica", choice: choice + 1 } },
      ];
    }
  }
}
