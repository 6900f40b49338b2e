/** Turns the new findings of a search into cases: it finds out what each needs, shrinks its run, and saves that. */
import { OutputError } from "../files/output-file.ts";
import { compareNeeds, findRarestNeed, type FindingNeed, type Need } from "../runs/faults/needs.ts";
import {
  hasSameTitle,
  identityOf,
  isSameFinding,
  type FindingIdentity,
} from "../runs/judge/naming/finding-identity.ts";
import { compareSeverity } from "../runs/judge/finding-table.ts";
import type { Case } from "../runs/plans/case.ts";
import { listNeeds } from "../runs/plans/plan-needs.ts";
import { hasRounds, isolateKey } from "../runs/shrink/isolate-key.ts";
import { DraftCase } from "./case-file.ts";
import { examineNeed, findAgain, proveRarerNeed, type Examined, type Examiner, type Sighting } from "./examine-need.ts";
import type { HuntRequest } from "./hunt-design.ts";
import { coversAllNeeds, type Doubt } from "./known-findings.ts";
import { caseOfRun, shrinkFailure, toCase, type FailingRun, type ShrunkFailure } from "./make-case.ts";
import { stopAtHang, summarizeRun } from "./plan-runner.ts";
import { RunRepeater } from "./run-repeater.ts";
import { compareRuns, type Attempt, type Search } from "./search.ts";

/** The smallest and mildest run that shows what a hunt has found. */
export interface SavedFinding extends ShrunkFailure {
  /** The first run with the finding. */
  readonly attempt: Attempt;
  /** The finding before it was shrunk. */
  readonly identity: FindingIdentity;
  readonly need: FindingNeed;
  /** The path of the case, or the reason why it could not be saved. */
  readonly file: string | OutputError;
}

interface Entry {
  readonly saved: SavedFinding;
  readonly draft: DraftCase;
}

/** A broken rule that has been saved and announced, but not yet examined. */
interface PendingRule {
  readonly attempt: Attempt;
  readonly found: FindingIdentity;
  /** What the search knows it by meanwhile. */
  readonly provisional: FindingIdentity;
  readonly draft: DraftCase;
}

/** Returns the identity by which a hunt knows one of its own findings. */
export function knownAs({ identity, finding, need }: Omit<SavedFinding, "file">): FindingIdentity {
  return { ...identity, name: finding.name, ...need };
}

export class CaseCollector {
  private readonly request: HuntRequest;
  private readonly search: Search;
  private readonly repeater: RunRepeater;
  private readonly examiner: Examiner;
  /** By the identities that the search knows. */
  private readonly entries = new Map<FindingIdentity, Entry>();
  /** The case of the first run that lacks only progress, while the search goes on for a worse one. */
  private readonly stall: DraftCase;
  private readonly pending: PendingRule[] = [];
  private readonly announced = new WeakSet<FindingIdentity>();

  /** @param request its runner must list the `needs` of each run */
  constructor(request: HuntRequest, search: Search) {
    this.request = request;
    this.search = search;
    this.repeater = new RunRepeater(request.design, request.interrupted);
    this.examiner = { design: request.design, run: stopAtHang(this.repeater.watch(request.run)).run };
    this.stall = new DraftCase(request.cases);
  }

  /** The findings whose needs production meets most often come first, and of those the gravest. */
  listRanked(): SavedFinding[] {
    return [...this.entries.values()]
      .map(({ saved }) => saved)
      .sort((a, b) => compareNeeds(a.need.needs, b.need.needs) || compareSeverity(a.finding, b.finding));
  }

  /** Whether a finding ends the hunt. One that only POSIX allows must not keep a user from the failures of production. */
  get hasEnded(): boolean {
    return this.request.known === undefined && this.listRanked().some(({ need }) => need.needs !== "strict-posix");
  }

  saveStall(attempt: Attempt, identity: FindingIdentity): void {
    this.saveUnshrunk(this.stall, { ...attempt, identity });
  }

  removeStall(): void {
    this.stall.remove();
  }

