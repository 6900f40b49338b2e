import type { Drain } from "../../host/drain.ts";
import type { Duration } from "../../host/time.ts";
import { SampleRecorder } from "../../explain/facts/sample-recorder.ts";
import { machinesOf, type Machines } from "../../explain/facts/machines.ts";
import { NewsReader } from "../../explain/picture/run-news.ts";
import { GrowingRun } from "../../runs/growing-run.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { nextAppTurn, planOfSession } from "../playground/session-plan.ts";
import { isBusy, MAX_UNTIL, topologyOf, type Session } from "../playground/session.ts";
import type { Stretch, StretchRequest } from "./messages.ts";
import { StateRecorder } from "../../explain/facts/state-recorder.ts";

interface Kept {
  /** The session, with only the actions that have been added to the run. */
  session: Session;
  /** The time up to which the initial plan already contained the background client's requests. */
  readonly planned: Duration;
  readonly run: GrowingRun;
  readonly machines: Machines;
  readonly records: readonly TraceRecord[];
  readonly reader: NewsReader;
}

/**
 * Keeps the run of a playground's session alive between requests, so that an act costs the same however long it has
 * run.
 */
export class LiveSession {
  private readonly drain: Drain;
  private kept: Kept | undefined;

  constructor(drain: Drain) {
    this.drain = drain;
  }

  /** Advances the kept run if the session continues it, and otherwise starts a new run. @throws RunStoppedError */
  async stretch(request: StretchRequest): Promise<Stretch> {
    const before = this.kept;
    // Forget the run until this request succeeds, because a run that has thrown cannot be continued.
    this.kept = undefined;
    const goesOn = before !== undefined && continues(request, before) && (await runOn(before, request));
    const kept = goesOn ? before : await this.runFromStart(request);
    this.kept = kept;
    const { run, machines, reader } = kept;
    const { reached, faultsFrom, fingerprint } = run;
    return { isNew: !goesOn, machines, news: reader.next(), reached, faultsFrom, fingerprint };
  }

  private async runFromStart(request: StretchRequest): Promise<Kept> {
    const { session, to } = request;
    const planned = request.planned ?? Math.max(to, session.acts.at(-1)?.at ?? 0);
    const topology = topologyOf(session);
    const plan = planUpTo(session, planned);
    const { nodes, disks, clients } = machinesOf(topology, plan);
    const trace = new SampleRecorder([...nodes, ...disks, ...clients]);
    const { records, stateSamples } = trace;
    const recorder = new StateRecorder(records, nodes);
    const run = new GrowingRun(topology, plan, {
      drain: this.drain,
      trace,
      onStep: (inspect, now, _ran, event) => {
        recorder.sample(inspect);
        trace.sample(inspect, now, event);
      },
    });
    await run.runTo(request.planned === undefined ? planned : to);
    const reader = new NewsReader({ records, stateSamples, states: recorder.states });
    return { session, planned, run, machines: { nodes, disks, clients }, records, reader };
  }
}

function planUpTo(session: Session, time: Duration): Plan {
  return planOfSession({ ...session, until: MAX_UNTIL }, time);
}

function continues({ session, known }: StretchRequest, kept: Kept): boolean {
  const { design, nodes, shards, acts } = kept.session;
  return (
    known === kept.run.reached &&
    session.design === design &&
    session.nodes === nodes &&
    session.shards === shards &&
    (session.acts[acts.length]?.at ?? Infinity) > known &&
    JSON.stringify(session.acts.slice(0, acts.length)) === JSON.stringify(acts)
  );
}

/**
 * Advances the run. Each user action and background request is added only just before it is due, because the user may
 * still change later ones.
 *
 * @returns false if the run cannot follow the session
 */
async function runOn(kept: Kept, { session, to, maxRecords = Infinity }: StretchRequest): Promise<boolean> {
  const { run, records } = kept;
  const enough = records.length + maxRecords;
  const isEnough = (): boolean => records.length >= enough;
  for (;;) {
    const { acts } = kept.session;
    const next = Math.min(
      session.acts[acts.length]?.at ?? Infinity,
      isBusy(acts) ? nextAppTurn(Math.max(run.reached, kept.planned)) : Infinity,
    );
    await run.runTo(Math.min(to, next - 1), isEnough);
    if (next > to || run.reached < next - 1) return true;
    kept.session = { ...session, acts: session.acts.filter(({ at }) => at <= next) };
    if (!run.grow(planUpTo(kept.session, next))) return false;
    await run.runTo(next);
  }
}
