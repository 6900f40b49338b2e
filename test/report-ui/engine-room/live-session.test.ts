import fc from "fast-check";
import { expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import type { RandomStream } from "../../../host/random.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { LiveSession } from "../../../report-ui/engine-room/live-session.ts";
import type { Stretch } from "../../../report-ui/engine-room/messages.ts";
import { planOfSession } from "../../../report-ui/playground/session-plan.ts";
import {
  KEYS,
  MODES,
  newSession,
  serversOf,
  topologyOf,
  untilAfter,
  type UserAction,
  type Session,
} from "../../../report-ui/playground/session.ts";
import { parsePlan } from "../../../runs/plans/plan-schema.ts";
import { runPlan } from "../../../scenarios/definition/run-plan.ts";
import { NamedStream } from "../../../sim/random.ts";
import { RetainedTrace, type TraceRecord } from "../../../sim/trace.ts";

const drain = new NodeDrain();

function drawUserAction(random: RandomStream, session: Session): UserAction {
  const pick = <T>(items: readonly T[]): T => items[random.below(items.length)] as T;
  const { nodes, all } = serversOf(session);
  const [key, host, node] = [pick(KEYS), pick(all), pick(nodes)];
  const others = all.filter((other) => other !== host);
  return pick<UserAction>([
    { kind: "write", key },
    { kind: "write", key },
    { kind: "read", key },
    { kind: "read", key, from: node },
    { kind: pick(["off", "on"]), host },
    { kind: pick(["isolate", "rejoin"]), host },
    { kind: pick(["repair", "repair", "busy", "quiet"]) },
    { kind: "operate", host: node, action: pick(["flush", "compact"]) },
    { kind: "drop", host, packet: 1 + random.below(2_000) },
    ...others.slice(0, 1).map((other): UserAction => ({ kind: pick(["cut", "heal"]), host, other })),
    ...topologyOf(session)
      .actions.filter(({ name }) => ["promote", "transfer-leader", "move-shard"].includes(name))
      .map(({ name }): UserAction => ({ kind: "operate", host: node, action: name })),
  ]);
}

/** A page's side of a live session. */
class Watcher {
  session: Session;
  records: TraceRecord[] = [];
  last: Stretch | undefined;
  runs = 0;
  private readonly live = new LiveSession(drain);

  constructor(session: Session) {
    this.session = session;
  }

  get reached(): number {
    return this.last?.reached ?? 0;
  }

  async runTo(to: number, maxRecords?: number): Promise<void> {
    const { session } = this;
    this.last = await this.live.stretch({ wanted: "stretch", session, known: this.last?.reached, to, maxRecords });
    if (this.last.isNew) [this.records, this.runs] = [[], this.runs + 1];
    this.records = this.records.concat(this.last.news.records);
  }

  act(userAction: UserAction): Promise<void> {
    const at = this.reached + 1;
    this.session = { ...this.session, acts: [...this.session.acts, { ...userAction, at }] };
    return this.runTo(at);
  }

  /** Runs the session's plan as a terminal would, and compares it with what was watched. */
  async expectReplayToAgree(): Promise<void> {
    const plan = parsePlan(
      JSON.parse(JSON.stringify(planOfSession({ ...this.session, until: untilAfter(this.reached) }))),
    );
    const trace = new RetainedTrace();
    const limit = (this.last?.faultsFrom ?? 0) + this.reached;
    const { fingerprint } = await runPlan({ ...plan, limit }, { drain, trace, unmeasured: true });
    expect(this.records).toEqual(trace.records);
    expect(this.last?.fingerprint).toBe(fingerprint);
  }
}

test.each(Object.values(MODES).flat())(
  "on %s, a run that grows act by act is the run of its plan from the start",
  { tags: ["slow"] },
  async (design) => {
    const random = new NamedStream(`${fc.sample(fc.nat(), 1)[0]}/${design}`);
    const watcher = new Watcher(newSession(design, 3 + random.below(2)));
    await watcher.runTo(0);
    await watcher.act({ kind: "busy" });
    for (let act = 0; act < 30; act++) {
      // A short stretch ends in the middle of what the last act has caused.
      const maxRecords = random.below(2) === 0 ? 1 + random.below(20) : undefined;
      await watcher.runTo(watcher.reached + random.below(600 * MILLISECOND), maxRecords);
      await watcher.act(drawUserAction(random, watcher.session));
    }
    await watcher.runTo(watcher.reached + SECOND);
    expect(watcher.runs).toBe(1);
    await watcher.expectReplayToAgree();
  },
);

test("an act in the very nanosecond of another event makes the run begin again, so that their order is that of a replay", async () => {
  const watcher = new Watcher(newSession("single"));
  // A run looks every 10 ms whether its next phase can begin.
  await watcher.runTo(10 * MILLISECOND - 1);
  await watcher.act({ kind: "write", key: "x" });
  await watcher.runTo(SECOND);
  expect(watcher.runs).toBe(2);
  await watcher.expectReplayToAgree();
});
