/** Completes the account of a finding with the faults, the logs and the files that belong to it. */
import type { Message } from "../../../host/text/message.ts";
import type { Finding } from "../../../runs/scenario.ts";
import { is, type StoryRecord } from "../../facts/events.ts";
import { joinSentences, Weight, type Clue, type Trail } from "../clues.ts";
import { explainFiles } from "../files/explain-files.ts";
import { neededFaults, showOnly, type StoryFaults } from "../reruns/needed-faults.ts";
import { operatorClues } from "../steps/operator-steps.ts";
import type { Account } from "./account.ts";
import type { Cluster } from "./cluster.ts";
import { findAccount } from "./find-account.ts";
import { addAnnouncements, listLogSteps } from "./log-steps.ts";
import { listHealingSteps } from "./turn-steps.ts";
import { phrase } from "./words.ts";

/** A plan with more faults than this has probably not been shrunk. */
const MAX_FAULTS = 5;
const MAX_LEADING_FAULTS = 2;

interface ReplicationTrail {
  readonly trail: Trail;
  readonly faults: StoryFaults;
}

/**
 * Returns undefined if the finding is about no single change and no epoch.
 *
 * @param found what the history alone says about the finding
 */
export async function followReplication(
  cluster: Cluster,
  finding: Finding,
  found: Trail,
): Promise<ReplicationTrail | undefined> {
  const { run } = cluster;
  const account = findAccount(cluster, finding, found);
  const at = account?.clues.find(({ wrong }) => wrong)?.record;
  if (account === undefined || at === undefined) return undefined;
  const missed = account.unexplainedLoss;
  const witness = run.trace.records[Number(found.seen?.params["witnessRecord"])];
  const examined = missed && (await explainFiles(run, { finding, at, missed, witness }));
  // Unless an experiment has proved it, the state of one node's file neither explains nor excuses a cluster's loss.
  const files = examined?.why === undefined ? undefined : examined;
  const ofFiles = files?.clues ?? [];
  // The steps of the files say more about a write than that it happened.
  const own = [...account.clues.filter(({ record }) => !ofFiles.some((each) => each.record === record)), ...ofFiles];
  const faults = selectFaults(cluster, await neededFaults(run, finding, own), account, at);
  const last = own.reduce(
    (latest, { record, observed }) => (observed && record.index > latest.index ? record : latest),
    at,
  );
  const healings = listHealingSteps(cluster, faults, last);
  // Steps of equal weight keep their order, so a terminal that lacks room keeps the takeovers and the nearest faults.
  const takeovers = own.filter(({ record }) => is(record, "epoch-began"));
  const steps = [
    ...takeovers,
    ...faults.allClues.slice(0, MAX_LEADING_FAULTS),
    ...own.filter((clue) => !takeovers.includes(clue)),
    ...faults.allClues.slice(MAX_LEADING_FAULTS),
    ...healings,
    ...listOperatorSteps(cluster, account, at),
  ];
  const changesRole = (record: StoryRecord): boolean => is(record, "epoch-began", "state-reported", "fault-ended");
  const turns = [...account.turns, ...steps.map(({ record }) => record).filter(changesRole)];
  const sentences = [...account.sentences, ...(files?.why ? [files.why] : [])];
  const isCause = (account.isCause || files?.why !== undefined) && sentences.length > 0;
  const trail: Trail = {
    clues: [...addAnnouncements(cluster, steps), ...listLogSteps(cluster, turns, steps)],
    isRecorded: true,
    why: isCause ? joinSentences(sentences) : undefined,
    seen: found.seen ?? found.why,
    facts: isCause ? describeSum(finding) : sentences.length === 0 ? [] : [joinSentences(sentences)],
    keys: found.keys ?? [],
    turns: account.clues.flatMap(({ act }) => act?.event ?? []),
  };
  return { trail, faults };
}

/** The step of a read shows its sum, but not which sums were allowed. */
function describeSum({ message: reported }: Finding): Message[] {
  return reported.id === "finding-lost-increment" ? [phrase("result", {}, { reported })] : [];
}

/** Of the many faults of a plan that was not shrunk, this keeps those that were active while the finding was decided. */
function selectFaults({ run }: Cluster, faults: StoryFaults, { spans, clues }: Account, at: StoryRecord): StoryFaults {
  const past = faults.needed.filter(({ strike }) => strike.from <= at.time);
  if (faults.summary.complete || past.length <= MAX_FAULTS) return showOnly(run, faults, past);
  const packets = new Set(clues.map(({ record }) => record.data.number));
  const active = past.filter(({ fate, strike: { from, to, messages } }) =>
    messages === undefined
      ? fate === "fired" && spans.some(([begin, end]) => from <= end && to >= begin)
      : messages.some(({ packet }) => packets.has(packet)),
  );
  // The needed faults come in the order of their distances from the steps.
  return showOnly(run, faults, active.slice(0, MAX_FAULTS + 1));
}

function listOperatorSteps({ run }: Cluster, { spans, clues }: Account, at: StoryRecord): Clue[] {
  const takeover = clues.find(({ record }) => is(record, "epoch-began"))?.record ?? at;
  const since = Math.min(takeover.time, ...spans.map(([from]) => from));
  return operatorClues(run, takeover)
    .filter(({ record }, place) => place === 0 || record.time >= since)
    .map((clue) => ({ ...clue, weight: Weight.IMPORTANT }));
}
