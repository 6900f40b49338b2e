import type { Message } from "../../../host/text/message.ts";
import type { Finding } from "../../../runs/scenario.ts";
import { clueAt, Weight, type CausalChain } from "../clues.ts";
import { is, recordsIn, type StoryRecord } from "../../facts/events.ts";
import {
  ancestorsOf,
  isOn,
  lineagesOf,
  replicaOf,
  type Lineage,
  type Replica,
  type Version,
} from "../../facts/lineage.ts";
import { appliedPath } from "../../facts/field-history.ts";
import { followVersions } from "../missed/applied-source.ts";
import { isSameValue, type QualifiedKey } from "../../facts/observations.ts";
import { lastRecord, type ToldRun } from "../told-run.ts";
import { holdingClue, operationClue, storeClue, valueOfVersion } from "../steps/value-clues.ts";
import type { Differ } from "./facts.ts";

/** One of two replicas that should be equal, at the record at which it was compared. */
interface Side extends Replica {
  readonly index: number;
}

/** Explains why two replicas differ: finds a key with different values, and follows the change that only one replica has. */
export async function followContents(run: ToldRun, finding: Finding): Promise<CausalChain | undefined> {
  const { time, kind } = finding;
  const compared = comparedIn(run, finding);
  if (compared === undefined) return undefined;
  const { host = "", other = "", place, group: number } = compared;
  const group = typeof number === "number" ? number : undefined;
  const at = lastRecord(run, time, [String(host)]);
  if (at === undefined) return undefined;
  const end = recordsIn(run, 0, time).at(-1)?.index ?? 0;
  const one: Side = { host: String(host), group, index: end };
  // An invariant compares a node with what another one had when that was at the same entry.
  const reached = kind === "divergence" ? end : await recordAtEntry(run, { host: String(other), group }, compared, at);
  if (reached === undefined) return undefined;
  const two: Side = { host: String(other), group, index: reached };
  const lineageOf = lineagesOf(run);
  const differences = placesIn(run).flatMap((each) => {
    const lineage = lineageOf(each);
    const [own, others] = [one, two].map((side) => versionOn(lineage, side)) as [Version, Version];
    if (isSameValue(each, own.value, others.value)) return [];
    const common = ancestorsOf(own).filter((version) => ancestorsOf(others).includes(version));
    const [parted] = lineage.versions.filter(
      (version) => !common.includes(version) && [own, others].some((side) => ancestorsOf(side).includes(version)),
    );
    return parted === undefined ? [] : { lineage, own, others, parted };
  });
  differences.sort((a, b) => (a.parted.record?.index ?? 0) - (b.parted.record?.index ?? 0));
  const [found] = differences;
  if (found === undefined) return undefined;
  const { lineage, own, others, parted } = found;
  const { key } = lineage.place;
  const fact: Differ = {
    kind: "differ",
    host: one.host,
    group,
    other: two.host,
    key,
    value: valueOfVersion(lineage, own),
    otherValue: valueOfVersion(lineage, others),
    ...(kind !== "divergence" && { entry: Number(place ?? 0) }),
  };
  const chain =
    explainReordering(lineage, [one, two]) ??
    (await explainDivergence(run, lineage, parted, at, ancestorsOf(own).includes(parted) ? [two, others] : [one, own]));
  return {
    ...chain,
    clues: [{ record: at, weight: Weight.ESSENTIAL, wrong: true, fact }, ...chain.clues],
    keys: [key],
  };
}

/** Returns the index of a record at which a replica had applied exactly the compared entry; undefined if it passed over it. */
async function recordAtEntry(
  run: ToldRun,
  replica: Replica,
  { place, epoch }: Message["params"],
  at: StoryRecord,
): Promise<number | undefined> {
  const past = recordsIn(run, 0, at.time);
  const applied = past.find(
    (each) =>
      each.data.kind === "applied" &&
      isOn(replicaOf(each), replica) &&
      each.data.lsn === place &&
      (epoch === undefined || each.data.epoch === epoch),
  );
  if (applied !== undefined) return applied.index;
  const changes = await run.fieldsUntil(at.event);
  const change = changes.find(
    ({ host, path, after }) => host === replica.host && path === appliedPath(replica.group) && after === place,
  );
  return change && past.findLast(({ event }) => event <= change.event)?.index;
}

/** Returns the replicas and the entry that a finding compares; undefined if it is about something else. */
function comparedIn(run: ToldRun, { kind, message, host, time }: Finding): Message["params"] | undefined {
  if (kind === "divergence" || message.id.startsWith("invariant-contents-")) return message.params;
  // A replica may notice the difference itself, and give its data up.
  const own = recordsIn(run, 0, time).filter((record) => record.host === host);
  const mismatch = own.findLast((record) => record.time === time && record.data.kind === "digest-mismatch");
  const primary = own.findLast(({ data }) => data.kind === "stream-joined")?.data.primary;
  return mismatch && { host, other: String(primary), place: Number(mismatch.data.lsn) };
}

async function explainDivergence(
  run: ToldRun,
  lineage: Lineage,
  parted: Version,
  at: StoryRecord,
  [{ host }, shown]: readonly [Side, Version],
): Promise<CausalChain> {
  const change = parted.operation;
  if (change === undefined) return { clues: storeClue(lineage, parted, Weight.ESSENTIAL), why: undefined };
  const chain = await followVersions(run, { lineage, change, host, shown, at, since: at.time });
  const rejoined = recordsIn(run, change.invoked, at.time).findLast((record) => is(record, "stream-joined"));
  return {
    ...chain,
    missed: chain.why && { change },
    clues: [
      ...chain.clues,
      ...operationClue(run, change, Weight.HELPFUL, at.time),
      ...clueAt(rejoined, Weight.ESSENTIAL),
    ],
  };
}

/** Two replicas have stored the same two values, each in another order. */
function explainReordering(lineage: Lineage, sides: readonly [Side, Side]): CausalChain | undefined {
  const [one = [], two = []] = sides.map((side) =>
    lineage.holdings.filter((each) => isOn(each, side) && each.record.index <= side.index).slice(-2),
  );
  const isSwapped = one.length === 2 && one.every(({ version }, at) => version.value === two[1 - at]?.version.value);
  if (!isSwapped || sides[0].host === sides[1].host) return undefined;
  return {
    clues: [...one, ...two].flatMap((holding) => holdingClue(lineage, holding, Weight.ESSENTIAL)),
    why: { kind: "why-reordered", host: sides[0].host, other: sides[1].host, key: lineage.place.key },
    cause: { kind: "reordered" },
  };
}

function versionOn(lineage: Lineage, side: Side): Version {
  return lineage.heldAt(side.index).find((holding) => isOn(holding, side))?.version ?? lineage.initial;
}

function placesIn({ trace }: ToldRun): QualifiedKey[] {
  const stores = trace.records.filter((record) => is(record, "key-stored"));
  return [...new Map(stores.map(({ data: { space, key } }) => [`${space} ${key}`, { space, key }])).values()];
}
