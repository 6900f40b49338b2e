import { batch, computed, signal, type Signal } from "@preact/signals";
import { MICROSECOND, MILLISECOND, SECOND, type Duration } from "../../host/time.ts";
import { Film } from "../../report/picture/film.ts";
import { momentAtTime, timeOf } from "../../report/picture/history.ts";
import type { Engine } from "../engine-room/engine.ts";
import type { Recording, RunOutcome } from "../engine-room/messages.ts";
import { APP, planOfSession, USER } from "./session-plan.ts";
import { MAX_ACTS, MAX_UNTIL, type Deed, type Session } from "./session.ts";

/** Milliseconds for one beat of the film at the normal speed. */
const BEAT = 110;
/** Where more beats than this lie within {@link AROUND} of the time shown, they are played faster, so that time keeps moving. */
const MAX_BEATS = 50;
const AROUND: Duration = 250 * MILLISECOND;
/** A new cluster is first shown at this time, when its logs are no longer empty. */
const OPENING: Duration = 1_400 * MILLISECOND;
/** The run is made longer when less than this is left of it. */
const RESERVE: Duration = 2 * SECOND;

/** A session's run. */
export interface Take {
  readonly session: Session;
  readonly outcome: RunOutcome;
  readonly recording: Recording;
  readonly film: Film;
}

/**
 * A cluster that seems to run as one watches. In truth its future has been run already. Each act runs the plan again, which
 * gives the same past and another future.
 */
export class LiveRun {
  readonly session: Signal<Session>;
  /** The latest run. It lags behind the session while the worker is busy. */
  readonly take = signal<Take | undefined>(undefined);
  readonly problem = signal<string | undefined>(undefined);
  /** The place in the film; see report/picture/history.ts. */
  readonly moment = signal(0);
  /** The time shown, counted like the times of acts. */
  readonly now = signal<Duration>(0);
  readonly playing = signal(true);
  /** A factor. */
  readonly speed = signal(1);
  /** The number of acts that have happened. Others follow only while the reader watches again. */
  readonly done = computed(() => this.session.value.acts.filter(({ at }) => at <= this.now.value).length);
  /** Whether the film does not show the latest acts yet. */
  readonly isBehind = computed(() => this.take.value?.session.acts !== this.session.value.acts);
  readonly isOver = computed(() => this.now.value >= MAX_UNTIL - RESERVE || this.done.value >= MAX_ACTS);
  private readonly engine: Engine;
  private isRunning = false;
  private isDisposed = false;
  /** With a fraction, also where the picture shows whole beats only. */
  private place = 0;

  /** Begins at the session's last act. */
  constructor(engine: Engine, session: Session) {
    this.engine = engine;
    this.session = signal(session);
    this.now.value = session.acts.at(-1)?.at ?? Math.min(OPENING, endOf(session));
    void this.catchUp();
  }

  /** Formats a time of the session as true time, which the texts of findings use. */
  clockAt(time: Duration): string {
    return `${(((this.take.value?.outcome.faultsFrom ?? 0) + time) / SECOND).toFixed(3)} s`;
  }

  /** Does something at the time shown. It replaces whatever was done later. */
  act(deed: Deed): void {
    if (this.isOver.peek()) return;
    const session = this.session.peek();
    const at = this.now.peek() + MICROSECOND;
    this.change({ ...session, acts: [...session.acts.slice(0, this.done.peek()), { ...deed, at }] }, at);
  }

  /** Takes back the last act, and returns to its time. */
  undo(): void {
    const session = this.session.peek();
    const last = session.acts.at(-1);
    if (last === undefined) return;
    this.change({ ...session, acts: session.acts.slice(0, -1) }, Math.min(last.at, this.now.peek()));
  }

  /** Goes to a time, as far as the run reaches. */
  goTo(time: Duration): void {
    const take = this.take.peek();
    this.now.value = Math.max(0, Math.min(time, endOf(take?.session ?? this.session.peek())));
    if (take === undefined || this.isBehind.peek()) return;
    this.moment.value = this.place = momentAtTime(take.outcome.faultsFrom + this.now.peek(), take.recording.records);
    this.extend();
  }