  /**
   * Saves the new findings of a run, such as two different crashes. Returns false if the run does not repeat.
   *
   * @param defersRules whether broken rules may wait for a call of {@link examineRules}. No experiment changes their titles
   */
  async collect(attempt: Attempt, defersRules = false): Promise<boolean> {
    const { known } = this.search;
    this.repeater.note(attempt.plan, attempt.run);
    const doubt = known.findNew(attempt.run) === undefined ? known.findDoubt(attempt.run, attempt.number) : undefined;
    if (doubt !== undefined && !(await this.settleDoubt(attempt, doubt))) return false;
    for (let next = known.findNew(attempt.run); next !== undefined; next = known.findNew(attempt.run)) {
      if (this.hasEnded || next.rule !== undefined) break;
      if (!(await this.collectNew(attempt, next, new DraftCase(this.request.cases)))) return false;
    }
    for (let next = known.findNewRule(attempt.run); next !== undefined; next = known.findNewRule(attempt.run))
      this.noteRule(attempt, next);
    known.noteSeen(attempt.run);
    return defersRules || this.examineRules();
  }

  /** Makes cases of the broken rules that have waited. Returns false if a run does not repeat. */
  async examineRules(): Promise<boolean> {
    let repeats = true;
    for (const { attempt, found, provisional, draft } of this.pending.splice(0)) {
      this.search.known.remove(provisional);
      if (repeats) repeats = await this.collectNew(attempt, found, draft);
      else draft.remove();
    }
    return repeats;
  }

  private noteRule(attempt: Attempt, found: FindingIdentity): void {
    const needs = findRarestNeed(attempt.run.needs ?? []);
    const provisional = { ...found, needs, ...(needs !== "no-fault" && { mayNeedLess: true as const }) };
    const draft = new DraftCase(this.request.cases);
    this.saveUnshrunk(draft, { ...attempt, identity: provisional });
    this.search.known.add(provisional, found);
    this.pending.push({ attempt, found, provisional, draft });
    this.announce(attempt, found);
  }

  private announce(attempt: Attempt, found: FindingIdentity): void {
    if (attempt === this.search.decisive && !this.announced.has(found)) this.request.onFound?.(attempt, found);
    this.announced.add(found);
  }

  private async settleDoubt(attempt: Attempt, doubt: Doubt): Promise<boolean> {
    const { found, known } = doubt;
    const examined = await proveRarerNeed({ ...attempt, identity: found }, known, this.examiner);
    if (examined !== undefined && this.request.interrupted?.aborted !== true)
      return this.keep(attempt, found, examined, new DraftCase(this.request.cases));
    this.search.known.dismiss(doubt, attempt.run, attempt.number);
    return true;
  }

  private async collectNew(attempt: Attempt, found: FindingIdentity, draft: DraftCase): Promise<boolean> {
    const sighting = { plan: attempt.plan, run: attempt.run, identity: found };
    this.saveUnshrunk(draft, sighting);
    const round = await this.isolateRound(sighting);
    return this.keep(attempt, found, await examineNeed(round ?? sighting, this.examiner), draft);
  }

  /** Returns a run of the finding's own round, if that has it too. All later experiments then cost little more than a start. */
  private async isolateRound({ plan, run, identity }: Sighting): Promise<Sighting | undefined> {
    if (!hasRounds(plan)) return undefined;
    const { findings, operations } = run.whole?.report ?? (await this.repeater.repeat(plan));
    const finding = findings.find((each) => isSameFinding(identityOf(each), identity));
    const key = operations[finding?.operation ?? -1]?.key;
    const round = key === undefined ? undefined : isolateKey(plan, key);
    return round && findAgain(identity, round, this.examiner);
  }

  private async keep(attempt: Attempt, found: FindingIdentity, first: Examined, draft: DraftCase): Promise<boolean> {
    this.saveUnshrunk(draft, { ...first, identity: { ...first.identity, ...first.need } });
    this.announce(attempt, found);
    const small = await this.shrink(attempt, first);
    if (small === undefined) {
      // The case of a run that does not repeat would not show its finding.
      draft.remove();
      return false;
    }
    const unsaved = { ...small, attempt, identity: { ...found, name: first.identity.name } };
    const identity = knownAs(unsaved);
    const alike = [...this.entries].filter(
      ([, { saved }]) => isSameFinding(identity, saved.identity) || hasSameTitle(identity, knownAs(saved)),
    );
    this.search.known.add(identity, found);
    // Only shrinking may reveal that an outdated read, for example, is a lost write which the hunt has listed already.
    if (alike.some(([{ needs }]) => needs === identity.needs)) {
      draft.remove();
      return true;
    }
    for (const [earlier, { saved }] of alike)
      if (await this.supersedes(identity, small.need.needs, saved)) this.withdraw(earlier);
    const saved = { ...unsaved, file: tryToSave(toCase(small, small.need), draft) };
    this.entries.set(identity, { saved, draft });
    if (this.request.known === undefined && !this.hasEnded && attempt === this.search.decisive)
      this.request.onStrictPosix?.();
    return true;
  }

