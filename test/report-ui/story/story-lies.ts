/** Compares what is drawn at the steps of a story with the trace and the history, never with the recorded state samples. */
import { locateTarget } from "../../../report-ui/picture/marks.ts";
import { networkOf, type Link } from "../../../report-ui/picture/network.ts";
import type { Card } from "../../../report-ui/picture/shapes.ts";
import { stageOf } from "../../../report-ui/picture/stage.ts";
import { marksOf, openingStep, wordsOf } from "../../../report-ui/story/story-marks.ts";
import { StoryFilm } from "../../../explain/picture/story-film.ts";
import { focusOf } from "../../../explain/picture/story-focus.ts";
import type { Recording } from "../../../explain/recording/run-outcome.ts";
import { writtenBy } from "../../../explain/facts/observations.ts";
import { listParts } from "../../../explain/story/fact.ts";
import { NOTHING } from "../../../runs/describe-stored.ts";
import { decisiveStep, type Story } from "../../../explain/story/story.ts";
import type { TraceRecord } from "../../../sim/trace.ts";

type Lies = Generator<string>;
type Records = readonly TraceRecord[];

/** @param healedAt from then on, a partition may be repaired in part, which leaves no record */
// oxlint-disable-next-line complexity
export function* liesOfStory(run: Recording, story: Story, healedAt = Infinity): Lies {
  const film = new StoryFilm(run, focusOf(run, story));
  const words = wordsOf(film, "en");
  const plain = (real: unknown, of: string): string =>
    story.names?.find((name) => name.real === real && name.of === of)?.plain ?? String(real);
  const write = findWrite(run, story);
  const written =
    write && `${plain(write.key, "key")} = ${write.op === "delete" ? "nothing" : plain(write.input, "value")}`;
  const isLoss = story.harm?.harm === "lost-writes" && write !== undefined;
  let showsLoss = false;
  for (const [place, step] of story.steps.entries()) {
    const scene = film.at(step.record);
    const stage = stageOf(
      { scene, keys: film.keys, words, shows: () => true },
      { width: 900, height: Infinity },
      undefined,
    );
    // One event of the simulator changes its machines all at once.
    const past = run.records.filter(({ event }) => event <= (run.records[step.record]?.event ?? 0));
    const nodes = stage.cards.filter(({ kind }) => kind === "node");
    const lies = [...liesAboutLinks(networkOf(scene, stage, false).links, run, past, healedAt)];
    if (nodes.length !== run.machines.nodes.length) lies.push("a node is missing");
    for (const card of nodes) lies.push(...liesAboutNode(card, past, plain));
    for (const { id, shapes } of nodes) {
      for (const { text } of shapes.filter(({ look }) => /lost|stranded/.test(look))) {
        showsLoss = true;
        const isLostHere = (story.safe || story.isOfHazard) && canLoseCopy(id, write?.input, past);
        if (!(isLoss || isLostHere) || text !== written) lies.push(`${text} is crossed out`);
      }
    }
    const marks = marksOf(film, step, words);
    for (const { on, caption = "" } of marks) {
      if (locateTarget(on, stage.cards) === undefined) lies.push("a mark points at nothing");
      const isTrue = write?.outcome === "ok" && write.completed <= step.time && caption.includes(String(written));
      if (caption.includes(" = ") && !isTrue) lies.push(`"${caption}" is not about the acknowledged ${written}`);
    }
    // A read can also miss a write that only an earlier read has shown. No mark may call that write acknowledged.
    const began = run.operations.find(({ completed }) => completed === step.time)?.invoked ?? step.time;
    const isPending = write !== undefined && write.completed > began;
    const isMissed = isLoss || (story.harm?.harm === "stale-reads" && !isPending);
    if (isMissed && (step.wrong || step === openingStep(film)) && marks[0]?.caption?.includes(String(written)) !== true)
      lies.push(`no mark names ${written}`);
    yield* lies.map((lie) => `step ${place + 1}: ${lie}`);
  }
  // A picture has no copy to cross out if only a service stored the value, and no log or database did.
  const stores = run.records.filter(({ data }) => data.kind === "key-stored" && data["value"] === write?.input);
  const isOnlyInService = stores.length > 0 && stores.every(({ data }) => data["database"] === undefined);
  if (isLoss && !showsLoss && !isOnlyInService) yield `${written} is never crossed out`;
}

/** Finds the write that "Why" is about. Only deletions can be equal, and the story is then about the last one. */
function findWrite({ operations }: Recording, story: Story) {
  const { why } = story;
  if (why.kind === "seen-stale") {
    const read = operations.find(({ completed }) => completed === decisiveStep(story).time);
    return operations.find(({ key, completed }) => key === why.key && completed === read.invoked - why.age);
  }
  const [{ key, value } = {}] = listParts(story.why).flatMap((part) => ("key" in part && "value" in part ? part : []));
  const equal = operations.filter(
    (each) => each.key === key && writtenBy(each) === (value === NOTHING ? null : (value ?? "")),
  );
  return equal.findLast(({ completed }) => completed <= decisiveStep(story).time) ?? equal[0];
}

