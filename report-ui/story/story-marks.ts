import { wordShare } from "../../explain/story/words/protection.ts";
import { word } from "../../explain/story/words/word.ts";
import { messageOf } from "../../explain/wording/record-message.ts";
import type { MessageId } from "../../messages/english.ts";
import { render, type Language } from "../../messages/render.ts";
import { listParts, type Fact, type FactOf } from "../../explain/story/fact.ts";
import type { StoryRecord } from "../../explain/facts/events.ts";
import { isTakeover, listEpochs } from "../../explain/facts/leaders.ts";
import type { NodeScene } from "../../explain/picture/scene.ts";
import type { StoryFilm } from "../../explain/picture/story-film.ts";
import { tablesIn } from "../../explain/picture/story-tables.ts";
import { endOf, isWrite, resultOf } from "../../explain/picture/write-index.ts";
import { phrase } from "../../explain/story/words/phrase.ts";
import { decisiveStep, type Story, type StoryStep } from "../../explain/story/story.ts";
import type { Mark } from "../picture/marks.ts";
import { Words } from "../picture/words.ts";

/**
 * Returns the picture's texts with a story's plain names. A value without a plain name is described as earlier or later
 * than the story's write.
 */
export function wordsOf({ focus: { story, write, result }, index }: StoryFilm, language: Language): Words {
  const { names = [], steps, epochs } = story;
  // A number is plain enough, and a value that the steps show must keep its name.
  const shown = new Set(steps.flatMap(({ fact }) => listParts(fact)).flatMap(listValues));
  const values = index.operations.filter(isWrite).flatMap((each) => {
    const real = resultOf(each) ?? "";
    if (!/\D/.test(real) || shown.has(real) || names.some((name) => name.real === real)) return [];
    const told = write ?? (story.harm?.harm === "offline" && each !== result ? result : undefined);
    return [[real, told === undefined ? "some" : each.invoked < told.invoked ? "earlier" : "later"] as const];
  });
  // The film may show another run of the story's plan, with other epochs.
  return new Words(language, names, { values: new Map(values), epochs: epochs && listEpochs(index.run.records) });
}

/** Returns the values that a fact states, or that its event has. */
function listValues(fact: Fact): unknown[] {
  return "data" in fact ? [fact.data?.value] : Object.values(fact);
}

/**
 * Returns the step to show first. For a lost write, that is when a node becomes leader without the write, which may be
 * long before a read reveals the loss.
 */
export function openingStep(film: StoryFilm): StoryStep | undefined {
  const { steps } = film.focus;
  // For a stale read, show the arrival of the request. By the time the answer reaches the client, the node may have
  // caught up.
  return (
    steps.find((step) => leaderWithoutWrite(film, step) !== undefined) ??
    steps.find((step) => showsTitle(film, step)) ??
    steps.find((step) => removesNeededFile(film, step)) ??
    steps.find(isReadArrival) ??
    steps.find((step) => beginsWaitOfRead(film.focus.story, step)) ??
    decisiveStep(film.focus)
  );
}

function hasCachedManifest({ facts = [] }: Story): boolean {
  return facts.some(({ kind }) => kind === "manifest-cached");
}

/** Whether a step is the moment that the title names, in a story whose marked step may be another. */
function showsTitle({ focus: { story }, index }: StoryFilm, { record }: StoryStep): boolean {
  const shown = index.run.records[record] as StoryRecord | undefined;
  if (hasCachedManifest(story)) return shown?.data.kind === "stale-attributes";
  return story.why.kind === "kept" && story.why.how === "taken-over" && shown !== undefined && isTakeover(shown);
}

/** Some titles have a short form, so that the first picture shows the same hazard as the title. */
function shortenTitle(story: Story): MessageId | undefined {
  const { why } = story;
  if (hasCachedManifest(story)) return "told-old-manifest";
  if (why.kind === "table-kept" && why.isOfOldManifest) return "told-kept-old-manifest";
  const isShort =
    why.kind === "kept" && (why.how === "new-manifest" || why.how === "copied" || why.how === "taken-over");
  return isShort ? `told-kept-${why.how}` : undefined;
}