  /**
   * Whether a crash, an invariant or a rule takes the place of an earlier finding at the same place in the code. The earlier
   * one must pass the proof that it would have needed as the second, so that the order of the runs does not decide.
   */
  private async supersedes(later: FindingIdentity, needs: Need, earlier: SavedFinding): Promise<boolean> {
    if (coversAllNeeds(later, needs)) return true;
    if (later.detail === undefined || compareNeeds(earlier.need.needs, needs) <= 0) return false;
    const proved = await proveRarerNeed(this.toSighting(earlier), needs, this.examiner);
    return proved === undefined && this.request.interrupted?.aborted !== true;
  }

  private withdraw(identity: FindingIdentity): void {
    this.entries.get(identity)?.draft.remove();
    this.entries.delete(identity);
    this.search.known.remove(identity);
  }

  /** Returns undefined if a run does not repeat, and records that in the search. */
  private async shrink(
    attempt: Attempt,
    first: Examined,
  ): Promise<(ShrunkFailure & Pick<Examined, "need">) | undefined> {
    const { design, shrinking, interrupted, onTry } = this.request;
    const failing = await this.repeat(attempt, first);
    if (failing === undefined) return undefined;
    const kept = { ...first.identity, ...first.need };
    const run = this.search.known.avoidedBy(this.repeater.watch(this.request.run), first.run, kept);
    const shrunk = await shrinkFailure(failing, {
      run,
      repeat: (plan) => this.repeater.repeat(plan),
      budget: shrinking.runs,
      seconds: shrinking.seconds,
      stopped: () => interrupted?.aborted === true,
      ...(onTry && { onTry }),
    });
    if ("otherFingerprint" in shrunk) {
      this.search.distrust({ ...attempt, ...shrunk });
      return undefined;
    }
    const small = this.toSighting(shrunk);
    const isOpen = first.need.mayNeedLess === true || findRarestNeed(small.run.needs ?? []) !== first.need.needs;
    if (shrunk.plan === first.plan || !isOpen) return { ...shrunk, need: first.need };
    // A small plan depends less on chance, so experiments with it show more.
    const again = await examineNeed(small, { design, run: stopAtHang(run).run });
    const mildest = again.plan === shrunk.plan ? shrunk : await this.repeat(attempt, again);
    return mildest && { ...shrunk, ...mildest, need: again.need };
  }

  private toSighting({ plan, report, finding }: ShrunkFailure): Sighting {
    const summary = summarizeRun(plan, report);
    const needs = listNeeds(plan, this.request.design, summary.idleFaults);
    return { plan, run: { ...summary, needs }, identity: identityOf(finding) };
  }

  private async repeat(attempt: Attempt, { plan, run, identity }: Sighting): Promise<FailingRun | undefined> {
    const report = await this.repeater.repeat(plan);
    const finding = report.findings.find((each) => isSameFinding(identityOf(each), identity));
    if (finding !== undefined && compareRuns({ ...attempt, run }, report).otherFingerprint === undefined)
      return { design: this.request.design, designWord: this.request.word, plan, report, finding };
    this.search.distrust({ ...attempt, run, otherFingerprint: report.fingerprint });
    return undefined;
  }

  /** A process that is stopped may not get to the end of the experiments, or of shrinking. */
  private saveUnshrunk(draft: DraftCase, { plan, run, identity }: Sighting): void {
    const { fingerprint, idleFaults, beganPrepared } = run;
    const { design, word: designWord } = this.request;
    tryToSave(caseOfRun({ design, designWord, plan, identity, fingerprint, idleFaults, beganPrepared }), draft);
  }
}

function tryToSave(content: Case, draft: DraftCase): SavedFinding["file"] {
  try {
    return draft.save(content);
  } catch (error) {
    if (error instanceof OutputError) return error;
    throw error;
  }
}
