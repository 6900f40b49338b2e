import { batch, computed, signal, type Signal } from "@preact/signals";
import { MILLISECOND, SECOND, type Duration } from "../../host/time.ts";
import { Film } from "../../explain/picture/film.ts";
import { momentAtTime, timeOf } from "../../explain/facts/history.ts";
import { addNews, emptyRun } from "../../explain/picture/run-news.ts";
import type { LiveEngine } from "../engine-room/engine.ts";
import type { Stretch, StretchRequest } from "../engine-room/messages.ts";
import { Results } from "./results.ts";
import { startOf, USER, USER_TIMEOUT } from "./session-plan.ts";
import {
  isPayment,
  isRequest,
  KEYS,
  MAX_ACTS,
  MAX_UNTIL,
  PAID,
  untilAfter,
  type UserAction,
  type Session,
} from "./session.ts";

/** How many milliseconds one beat, which is one visible change in the run, takes at normal speed. */
const BEAT = 110;
/**
 * Playback speeds up if the last {@link LATELY} of simulated time had more beats than this. Otherwise the clock would
 * almost stop in busy periods.
 */
const MAX_BEATS = 40;
const LATELY: Duration = 500 * MILLISECOND;
/**
 * How far the simulation runs ahead of playback. The lead must be enough for smooth animation, but small, because a
 * user's action takes effect at the simulation's time and the picture jumps there.
 */
const AHEAD = { time: 50 * MILLISECOND, beats: 4, records: 24 };
/** The max simulated time that a single step advances while looking for a visible change. */
const LONGEST_STEP: Duration = SECOND;
/** A run from the start arrives in parts of this length, so that the page can draw and react between them. */
const PART: Duration = 5 * SECOND;
/** About the time between two quick clicks, in which a healthy cluster answers a request. */
const BETWEEN_EARLY_ACTS: Duration = 200 * MILLISECOND;
/** A request waits for the previous one in steps, up to a limit, because a broken cluster may never answer. */
const WAITING = { step: 50 * MILLISECOND, limit: SECOND };
/** The operator's steps during which the cluster is meant to go on serving, so that a request must be able to meet them. */
const ONLINE_STEPS: ReadonlySet<string> = new Set(["move-shard", "transfer-leader"]);
/** The latest time that can be shown. The remaining seconds of the plan are for the answers to the last requests. */
const END: Duration = MAX_UNTIL - 3 * SECOND;

/** The part of a run that has been simulated so far. Its members are extended in place. */
export interface Take {
  readonly run: ReturnType<typeof emptyRun>;
  readonly film: Film;
  readonly results: Results;
  /** True time from which the times of the session count. */
  readonly faultsFrom: number;
}

/**
 * A cluster that is simulated in a worker while the user watches. A user's action (`Act`) extends the run. Acting in
 * the past or undoing an action requires a new run from the start, because a running simulation cannot be snapshotted.
 */
export class LiveRun {
  readonly session: Signal<Session>;
  /** The session's actions. Unlike `session`, this signal does not change merely because time passes. */
  readonly acts = computed(() => this.session.value.acts);
  readonly take = signal<Take | undefined>(undefined);
  readonly problem = signal<string | undefined>(undefined);
  /** The place in the film; see explain/facts/history.ts. */
  readonly moment = signal(0);
  /** The time shown, counted like the times of acts. */
  readonly now = signal<Duration>(0);
  readonly trueTime = computed(() => (this.take.value?.faultsFrom ?? 0) + this.now.value);
  /** How far the run has come. */
  readonly reached = signal<Duration>(0);
  readonly playing = signal(true);
  /** The playback speed, as a multiple of the normal speed. */
  readonly speed = signal(1);
  /** The number of actions up to the time shown. There are later actions only if the user has rewound. */
  readonly done = computed(() => this.acts.value.findLastIndex(({ at }) => at <= this.now.value) + 1);
  /** Whether the reader has asked for something that the picture does not show yet. */
  readonly isBehind = signal(true);
  /** Whether the reader has gone back, and the film has not caught up with the run since. */
  readonly isInPast = signal(false);
  /** The progress of a rerun from the start, while one is under way. The previous run stays on screen meanwhile. */
  readonly rerun = signal<{ readonly reached: Duration; readonly end: Duration } | undefined>(undefined);
  readonly isOver = computed(() => this.now.value >= END || this.done.value >= MAX_ACTS);
  private readonly engine: LiveEngine;
  /**
   * The queue of user commands. Each waits until the worker is idle, because only then is the simulation's time known.
   */
  private readonly wishes: (() => Promise<void>)[] = [];
  private isWorking = false;
  private hasActed = false;
  private isDisposed = false;
  /** The exact playback position. Unlike `moment`, it also advances between beats when animation is off. */
  private place = 0;