/** Whether the disk removes the file on which a read fails. At the failure, it no longer shows why the file is gone. */
function removesNeededFile(
  {
    focus: {
      story: { why, harm },
    },
    index,
  }: StoryFilm,
  { record }: StoryStep,
): boolean {
  const data = index.run.records[record]?.data;
  const isOfFailedRead = harm?.harm === "failed-reads" && data?.kind === "file-unlinked";
  return isOfFailedRead && why.kind === "file-gone" && String(data["path"]).endsWith(`/${why.file}`);
}

/** Whether a story tells of a file that a lease has kept. */
export function isAboutLease({ why }: Story): boolean {
  return why.kind === "table-kept" && why.by === "lease";
}

/** Points at the leased file on the disk, and at the replica's use of it. */
function markLease(film: StoryFilm, step: StoryStep, words: Words, onReplica: string | undefined): Mark[] {
  const { host, file } = film.focus.story.why as FactOf<"table-kept">;
  const caption = words.say("told-leased", { host });
  const onDisk = film
    .at(step.record)
    .disks.flatMap((disk) =>
      disk.files.filter(({ path }) => path.endsWith(`/${file}`)).map(({ path }) => ({ host: disk.host, file: path })),
    );
  return [
    ...onDisk.map((on): Mark => ({ on, tone: "good", caption })),
    { on: { host, table: Number.parseInt(file, 10) }, tone: "good", caption: onReplica },
  ];
}

function isReadArrival({ fact }: StoryStep): boolean {
  return fact.kind === "read-arrives";
}

/** Whether a node that is behind gets a read, which it answers once it has caught up. By then, no lag is left to see. */
function beginsWaitOfRead({ why }: Story, { fact }: StoryStep): boolean {
  return fact.kind === "while-old" && why.kind === "read-held-back" && why.how === "waited";
}

function leaderWithoutWrite(film: StoryFilm, { record, hosts, fact }: StoryStep): NodeScene | undefined {
  const { story, write } = film.focus;
  if (story.harm?.harm !== "lost-writes" || write === undefined || record <= endOf(write)) return undefined;
  if (story.copies !== undefined)
    return fact.kind === "took-over" && fact.lacks
      ? film.at(record).nodes.find(({ host }) => host === hosts[0])
      : undefined;
  return film.at(record).nodes.find(({ host, role, copies = [] }) => {
    const own = copies
      .filter((copy) => "pair" in copy)
      .filter(({ pair }) => pair.key === write.key || film.isTheWrite(pair));
    const lacksIt = own.every(
      ({ pair, state }) => state === "lost" || (state === "outdated" && !film.isTheWrite(pair)),
    );
    const leads =
      role === "leader" || role === "primary" || film.index.run.records[record]?.data.kind === "epoch-began";
    return host === hosts[0] && leads && own.length > 0 && lacksIt;
  });
}

/** Points at the node that acknowledges the write, and at each other node that has synced it by then. */
function markSyncedCopies({ protects }: StoryStep, fact: FactOf<"acknowledged">, words: Words): Mark[] {
  const { host, holders } = fact;
  const tone = protects ? "good" : "look";
  const caption = render(word(phrase("copies-mark-synced", { share: wordShare(fact) })), words.language);
  const others = holders.filter((each) => each !== host).map((each): Mark => ({ on: { host: each }, tone }));
  return [{ on: { host }, tone, caption }, ...others];
}

/** A decision, or an answer from a cache, changes no box. Without a caption, its picture would equal the last one. */
function describeUnseen(story: Story, { fact }: StoryStep, words: Words): string | undefined {
  const isUnseen = fact.kind === "event" && (fact.data.kind === "decided" || fact.data.kind.startsWith("stale-"));
  return isUnseen ? render(word(messageOf(fact.data), story), words.language) : undefined;
}

