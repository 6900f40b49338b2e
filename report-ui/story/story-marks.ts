import { plainMessage } from "../../explain/story/words/plain-names.ts";
import { isMessageId } from "../../messages/english.ts";
import { nestedIn, render, type Language } from "../../messages/render.ts";
import { shownValues } from "../../messages/shown-values.ts";
import type { StoryRecord } from "../../explain/facts/events.ts";
import { isTakeover, listEpochs } from "../../explain/facts/leaders.ts";
import type { NodeScene } from "../../explain/picture/scene.ts";
import type { StoryFilm } from "../../explain/picture/story-film.ts";
import { tablesIn } from "../../explain/picture/story-tables.ts";
import { endOf, isWrite, resultOf } from "../../explain/picture/write-index.ts";
import { lifelinesAt } from "../../explain/story/copies/record-write.ts";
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
  const shown = new Set(steps.flatMap(({ message }) => shownValues(message).map(([, text]) => text)));
  const values = index.operations.filter(isWrite).flatMap((each) => {
    const real = resultOf(each) ?? "";
    if (!/\D/.test(real) || shown.has(real) || names.some((name) => name.real === real)) return [];
    const told = write ?? (story.harm?.harm === "offline" && each !== result ? result : undefined);
    return [[real, told === undefined ? "some" : each.invoked < told.invoked ? "earlier" : "later"] as const];
  });
  // The film may show another run of the story's plan, with other epochs.
  return new Words(language, names, { values: new Map(values), epochs: epochs && listEpochs(index.run.records) });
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

/** Whether a step is the moment that the title names, in a story whose marked step may be another. */
function showsTitle({ focus: { story }, index }: StoryFilm, { record }: StoryStep): boolean {
  const shown = index.run.records[record] as StoryRecord | undefined;
  if (story.title.id === "story-title-old-manifest") return shown?.data.kind === "stale-attributes";
  return story.title.id === "story-title-kept-taken-over" && shown !== undefined && isTakeover(shown);
}

/** Whether the disk removes the file on which a read fails. At the failure, it no longer shows why the file is gone. */
function removesNeededFile({ focus: { story }, index }: StoryFilm, { record }: StoryStep): boolean {
  const data = index.run.records[record]?.data;
  const isOfFailedRead = story.harm?.harm === "failed-reads" && data?.kind === "file-unlinked";
  return isOfFailedRead && String(data["path"]).endsWith(`/${String(story.why.params["file"])}`);
}

/** Whether a story tells of a file that a lease has kept. */
export function isAboutLease({ why }: Story): boolean {
  return why.id === "story-kept-leased" || why.id === "story-kept-leased-read";
}

/** Points at the leased file on the disk, and at the replica's use of it. */
function markLease(film: StoryFilm, step: StoryStep, words: Words, onReplica: string | undefined): Mark[] {
  const { host, file } = film.focus.story.why.params;
  const caption = words.say("told-leased", { host: String(host) });
  const onDisk = film
    .at(step.record)
    .disks.flatMap((disk) =>
      disk.files.filter(({ path }) => path.endsWith(`/${file}`)).map(({ path }) => ({ host: disk.host, file: path })),
    );
  return [
    ...onDisk.map((on): Mark => ({ on, tone: "good", caption })),
    { on: { host: String(host), table: Number.parseInt(String(file), 10) }, tone: "good", caption: onReplica },
  ];
}

function isReadArrival({ message }: StoryStep): boolean {
  return message.id === "story-copies-read-arrives";
}

/** Whether a node that is behind gets a read, which it answers once it has caught up. By then, no lag is left to see. */
function beginsWaitOfRead({ why }: Story, { message }: StoryStep): boolean {
  return message.id === "story-while-old" && why.params["result"] === "story-held-back-waited";
}

function leaderWithoutWrite(film: StoryFilm, { record, hosts, message }: StoryStep): NodeScene | undefined {
  const { story, write } = film.focus;
  if (story.harm?.harm !== "lost-writes" || write === undefined || record <= endOf(write)) return undefined;
  if (story.copies !== undefined)
    return message.id === "story-without" ? film.at(record).nodes.find(({ host }) => host === hosts[0]) : undefined;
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
function markSyncedCopies(story: Story, step: StoryStep, words: Words): Mark[] {
  const [host = ""] = step.hosts;
  const tone = step.protects ? "good" : "look";
  const others = lifelinesAt(story, step).filter((each) => each.copy === "synced" && each.host !== host);
  return [
    { on: { host }, tone, caption: words.say("story-copies-mark-synced", step.message.params) },
    ...others.map((each): Mark => ({ on: { host: each.host }, tone })),
  ];
}

/** A decision, or an answer from a cache, changes no box. Without a caption, its picture would equal the last one. */
function describeUnseen(story: Story, { message }: StoryStep, kind: string, words: Words): string | undefined {
  const isUnseen = (kind === "decided" || kind.startsWith("stale-")) && message.id.startsWith("story-event");
  return isUnseen ? render(nestedIn(plainMessage(story, message).params, "event"), words.language) : undefined;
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
  if (step.message.id === "story-copies-acknowledges") return markSyncedCopies(story, step, words);
  if (step.message.id === "story-copies-client-waits")
    return [{ on: { host }, tone, caption: words.say("story-copies-mark-waits", story.why.params) }];
  // Some titles have a short form, so that the first picture shows the same hazard as the title.
  const title = `told-${story.title.id}`;
  const short = isMessageId(title) && step === openingStep(film) ? words.say(title) : undefined;
  if (step.protects && isAboutLease(story)) return markLease(film, step, words, short);
  if (short !== undefined) return [{ on: { host }, tone: story.safe ? "good" : "wrong", caption: short }];
  if (removesNeededFile(film, step))
    return [
      { on: { host, file: String(path) }, tone: "wrong", caption: words.say("told-still-needed", story.why.params) },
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
  // Some causes have a short form, which points at the machine that they are about.
  const cause = `told-cause-${story.cause?.kind ?? ""}`;
  if (step.wrong && isMessageId(cause)) {
    const { params: named } = plainMessage(story, story.why);
    return [{ on: { host: String(named["host"]) }, tone, caption: words.say(cause, named) }];
  }
  const caption = step.wrong
    ? render(plainMessage(story, story.title), words.language)
    : step.protects
      ? words.say("told-protects")
      : describeUnseen(story, step, kind, words);
  const [table, ...more] = tablesIn(step);
  if (kind === "key-stored") return [{ on: { host, key: String(key) }, tone, caption }];
  if (typeof path === "string") return [{ on: { host, file: path }, tone, caption }];
  return [{ on: table === undefined || more.length > 0 ? { host } : { host, table }, tone, caption }];
}