  /** Begins at the session's last act. */
  constructor(engine: LiveEngine, session: Session) {
    this.engine = engine;
    this.session = signal(session);
    this.now.value = session.acts.at(-1)?.at ?? startOf(session.design);
    this.wish(() => this.runFromStart(this.now.peek()));
  }

  /**
   * Performs an action at the time shown, and discards all later actions. Playback is much slower than the clock while
   * messages travel, so a request or an operator's step first waits for the answer to the previous one. A fault does not
   * wait, and only payments wait during a pause, so that the user can still interrupt a request.
   */
  act(userAction: UserAction): void {
    // The clock stands still while the cluster starts. Space out the actions from that period, or they would all happen
    // at once and could be reordered.
    if (this.take.peek() === undefined && this.hasActed) this.skip(BETWEEN_EARLY_ACTS);
    this.hasActed = true;
    const waits =
      isPayment(userAction) || (this.playing.peek() && (isRequest(userAction) || isOperatorStep(userAction)));
    this.wish(async () => {
      if (this.isOver.peek()) return;
      if (waits && !this.isInPast.peek()) await this.runUntilAnswered(userAction);
      const at = (this.isInPast.peek() ? this.now.peek() : this.reached.peek()) + 1;
      const session = this.session.peek();
      const acts = [...session.acts.slice(0, this.done.peek()), { ...userAction, at }];
      this.session.value = { ...session, acts, until: untilAfter(at) };
      await (at > this.reached.peek() ? this.run(at, undefined, at) : this.runFromStart(at));
    });
  }

  /** Takes back the last act, and returns to its time. */
  undo(): void {
    this.wish(this.takeBack);
  }

  /** Shows a time that the run has reached. */
  goTo(time: Duration): void {
    this.wish(() => Promise.resolve(this.show(time)));
  }

  skip(duration: Duration): void {
    this.wish(async () => {
      const time = Math.min(this.now.peek() + duration, END);
      if (time > this.reached.peek()) await this.run(time);
      this.show(time);
    });
  }

  /** Stops where the run is, so that the next act happens exactly at the moment shown. */
  pause(): void {
    this.playing.value = false;
    this.wish(() => Promise.resolve(this.isInPast.peek() ? undefined : this.show(this.reached.peek())));
  }

  /** Pauses at the moment shown, even if the simulation is ahead, so that a message stays where the user saw it. */
  freeze(): void {
    this.playing.value = false;
    this.wish(() => Promise.resolve(void (this.isInPast.value = this.now.peek() < this.reached.peek())));
  }

  /** Goes to the next beat, and stays there. */
  step(): void {
    if (this.playing.peek()) return this.pause();
    this.wish(async () => {
      const limit = Math.min(this.now.peek() + LONGEST_STEP, END);
      while (this.nextBeat() === undefined && this.reached.peek() < limit && this.canRun) await this.run(limit, 1);
      const [take, beat] = [this.take.peek(), this.nextBeat()];
      if (take === undefined || beat === undefined) this.show(limit);
      else this.moveTo(timeOf(beat, take.run.records) - take.faultsFrom, beat, beat);
    });
  }