/** Some causes have a short form, which points at the machine that they are about. */
function markCause({ why }: Story, words: Words): Mark | undefined {
  if (why.kind !== "no-failover" && why.kind !== "why-only-disk") return undefined;
  const named = "client" in why ? { client: words.name("client", why.client), successor: why.successor } : {};
  const caption = words.say(`told-cause-${why.kind === "no-failover" ? why.how : "only-disk"}`, named);
  return { on: { host: why.host }, tone: "wrong", caption };
}

/** Points at what a step is about, and says what is wrong there. */
// oxlint-disable-next-line complexity
export function marksOf(film: StoryFilm, step: StoryStep, words: Words): Mark[] {
  const { story, write, result } = film.focus;
  const record = film.index.run.records[step.record];
  if (record === undefined) return [];
  const { kind, key, path } = record.data;
  // An operator has no card, so the mark goes to the node that was chosen.
  const drawn = [...film.clients, ...film.nodes, ...film.index.run.machines.disks];
  const host = step.hosts.find((each) => drawn.includes(each));
  if (host === undefined) return [];
  const tone = step.wrong ? "wrong" : step.protects ? "good" : "look";
  const [{ fact }, { why }] = [step, story];
  if (fact.kind === "acknowledged" && !fact.isUploaded) return markSyncedCopies(step, fact, words);
  if (fact.kind === "client-waits" && why.kind === "write-held-back" && why.reach !== undefined) {
    const counts = { copies: why.reach.holders.length, nodes: why.reach.nodes };
    return [{ on: { host }, tone, caption: words.say("story-copies-mark-waits", counts) }];
  }
  const title = shortenTitle(story);
  const short = title !== undefined && step === openingStep(film) ? words.say(title) : undefined;
  if (step.protects && isAboutLease(story)) return markLease(film, step, words, short);
  if (short !== undefined) return [{ on: { host }, tone: story.safe ? "good" : "wrong", caption: short }];
  if (why.kind === "file-gone" && removesNeededFile(film, step))
    return [
      { on: { host, file: String(path) }, tone: "wrong", caption: words.say("told-still-needed", { host: why.host }) },
    ];
  if (beginsWaitOfRead(story, step))
    return [{ on: { host }, tone: "good", caption: words.say("story-copies-mark-behind") }];
  const params = { write: write === undefined ? "" : words.pair({ key: write.key, value: resultOf(write) }) };
  if (leaderWithoutWrite(film, step) !== undefined && step === openingStep(film))
    return [{ on: { host, key: write?.key ?? "" }, tone: "wrong", caption: words.say("told-leads-without", params) }];
  if (isReadArrival(step) && write !== undefined && endOf(write) < (result?.invoked ?? 0))
    return [{ on: { host }, tone: "wrong", caption: words.say("told-missed", params) }];
  const isTooOld =
    step.wrong &&
    result?.answered === step.record &&
    result.op === "read" &&
    result.outcome === "ok" &&
    write?.key === result.key &&
    endOf(write) < result.invoked &&
    resultOf(write) !== resultOf(result);
  if (isTooOld) {
    const missed: Mark = { on: { host }, tone, caption: words.say("told-missed", params) };
    const hasItAt = (moment: number): boolean =>
      film
        .at(moment)
        .nodes.some(
          (node) =>
            node.host === result.node && node.stores.some(({ values }) => values.some((pair) => film.isTheWrite(pair))),
        );
    // A node may have caught up while its answer was on the way. The picture would then show nothing wrong with it.
    if (!hasItAt(step.record) || hasItAt(result.invoked)) return [missed];
    return [missed, { on: { host: result.node ?? "", key: write.key }, tone, caption: words.say("told-too-late") }];
  }
  const cause = step.wrong ? markCause(story, words) : undefined;
  if (cause !== undefined) return [cause];
  const caption = step.wrong
    ? render(word(story.title, story), words.language)
    : step.protects
      ? words.say("told-protects")
      : describeUnseen(story, step, words);
  const [table, ...more] = tablesIn(step);
  if (kind === "key-stored") return [{ on: { host, key: String(key) }, tone, caption }];
  if (typeof path === "string") return [{ on: { host, file: path }, tone, caption }];
  return [{ on: table === undefined || more.length > 0 ? { host } : { host, table }, tone, caption }];
}