/** Whether a node has lost its disk, or has stored a value without a sync and then lost bytes in a power loss. */
function canLoseCopy(node: string, value: unknown, past: Records): boolean {
  const own = past.filter(({ host }) => host === node).map(({ data }) => data);
  if (own.some(({ kind }) => kind === "disk-wiped")) return true;
  const stored = own.findIndex(
    (data) => data.kind === "key-stored" && data["value"] === value && data["synced"] !== true,
  );
  return stored >= 0 && own.slice(stored).some(({ kind }) => kind === "disk-lost-bytes");
}

function* liesAboutNode({ id, look, shapes }: Card, past: Records, plain: (real: unknown, of: string) => string): Lies {
  const own = past.filter(({ host }) => host === id).map(({ data }) => data);
  const last = own.findLast(({ kind }) => /^host-(started|killed|lost-power|crashed|wiped)$/.test(kind))?.kind;
  if ((look === "down") !== (last !== "host-started")) yield `${id} is drawn as "${look}" after ${last}`;
  const pairOf = (data: TraceRecord["data"] | undefined): string =>
    `${plain(data?.["key"], "key")} = ${plain(data?.["value"], "value")}`;
  const stored = past.filter(({ data }) => data.kind === "key-stored").map(({ data }) => pairOf(data));
  const held = shapes.filter((shape) => /^(key|logged|synced) /.test(shape.id));
  if (last === "host-wiped" && held.length > 0) yield `${id} has data on a wiped disk`;
  for (const { id: name, text = "" } of held.filter((shape) => shape.id.startsWith("key"))) {
    const change = own.findLast(
      ({ kind, key }) =>
        kind === "database-opened" ||
        kind === "manifest-read" ||
        kind === "disk-wiped" ||
        (kind === "key-stored" && name === `key ${String(key)}`),
    );
    const drawn = text.replace(/^no (\S+)$/, "$1 = nothing");
    if (change?.kind === "disk-wiped" && !drawn.endsWith(" = nothing")) yield `${id} shows ${text} after a wipe`;
    // A value that came with a recovery or a copy has no record on this node, but some node must have stored it.
    const isNamed = (pair: string): boolean => / = (\d+|nothing)$/.test(pair);
    const isTrue =
      change?.kind === "key-stored"
        ? drawn === pairOf(change) || !(isNamed(drawn) || isNamed(pairOf(change)))
        : !/ = \d+$/.test(drawn) || stored.includes(drawn);
    if (!isTrue) yield `${id} shows ${text} after ${change?.kind} ${pairOf(change)}`;
  }
}

function* liesAboutLinks(
  links: readonly Link[],
  { records, machines }: Recording,
  past: Records,
  healedAt: number,
): Lies {
  const isHealed = (past.at(-1)?.time ?? 0) >= healedAt;
  const isChange = ({ data }: TraceRecord): boolean => data["fault"] === "partition" || data["fault"] === "clog";
  const changes = past.filter(isChange);
  const count = (host: string, kind: string): number =>
    changes.filter((each) => each.host === host && each.data.kind === kind).length;
  const isApart = (host: string): boolean => count(host, "fault-began") > count(host, "fault-ended");
  const isDrawnCut = (one: unknown, other: unknown): boolean =>
    links.some(({ from, to, look }) => look.includes("cut") && [from, to].every((end) => end === one || end === other));
  // Each partition of the table takes one node from all others.
  for (const one of machines.nodes)
    for (const other of machines.nodes.filter((each) => each > one))
      if (isApart(one) || isApart(other) ? !isDrawnCut(one, other) && !isHealed : isDrawnCut(one, other))
        yield `the link of ${one} and ${other} is drawn wrongly`;
  // For clients, the disk and repaired links, the messages tell.
  const meanwhile = records
    .slice(changes.at(-1)?.index, records.slice(past.length).find(isChange)?.index)
    .filter(({ time }) => time >= healedAt === isHealed)
    .map(({ data }) => data);
  const sent = new Set(meanwhile.filter(({ kind }) => kind === "message-sent").map(({ number }) => number));
  for (const { from, to } of links) {
    const fates = meanwhile.filter((data) => data["from"] === from && data["to"] === to && sent.has(data["number"]));
    if (
      fates.some(({ kind, cause }) =>
        isDrawnCut(from, to) ? kind === "message-delivered" : kind === "message-dropped" && cause === "rule",
      )
    )
      yield `messages from ${from} to ${to} contradict their link`;
  }
}
