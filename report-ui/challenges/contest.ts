import { computed, effect, signal, type ReadonlySignal } from "@preact/signals";
import type { Duration } from "../../host/time.ts";
import type { Referee } from "../engine-room/engine.ts";
import type { Session } from "../playground/session.ts";
import type { Ruling } from "./attempt.ts";
import type { ChallengeId } from "./challenge.ts";
import { onRaft, RAFT } from "./on-raft.ts";

/** A session, and what came of it. */
export interface RuledSession {
  readonly session: Session;
  readonly ruling: Ruling;
}

/**
 * Watches a live run, and judges the attempt after each action of the user. Judging uses a separate worker, so that it
 * never delays the live run.
 */
export class Contest {
  /**
   * The winning ruling, or else the ruling on the latest actions. It is set only once playback has reached the events
   * that it describes.
   */
  readonly shown: ReadonlySignal<RuledSession | undefined>;
  /** What came of the winning acts on Raft, if the reader has asked. */
  readonly repeated = signal<RuledSession | undefined>(undefined);
  readonly problem = signal<string | undefined>(undefined);
  private readonly latest = signal<RuledSession | undefined>(undefined);
  private readonly engine: Referee;
  private readonly challenge: ChallengeId;
  private readonly stop: () => void;
  /** Requests are queued, because cancelling a request terminates the worker, and a new worker would have to start. */
  private queue: Promise<unknown> = Promise.resolve();
  private isDisposed = false;

  constructor(
    engine: Referee,
    challenge: ChallengeId,
    live: { readonly session: ReadonlySignal<Session>; readonly now: ReadonlySignal<Duration> },
  ) {
    this.engine = engine;
    this.challenge = challenge;
    const acts = computed(() => live.session.value.acts);
    this.shown = computed(() => {
      const judged = this.latest.value;
      if (judged === undefined) return undefined;
      const own = judged.session.acts;
      // A win stays valid after further actions, which therefore need not be judged.
      const counts = judged.ruling.isWon
        ? own.every(({ at, kind }, place) => at === acts.value[place]?.at && kind === acts.value[place].kind)
        : own === acts.value;
      return counts && live.now.value >= Math.max(judged.ruling.since, own.at(-1)?.at ?? 0) ? judged : undefined;
    });
    this.stop = effect(() => {
      const wanted = acts.value;
      if (this.shown.peek()?.ruling.isWon === true) return;
      this.latest.value = this.repeated.value = undefined;
      if (wanted.length === 0) return;
      const isWanted = (): boolean => acts.peek() === wanted;
      void this.judge(live.session.peek(), isWanted).then((judged) => {
        if (isWanted()) this.latest.value = judged;
      });
    });
  }

  /** Judges the same acts on Raft. */
  async repeatOnRaft({ session, ruling }: RuledSession): Promise<void> {
    const isWanted = (): boolean => this.latest.peek()?.session === session;
    const untouched = await this.judge({ ...session, design: RAFT, acts: [] }, isWanted);
    const judged = await this.judge(onRaft(session, ruling.firstLeader, untouched?.ruling.firstLeader), isWanted);
    if (isWanted()) this.repeated.value = judged;
  }

  dispose(): void {
    this.isDisposed = true;
    this.stop();
  }

  private judge(session: Session, isWanted: () => boolean): Promise<RuledSession | undefined> {
    const judged = this.queue.then(async () => {
      if (this.isDisposed || !isWanted()) return undefined;
      const answer = await this.engine.judge({ challenge: this.challenge, session });
      this.problem.value = answer.type === "refused" ? answer.reason : undefined;
      return answer.type === "ruled" ? { session, ruling: answer.ruling } : undefined;
    });
    this.queue = judged;
    return judged;
  }
}