  /**
   * Advances playback beat by beat. Simulated time never passes faster than real time multiplied by the speed, or
   * timeouts would expire before the user could react.
   *
   * @param isStill whether messages jump from beat to beat instead of being animated
   */
  advance(milliseconds: number, isStill: boolean): void {
    const take = this.take.peek();
    if (take === undefined || this.isBehind.peek() || !this.playing.peek()) return;
    const { film, faultsFrom, run } = take;
    const [now, passed] = [this.now.peek(), milliseconds * this.speed.peek()];
    const momentAt = (time: Duration): number => momentAtTime(faultsFrom + time, run.records);
    const beat = film.beatOf(this.place);
    const haste = Math.max(1, (beat - film.beatOf(momentAt(Math.max(0, now - LATELY)))) / MAX_BEATS);
    const wanted = film.momentAt(beat + (haste * passed) / BEAT);
    const byBeats = this.nextBeat() === undefined ? Infinity : timeOf(wanted, run.records) - faultsFrom;
    const byClock = Math.min(now + Math.round(passed * MILLISECOND), this.reached.peek());
    const place = Math.max(this.place, byBeats <= byClock ? wanted : momentAt(byClock));
    const moment = isStill ? Math.max(this.moment.peek(), film.momentAt(Math.floor(film.beatOf(place)))) : place;
    this.moveTo(Math.max(now, Math.min(byBeats, byClock)), place, moment);
    void this.work();
  }

  dispose(): void {
    this.isDisposed = true;
  }

  private get canRun(): boolean {
    return !this.isDisposed && this.problem.peek() === undefined;
  }

  private nextBeat(): number | undefined {
    const film = this.take.peek()?.film;
    return film?.beats[Math.floor(film.beatOf(this.place)) + 1];
  }

  private wish(wish: () => Promise<void>): void {
    this.wishes.push(wish);
    this.isBehind.value = true;
    void this.work();
  }

  private async work(): Promise<void> {
    if (this.isWorking) return;
    this.isWorking = true;
    while (!this.isDisposed) {
      const wish = this.wishes.shift();
      this.isBehind.value = wish !== undefined;
      const lead = AHEAD.time * this.speed.peek();
      if (wish !== undefined) await wish();
      else if (!this.isShortOf(lead)) break;
      else await this.run(Math.min(this.now.peek() + 2 * lead, END), AHEAD.records);
    }
    this.isWorking = false;
  }

  /** Whether the film is about to catch up with the run. */
  private isShortOf(lead: Duration): boolean {
    const film = this.take.peek()?.film;
    if (film === undefined || !this.playing.peek() || !this.canRun) return false;
    const beats = film.beats.length - 1 - film.beatOf(this.place);
    return this.reached.peek() < Math.min(this.now.peek() + lead, END) && beats < AHEAD.beats;
  }

  private async runUntilAnswered(next: UserAction): Promise<void> {
    const last = this.acts.peek().at(-1);
    if (last === undefined || (isRequest(next) && last.kind === "operate" && ONLINE_STEPS.has(last.action))) return;
    // A payment waits until the last one has timed out, or it would lose its answers together with that one.
    const limit = Math.min(last.at + (isPayment(last) ? USER_TIMEOUT + WAITING.step : WAITING.limit), END);
    while (this.isLastActOpen() && this.reached.peek() < limit && this.canRun) {
      await this.run(Math.min(this.reached.peek() + WAITING.step, limit));
    }
  }

  /** Whether the last action is a request or an operator's step, and has no answer yet. */
  private isLastActOpen(): boolean {
    const [acts, results] = [this.acts.peek(), this.take.peek()?.results];
    const last = acts.at(-1);
    if (last === undefined || results === undefined) return false;
    if (isRequest(last)) return results.requests[acts.filter(isRequest).length - 1]?.answer === undefined;
    return isOperatorStep(last) && !results.replies.has(`operator-${acts.filter(isOperatorStep).length}`);
  }

  private readonly takeBack = async (): Promise<void> => {
    if (this.acts.peek().length > 0) await this.runFromStart(this.dropLastAct(this.now.peek()));
  };