  /** Goes to the next beat, and stays there. */
  step(): void {
    this.playing.value = false;
    const take = this.take.peek();
    if (take === undefined || this.isBehind.peek()) return;
    this.moveTo(take, take.film.momentAt(Math.floor(take.film.beatOf(this.place)) + 1), Infinity, false);
  }

  /**
   * Plays on: a beat at a time, but never faster than the clock, or a timeout would be over before anybody could react.
   *
   * @param isStill whether messages jump from beat to beat instead of travelling
   */
  advance(milliseconds: number, isStill: boolean): void {
    const take = this.take.peek();
    if (take === undefined || this.isBehind.peek() || !this.playing.peek()) return;
    const passed = milliseconds * this.speed.peek();
    const { film, outcome, recording } = take;
    const beatAt = (offset: Duration): number =>
      film.beatOf(momentAtTime(outcome.faultsFrom + this.now.peek() + offset, recording.records));
    const haste = Math.max(1, (beatAt(AROUND) - beatAt(-AROUND)) / MAX_BEATS);
    const next = film.momentAt(film.beatOf(this.place) + (haste * passed) / BEAT);
    this.moveTo(take, next, Math.round((passed / 1_000) * SECOND), isStill);
  }

  dispose(): void {
    this.isDisposed = true;
    // Otherwise, the engine may already be busy for another screen.
    if (this.isRunning) this.engine.cancel();
  }

  private moveTo(
    { film, recording, outcome, session }: Take,
    wanted: number,
    atMost: Duration,
    isStill: boolean,
  ): void {
    const latest = Math.min(this.now.peek() + atMost, endOf(session));
    const time = timeOf(wanted, recording.records) - outcome.faultsFrom;
    this.place = time <= latest ? wanted : momentAtTime(outcome.faultsFrom + latest, recording.records);
    batch(() => {
      this.now.value = Math.max(this.now.peek(), Math.min(time, latest));
      this.moment.value = isStill
        ? Math.max(this.moment.peek(), film.momentAt(Math.floor(film.beatOf(this.place))))
        : this.place;
    });
    this.extend();
  }

  private extend(): void {
    const [session, now] = [this.session.peek(), this.now.peek()];
    if (session.until - now > RESERVE || session.until >= MAX_UNTIL) return;
    // A long run takes long to repeat, so it needs a larger reserve.
    const until = Math.ceil((now + RESERVE + Math.max(3 * SECOND, now / 4)) / SECOND) * SECOND;
    this.change({ ...session, until: Math.min(until, MAX_UNTIL) }, now);
  }

  private change(session: Session, now: Duration): void {
    batch(() => {
      this.session.value = session;
      this.now.value = now;
    });
    void this.catchUp();
  }

  /** Runs the latest session. A run under way is not cancelled, because starting another worker takes longer than waiting. */
  private async catchUp(): Promise<void> {
    if (this.isRunning) return;
    this.isRunning = true;
    const session = this.session.peek();
    const answer = await this.engine.run(
      { subject: { plan: planOfSession(session) }, wanted: "recording" },
      () => undefined,
    );
    this.isRunning = false;
    if (this.isDisposed) return;
    if (answer.type === "refused") this.problem.value = answer.reason;
    else if (answer.type === "cancelled" || session.acts !== this.session.peek().acts) await this.catchUp();
    else {
      this.show(session, answer.outcome);
      if (session !== this.session.peek()) await this.catchUp();
    }
  }

  private show(session: Session, outcome: RunOutcome): void {
    const recording = outcome.recording as Recording;
    const machines = [...recording.machines.nodes, APP, USER];
    const wasBehind = this.isBehind.peek();
    batch(() => {
      this.problem.value = undefined;
      this.take.value = { session, outcome, recording, film: new Film(recording, { machines }) };
      if (wasBehind) this.goTo(this.now.peek());
    });
  }
}

/** The last time that may be shown: from `until` on, a longer run would differ, and an act must come before that. */
function endOf({ until }: Session): Duration {
  return until - MILLISECOND;
}
