import type { Message } from "../../checkers/message.ts";
import type { Finding, FindingKind, Shown } from "../../runs/scenario.ts";
import { render } from "../messages/render.ts";
import { eventAt, told, type Clue, type Trail } from "./clues.ts";
import { followContents } from "./follow-contents.ts";
import { followFiles, trailOf } from "./follow-files.ts";
import { followStall } from "./follow-stall.ts";
import { followState } from "./follow-state.ts";
import { followValue } from "./follow-value.ts";
import { MAX_STEPS, type Story, type StoryStep } from "./story.ts";
import type { ToldRun } from "./told-run.ts";

const STALLS: ReadonlySet<FindingKind> = new Set([
  "no-recovery",
  "no-progress",
  "no-convergence",
  "unserved-when-calm",
  "answer-overdue",
]);

/** Findings about an operation whose value is not the problem. */
const OF_STATE: ReadonlySet<FindingKind> = new Set([
  "answered-by-former-primary",
  "table-vanished",
  "table-missing",
  "table-stale",
  "read-refused",
]);

/** The causes that a more exact title exists for than that of the finding. */
const TITLED = ["twice", "refused-but-stored", "torn", "changed-meanwhile"];

/** Tells the story of a finding. */
export async function tellFinding(run: ToldRun, finding: Finding): Promise<Story> {
  const trail = await follow(run, finding);
  const cause = TITLED.find((id) => trail.why?.id === `story-why-${id}`);
  const isUnknownOrder = finding.kind === "nonlinearizable" && trail.why === undefined;
  const title = told(`title-${cause ?? (isUnknownOrder ? "no-order" : finding.kind)}`, finding.message.params);
  return compose(run, trail, { finding: finding.kind, claim: trail.claim ?? finding.claim, title }, finding.message);
}

/** Tells what a scenario is about, in a run that breaks no promise. */
export function tellIllustration(run: ToldRun, shown: Shown): Story {
  const head = { finding: undefined, claim: shown.claim, title: told("title-illustration") };
  return compose(run, trailOf(shown, false), head, shown.message);
}

/** Chooses what to follow: a file, the data of two replicas, a value that was read, a stall, or the state of nodes. */
async function follow(run: ToldRun, finding: Finding): Promise<Trail> {
  const { kind, operation } = finding;
  const special = followFiles(run, finding) ?? (await followContents(run, finding));
  if (special !== undefined) return special;
  if (STALLS.has(kind)) return followStall(run, finding);
  return operation === undefined || OF_STATE.has(kind) ? followState(run, finding) : followValue(run, finding);
}

/** @param seen what to say if the cause is not known */
function compose(run: ToldRun, trail: Trail, head: Pick<Story, "finding" | "claim" | "title">, seen: Message): Story {
  const { nodes, disks, clients } = run.machines;
  const all = [...clients, ...nodes, ...disks];
  const steps = chosen(trail.clues).map(({ record, message = eventAt(record), wrong = false, label }): StoryStep => {
    const named = machinesIn(message, all);
    const hosts = named.includes(record.host) || named.length === 0 ? [record.host, ...named] : named;
    const step = { record: record.index, time: record.time, hosts: [...new Set(hosts)], message, wrong };
    return label === undefined ? step : { ...step, label };
  });
  const why = trail.why ?? seen;
  const named = new Set([...steps.flatMap(({ hosts }) => hosts), ...machinesIn(why, all)]);
  return {
    ...head,
    steps,
    why,
    explained: trail.why !== undefined,
    remedy: undefined,
    machines: all.filter((machine) => named.has(machine)),
    keys: trail.keys ?? [],
  };
}

/** Returns the heaviest clues in order of time. Among equals, those that the trail has listed first stay. */
function chosen(clues: readonly Clue[]): Clue[] {
  const sorted = clues.toSorted((a, b) => Number(b.wrong ?? false) - Number(a.wrong ?? false) || b.weight - a.weight);
  const texts = sorted.map(({ record, message }) => `${record.time} ${render(message ?? eventAt(record))}`);
  // The finding about a crash repeats the error of its event.
  const isEcho = ({ record, wrong }: Clue): boolean =>
    wrong !== true && record.data.kind === "host-crashed" && record === sorted[0]?.record;
  const distinct = sorted.filter((clue, at) => texts.indexOf(texts[at] ?? "") === at && !isEcho(clue));
  // Within one step of a node, the finding comes after what caused it.
  return distinct
    .slice(0, MAX_STEPS)
    .sort((a, b) => a.record.index - b.record.index || Number(a.wrong ?? false) - Number(b.wrong ?? false));
}

/** Returns the machines that a message names, in the order in which it does. A value such as "writer-3" names none. */
function machinesIn(message: Message, machines: readonly string[]): string[] {
  const words = render(message).split(/[^\p{L}\p{N}_-]+/u);
  return [...new Set(words.filter((word) => machines.includes(word)))];
}
