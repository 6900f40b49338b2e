/** Finds the messages and file writes of real servers that contain a change of one key, without knowing the servers' formats. */
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { accessesOf } from "../../../runs/plans/operation-table.ts";
import { shownValue } from "../../contents/stored-pairs.ts";
import { arrivalBehind, chainBehind } from "../../facts/cause-chain.ts";
import { hasPayload, is, isHeard, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { exchangeBehind, sendingOf } from "../../facts/exchanges.ts";
import { writtenBy } from "../../facts/observations.ts";
import { isProbe } from "../../facts/traffic.ts";
import { endOf } from "../clues.ts";
import type { Cluster } from "./cluster.ts";
import { contentText } from "../../contents/content-text.ts";
import type { ContentValue } from "../../contents/contents.ts";

/** A message to a store or a write to its disk, with the places at which it names the key. */
interface Candidate {
  readonly record: StoryRecord;
  readonly mentions: readonly Mention[];
}

/**
 * The value of a register is recognised by its padding, in any format. Any other change is recognised by the text
 * around its key, which first appears when a node reacts to the request, or to a message that carries the change.
 */
export class Carriers {
  private readonly cluster: Cluster;
  private readonly key: string;
  private readonly candidates: readonly Candidate[];
  private readonly bareShapes: ReadonlySet<string>;
  /** The operations that each candidate carries, by the index of its record. */
  private readonly carried = new Map<number, RecordedOperation[]>();
  /** The indexes of the candidates with a mention that belongs to no known operation, as in a snapshot. */
  private readonly unclear = new Set<number>();
  /** The texts that several operations have, such as those of equal increments without a number. */
  private readonly shared = new Set<string>();
  /** The operation that each text belongs to. */
  private readonly owners = new Map<string, RecordedOperation>();
  /** The changes for which nodes have sent a message that only prepares them, by the index of its record. */
  private readonly prepared = new Map<number, RecordedOperation>();

  constructor(cluster: Cluster, key: string) {
    const { run, stores } = cluster;
    this.cluster = cluster;
    this.key = key;
    this.bareShapes = findBareShapes(cluster);
    this.candidates = run.trace.records.flatMap((record) => {
      const isSent = is(record, "message-sent") && hasPayload(record) && stores.includes(record.data.to);
      const content = isSent || is(record, "file-written") ? run.contentOf(record) : undefined;
      if (content === undefined || content.repeats !== undefined) return [];
      return { record, mentions: listMentions(content.body, key) };
    });
    // The first pass only learns which texts are shared.
    this.assign();
    this.assign();
  }

  /** Whether a message, at its sending or its end, or a write to a file, has a change in it. */
  carries(record: StoryRecord, change: RecordedOperation): boolean {
    if (record.time < change.invoked) return false;
    if (this.isByValue(change)) return this.hasValue(record, change);
    return this.carried.get(this.indexOf(record))?.includes(change) === true;
  }

  findText(record: StoryRecord, change: RecordedOperation): string | undefined {
    const isOwn = (mention: Mention): boolean =>
      this.isByValue(change) ? mayBelongTo(mention, change) : this.findOwner(mention) === change;
    return this.listMentionsIn(record).find(isOwn)?.[0];
  }

  /** Returns the last part of a record that names the key. */
  findLastText(record: StoryRecord): string | undefined {
    return this.listMentionsIn(record).at(-1)?.[0];
  }

  /** Returns the last part of a record that names the key, and does more than prepare a change of it. */
  findState(record: StoryRecord): string | undefined {
    return this.listMentionsIn(record).findLast((mention) => !this.isBare(mention))?.[0];
  }

  namesKey(record: StoryRecord): boolean {
    const { keys = [], body } = this.cluster.run.contentOf(record) ?? {};
    return keys.includes(this.key) || listMentions(body, this.key).length > 0;
  }

  namesOtherKey(record: StoryRecord): boolean {
    const { run } = this.cluster;
    const { keys = [], body } = run.contentOf(record) ?? {};
    const others = new Set(run.operations.flatMap(({ key = this.key }) => (key === this.key ? [] : key)));
    return [...others].some((other) => keys.includes(other) || listMentions(body, other).length > 0);
  }

  /**
   * Whether a message with a change only tells its receiver the value of the key. It does if it answers a question about
   * the key, or if it leaves out the key, which the stores name when they spread that change.
   */
  isLookupReply(arrival: StoryRecord, change: RecordedOperation): boolean {
    const { run, stores } = this.cluster;
    const asked = arrivalBehind(run.trace, sendingOf(run, arrival));
    if (asked?.data.from === arrival.host && this.namesKey(asked) && !this.carries(asked, change)) return true;
    const { body, gaps } = run.contentOf(arrival) ?? {};
    const spreadsWithKey = ({ record, mentions }: Candidate): boolean =>
      mentions.length > 0 && is(record, "message-sent") && stores.includes(record.host) && this.carries(record, change);
    return gaps === undefined && listMentions(body, this.key).length === 0 && this.candidates.some(spreadsWithKey);
  }

  /** Whether a record may have a change in it in a form that is not recognised. */
  mayHide(record: StoryRecord, change: RecordedOperation): boolean {
    const content = this.cluster.run.contentOf(record);
    if (content === undefined) return !isProbe(record);
    return !this.isByValue(change) && (content.gaps !== undefined || this.unclear.has(this.indexOf(record)));
  }

  /** Whether the servers put such changes into their messages, or into their files, in a form that is recognised. */
  areVisibleIn(kind: "message-sent" | "file-written", change: RecordedOperation): boolean {
    const { run, stores } = this.cluster;
    const showsChange = (record: StoryRecord): boolean =>
      this.isByValue(change)
        ? run.contentOf(record)?.writes !== undefined
        : this.carried.get(record.index)?.some(({ f }) => f === change.f) === true;
    return this.candidates.some(
      ({ record }) => is(record, kind) && stores.includes(record.host) && showsChange(record),
    );
  }

  private listMentionsIn(record: StoryRecord): Mention[] {
    return listMentions(this.cluster.run.contentOf(record)?.body, this.key);
  }

  private isBare(mention: Mention): boolean {
    return this.bareShapes.has(shapeOf(mention, this.key));
  }

  private isByValue(change: RecordedOperation): boolean {
    return typeof writtenBy(change) === "string" && this.cluster.run.padsValues;
  }

  private hasValue(record: StoryRecord, change: RecordedOperation): boolean {
    const label = shownValue(String(writtenBy(change)));
    return (
      this.cluster.run.contentOf(record)?.writes?.some(({ key, value }) => key === this.key && value === label) === true
    );
  }

  private indexOf(record: StoryRecord): number {
    const content = this.cluster.run.contentOf(record);
    return content?.repeats ?? content?.record ?? -1;
  }

  private assign(): void {
    const { owners } = this;
    for (const known of [this.carried, this.unclear, this.prepared, owners]) known.clear();
    const reactions = new Set<string>();
    for (const { record, mentions } of this.candidates) {
      if (mentions.length === 0) continue;
      const { arrival, cause } = this.findCause(record);
      const [only, second] = mentions;
      if (only !== undefined && second === undefined && cause !== undefined)
        for (const text of only) if ((owners.get(text) ?? cause) !== cause) this.shared.add(text);
      // A node that works off a queue seems to react to one message again and again, but only the first time does it.
      const reaction = `${arrival?.index ?? record.index} ${String(record.data.to ?? record.data.inode)}`;
      const isBare = (mention: Mention): boolean =>
        cause?.readOnly === false && arrival !== undefined && this.isBare(mention);
      if (cause !== undefined && mentions.every(isBare)) this.prepared.set(record.index, cause);
      const fresh = mentions.findLast(
        (mention) => this.findOwner(mention) === undefined && cause && mayBelongTo(mention, cause) && !isBare(mention),
      );
      const isCaused = cause !== undefined && fresh !== undefined && !reactions.has(reaction);
      reactions.add(reaction);
      const found = mentions.map((mention) =>
        isCaused && mention === fresh ? cause : (this.findOwner(mention) ?? this.findOwnerOfRetry(mention, record)),
      );
      for (const [at, owner] of found.entries())
        for (const text of mentions[at] ?? []) if (owner !== undefined && !owners.has(text)) owners.set(text, owner);
      this.carried.set(record.index, [...new Set(found.filter((owner) => owner !== undefined))]);
      if (found.includes(undefined)) this.unclear.add(record.index);
    }
  }

  private findOwner(mention: Mention): RecordedOperation | undefined {
    return mention.flatMap((text) => (this.shared.has(text) ? [] : (this.owners.get(text) ?? [])))[0];
  }

  /**
   * A node that repeats a command on a timer may change a word of it, such as an epoch. The text of another operation
   * may differ as little, so all changes of the key that have begun must have texts already, and only one may be so near.
   */
  private findOwnerOfRetry([text = ""]: Mention, { time }: StoryRecord): RecordedOperation | undefined {
    const { operations, machines } = this.cluster.run;
    const near = new Set([...this.owners].flatMap(([known, owner]) => (differsInOneWord(known, text) ? owner : [])));
    const [owner, rival] = near;
    if (owner === undefined || rival !== undefined || owner.readOnly || !mayBelongTo([text], owner)) return undefined;
    const passedOn = new Set(
      this.candidates.flatMap(({ record }) =>
        machines.nodes.includes(record.host) ? (this.carried.get(record.index) ?? []) : [],
      ),
    );
    const isUnseen = (each: RecordedOperation): boolean =>
      each.key === this.key &&
      each.f === owner.f &&
      each.outcome !== "fail" &&
      each.invoked <= time &&
      !passedOn.has(each);
    return operations.some(isUnseen) ? undefined : owner;
  }

  /** Returns the operation for which a machine acted. An answer to a read passes on changes, so it has no cause. */
  private findCause(record: StoryRecord): { arrival?: StoryRecord | undefined; cause?: RecordedOperation | undefined } {
    const { trace, operations, machines } = this.cluster.run;
    if (!machines.nodes.includes(record.host)) {
      const call = chainBehind(trace, record).find((each) => is(each, "client-invoked"));
      return {
        cause: operations.find(({ process, invoked }) => process === call?.data.process && invoked === call.time),
      };
    }
    const arrival = arrivalBehind(trace, record);
    const [cause, other] = (arrival && this.carried.get(this.indexOf(arrival))) ?? [];
    const isAnswer = cause?.readOnly === true && machines.nodes.includes(String(arrival?.data.from));
    if (cause === undefined)
      return this.findUnreadRequest(record) ?? { arrival, cause: arrival && this.findContinued(record, arrival) };
    return other === undefined && !isAnswer ? { arrival, cause } : { arrival };
  }

  /**
   * A busy node reads a request in a step that another message has begun. If that request is the only open one for the
   * key, the next thing that the node says about this key alone belongs to it.
   */
  private findUnreadRequest(record: StoryRecord): { arrival: StoryRecord; cause: RecordedOperation } | undefined {
    const { run } = this.cluster;
    const [cause, rival] = run.operations.filter(
      ({ key, invoked, completed }) => key === this.key && invoked <= record.time && record.time <= completed,
    );
    if (cause === undefined || rival !== undefined || cause.readOnly || this.namesOtherKey(record)) return undefined;
    const arrival = recordsIn(run, cause.invoked, record.time).findLast(
      (each) => each.host === record.host && each.index < record.index && this.namesKey(each),
    );
    const isRequest = arrival !== undefined && isHeard(arrival) && !run.machines.nodes.includes(arrival.data.from);
    return isRequest && this.carries(arrival, cause) ? { arrival, cause } : undefined;
  }

  /**
   * A node that has prepared a change in a first round goes on with it when the replies come, although they do not name
   * it. Once the node has answered the client, it acts for something else, such as the next request in its queue.
   */
  private findContinued(record: StoryRecord, reply: StoryRecord): RecordedOperation | undefined {
    const { run } = this.cluster;
    const asked = arrivalBehind(run.trace, sendingOf(run, reply));
    if (asked?.data.from !== record.host) return undefined;
    const question = this.indexOf(asked);
    const change = this.prepared.get(question) ?? this.carried.get(question)?.[0];
    if (change === undefined || change.readOnly || ![...this.prepared.values()].includes(change)) return undefined;
    const end = endOf(run, change);
    const answered = exchangeBehind(run, end)?.reply ?? end;
    const isPreparing = this.findState(record) === undefined;
    // After the round that has spread the change, only a new first round can still belong to it.
    return record.index < (answered?.index ?? 0) && (this.prepared.has(question) || isPreparing) ? change : undefined;
  }
}

/** The text of a change with a value or an element must have it. The sum in that of an increment may be any number. */
function mayBelongTo([text = ""]: Mention, operation: RecordedOperation): boolean {
  const { does, value } = accessesOf(operation).find((access) => access.does !== "reads") ?? {};
  const isNamed = does !== "adds" && (typeof value === "string" || typeof value === "number");
  return !isNamed || hasWords(text, String(value));
}

const SAMPLED_WRITES = 8;

/**
 * A deletion or an increment has no value by which to recognise it. A write has one, so what names its key without that
 * value is of such a kind, unless the servers encode their values.
 */
function findBareShapes({ run, stores }: Cluster): Set<string> {
  const hasValue = (change: RecordedOperation): boolean => typeof writtenBy(change) === "string";
  const others = run.operations.filter((each) => !each.readOnly && !hasValue(each));
  const samples = run.operations
    .filter((each) => each.outcome === "ok" && hasValue(each))
    .filter(({ key, completed }) => !others.some((other) => other.key === key && other.invoked <= completed))
    .slice(0, SAMPLED_WRITES);
  const showsValue = (record: StoryRecord): boolean => run.contentOf(record)?.writes !== undefined;
  const shapes = samples.flatMap(({ key = "", invoked, completed }) => {
    const during = recordsIn(run, invoked, completed).filter(({ host }) => stores.includes(host));
    const messages = during.filter((each) => is(each, "message-sent") && stores.includes(each.data.to));
    return [messages, during.filter((each) => is(each, "file-written"))]
      .filter((records) => records.some(showsValue))
      .flatMap((records) => records.filter((record) => !showsValue(record)))
      .flatMap((record) => listMentions(run.contentOf(record)?.body, key))
      .map((mention) => shapeOf(mention, key));
  });
  return new Set(shapes);
}

/** The texts of the smallest parts around a key, the innermost first. A command mostly keeps one of them on its way. */
export type Mention = readonly string[];

/** A dollar sign belongs to a word, so that the length "$2" in the protocol of Redis is not taken for the number 2. */
const BETWEEN_WORDS = /[^\p{L}\p{N}_$~-]+/u;
/** A protocol that puts each word on a line of its own has the argument of a command within so many further lines. */
const ARGUMENT_LINES = 2;

/** Whether a text has another text in it as whole words. */
export function hasWords(text: string, words: string): boolean {
  const spaced = (each: string): string => ` ${each.split(BETWEEN_WORDS).join(" ").trim()} `;
  return text.includes(words) && spaced(text).includes(spaced(words));
}

export function differsInOneWord(one: string, other: string): boolean {
  const [first, second] = [one.split(BETWEEN_WORDS), other.split(BETWEEN_WORDS)];
  return first.length === second.length && first.filter((word, at) => word !== second[at]).length === 1;
}

/** Returns a text without its key and its numbers, which is then the same for all messages of one kind. */
export function shapeOf([text = ""]: Mention, key: string): string {
  return text
    .replaceAll(/[^\s{}[\]:,"]+/g, (part) => (/\d/.test(part) || hasWords(part, key) ? "#" : part))
    .replaceAll('"', "");
}

export function listMentions(value: ContentValue | undefined, key: string, outer?: ContentValue): Mention[] {
  if (typeof value === "string") return listLines(value, key);
  if (typeof value !== "object" || value === null) return [];
  const isList = Array.isArray(value);
  const parts: ContentValue[] = Object.values(value);
  const isNamed = parts.some((part) => typeof part === "string" && !part.includes("\n") && hasWords(part, key));
  if (isNamed || (!isList && Object.keys(value).some((field) => hasWords(field, key))))
    return [[value, ...(outer === undefined ? [] : [outer])].map(contentText)];
  return parts.flatMap((part) => listMentions(part, key, isList ? undefined : value));
}

function listLines(text: string, key: string): Mention[] {
  const lines = text.split(/\r?\n/);
  return lines.flatMap((line, at) => {
    if (!hasWords(line, key)) return [];
    return [[line === key ? lines.slice(at, at + 1 + ARGUMENT_LINES).join(" ") : line]];
  });
}