  /** Removes the last action. @returns `time`, or the time of that action if it is earlier */
  private dropLastAct(time: Duration): Duration {
    const session = this.session.peek();
    const last = session.acts.at(-1);
    if (last === undefined) return time;
    this.session.value = { ...session, acts: session.acts.slice(0, -1), until: untilAfter(last.at) };
    return Math.min(last.at, time);
  }

  /** Reruns the session from the start, and then shows `time`. Another undo in the meantime restarts the rerun. */
  private async runFromStart(time: Duration): Promise<void> {
    let [shown, known, take]: [Duration, Duration | undefined, Take | undefined] = [time, undefined, undefined];
    for (;;) {
      for (; this.wishes[0] === this.takeBack; this.wishes.shift())
        [shown, known] = [this.dropLastAct(shown), undefined];
      const session = this.session.peek();
      const end = Math.max(shown, session.acts.at(-1)?.at ?? 0);
      const to: Duration = Math.min(end, (known ?? 0) + PART);
      if (to < end || known !== undefined) this.rerun.value = { reached: known ?? 0, end };
      const stretch = await this.ask({ wanted: "stretch", session, known, to, planned: end });
      if (stretch === undefined) break;
      [take, known] = [extended(take, stretch, session), stretch.reached];
      if (to < end) continue;
      this.present(take, known, shown);
      break;
    }
    this.rerun.value = undefined;
  }

  /** @param shown the time to show together with the answer */
  private async run(to: Duration, maxRecords?: number, shown?: Duration): Promise<void> {
    const known = this.take.peek() === undefined ? undefined : this.reached.peek();
    const stretch = await this.ask({ wanted: "stretch", session: this.session.peek(), known, to, maxRecords });
    if (stretch === undefined) return;
    const take = extended(this.take.peek(), stretch, this.session.peek());
    this.present(take, stretch.reached, shown ?? (stretch.isNew ? this.now.peek() : undefined));
  }

  /** @returns undefined if the run cannot go on, or is no longer wanted */
  private async ask(request: StretchRequest): Promise<Stretch | undefined> {
    const answer = await this.engine.stretch(request);
    if (this.isDisposed) return undefined;
    if (answer.type === "stretch") return answer;
    this.problem.value = answer.type === "refused" ? answer.reason : answer.type;
    return undefined;
  }

  private present(take: Take, reached: Duration, shown: Duration | undefined): void {
    batch(() => {
      this.take.value = take;
      this.reached.value = reached;
      this.problem.value = undefined;
      this.isInPast.value = false;
      if (shown !== undefined) this.show(shown);
    });
  }

  private show(wanted: Duration): void {
    const take = this.take.peek();
    if (take === undefined) return;
    const time = Math.max(0, Math.min(wanted, this.reached.peek()));
    // At the end of the run so far, include the state changes after the last trace record, which have the same time.
    const last = time === this.reached.peek() ? (take.film.beats.at(-1) ?? 0) : 0;
    const moment = Math.max(last, momentAtTime(take.faultsFrom + time, take.run.records));
    this.isInPast.value = time < this.reached.peek();
    this.moveTo(time, moment, moment);
  }

  private moveTo(time: Duration, place: number, moment: number): void {
    this.place = place;
    batch(() => {
      this.now.value = time;
      this.moment.value = moment;
      if (time >= this.reached.peek()) this.isInPast.value = false;
      const session = this.session.peek();
      if (untilAfter(time) > session.until) this.session.value = { ...session, until: untilAfter(time) };
    });
  }
}

function isOperatorStep({ kind }: UserAction): boolean {
  return kind === "operate";
}

/** Appends a newly simulated part to `former`, or returns a new `Take` if the part begins a new run. */
function extended(
  former: Take | undefined,
  { isNew, machines, news, faultsFrom }: Stretch,
  { requests }: Session,
): Take {
  const before = isNew ? undefined : former;
  const run = before?.run ?? emptyRun(machines);
  addNews(run, news);
  before?.film.extend();
  const take = before ?? {
    run,
    faultsFrom,
    film: new Film(run, { machines: [...machines.nodes, USER], keys: requests === "payments" ? [PAID] : KEYS }),
    results: new Results(),
  };
  take.results.add(news.records);
  return take;
}
