/** Compares stories with the bytes on the simulated disks and with the trace. It shares no code with the recorder. */
import { expect } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import type { Message } from "../../../host/text/message.ts";
import { printStory } from "../../../terminal/print-story.ts";
import { textTerminal } from "../../../terminal/terminal.ts";
import type { CopyRecord } from "../../../explain/facts/copy-record.ts";
import { render, say } from "../../../messages/render.ts";
import { lifelinesAt } from "../../../explain/story/copies/record-write.ts";
import type { Story } from "../../../explain/story/story.ts";
import type { TracedRun } from "../../../explain/story/story-of-run.ts";
import { filesAt, type OpenedFiles } from "../../../runs/files-at.ts";
import { buildWorld } from "../../../runs/world.ts";
import { ownTopologies } from "../../../scenarios/definition/own-topologies.ts";
import { ObservedTrace } from "../../../sim/trace.ts";
import { completeTopology, type Design } from "../../../topologies/definition/design.ts";
import { pattern, saying } from "../../support/saying.ts";
import { listIds, listParts, textOf, type Run } from "../story/told.ts";

export function register(id: string, design: Design): string {
  ownTopologies.add(id, completeTopology({ ...design, id }));
  return id;
}

/**
 * Whether bytes contain a value, which is stored with a "|" after it.
 *
 * @param written all values of the run. A value that only ends like the sought value must not count.
 */
export function containsValue(bytes: string, value: string, written: readonly string[]): boolean {
  const longer = written.filter((each) => each !== value && each.endsWith(value));
  return longer.reduce((rest, each) => rest.replaceAll(`${each}|`, "|"), bytes).includes(`${value}|`);
}

function someFile(files: OpenedFiles, matches: (bytes: string) => boolean, folder = ""): boolean {
  return (files.readdirSync(folder || "/") as string[])
    .map((name) => `${folder}/${name}`)
    .some((path) =>
      files.statSync(path).isDirectory()
        ? someFile(files, matches, path)
        : matches(files.readFileSync(path).toString("latin1")),
    );
}

function someBytes(content: unknown, matches: (bytes: string) => boolean): boolean {
  if (content instanceof Uint8Array) return matches(Buffer.from(content).toString("latin1"));
  return typeof content === "object" && Object.values(content ?? {}).some((part) => someBytes(part, matches));
}

/** Returns what the object store holds after an event. */
async function listObjects({ topology, plan }: TracedRun, event: number): Promise<unknown[]> {
  const { simulation, cluster } = buildWorld(topology, plan, { trace: new ObservedTrace([]) });
  await simulation.run({ drain: new NodeDrain(), until: () => simulation.kernel.event >= event, deadline: plan.limit });
  return [...cluster.objects.values()].map(({ value }) => value);
}

interface Stored {
  readonly live: boolean;
  readonly durable: boolean;
}

/** Returns for each disk and the object store whether it has a value after an event, and would keep it without power. */
async function searchStorage(run: TracedRun, value: string, event: number) {
  const written = listValues(run.report);
  const matches = (bytes: string): boolean => containsValue(bytes, value, written);
  const { disks } = await filesAt(run.topology, run.plan, new NodeDrain(), { event });
  const found = new Map<string, Stored>();
  for (const [host, { live, durable }] of disks)
    found.set(host, { live: someFile(live, matches), durable: someFile(durable, matches) });
  if (run.topology.services?.includes("object-store")) {
    const isUploaded = someBytes(await listObjects(run, event), matches);
    found.set("object-store", { live: isUploaded, durable: isUploaded });
  }
  return found;
}

/** Checks the lifelines after some events. */
async function expectTrueLifelines(story: Story, run: TracedRun, events: readonly number[]): Promise<void> {
  const { plan } = run;
  const { records } = run.trace;
  const { value, changes } = story.copies as CopyRecord;
  for (const event of events) {
    const storage = await searchStorage(run, value, event);
    for (const { host, copy, isDown } of lifelinesAt(story, { event })) {
      const { live, durable } = storage.get(host) as Stored;
      const own = records.filter((each) => each.host === host && each.event <= event).map(({ data }) => data.kind);
      // A node deletes the files of a lost copy later, and receives the files of a snapshot before it installs them.
      const mayHaveBytes =
        changes.some((each) => each.host === host && each.event <= event && each.lostBy !== undefined) ||
        records.some((each) => each.event <= event && each.data.kind === "checkpoint-created");
      const fits = {
        synced: durable,
        unsynced: !durable || isDown,
        none: !live || mayHaveBytes,
        replaced: own.includes("key-stored"),
        unknown: isDown || own.indexOf("host-started") < own.lastIndexOf("host-started"),
      };
      expect(fits[copy], `${host} is ${copy} in event ${event} of ${plan.scenario}, seed ${plan.seed}`).toBe(true);
      expect(isDown).toBe(
        own.findLast((kind) => /^host-(started|killed|lost-power|crashed)$/.test(kind)) !== "host-started",
      );
    }
  }
}

function listValues({ operations }: TracedRun["report"]): string[] {
  return operations.flatMap(({ input }) => input).filter((each) => typeof each === "string");
}

/** Returns the nodes whose disks would keep a value if the power failed after an event. */
async function findDurable(story: Story, run: TracedRun, value: string, event: number) {
  const storage = await searchStorage(run, value, event);
  return story.copies.nodes.filter((node) => storage.get(node).durable);
}

/** Reads what a safe story says about copies, and compares it with the record, the disks and the history. */
export async function expectTrueProtection(story: Story, run: TracedRun): Promise<void> {
  if (story.why.id === "story-copies-unacknowledged") return expectTrueWait(story, run);
  const text = textOf(story);
  const step = story.steps.find(({ message }) => message.id.startsWith("story-copies-acknowledges"));
  const reply = run.trace.records[step.record];
  expect(reply.data.kind).toBe("message-sent");
  await expectTrueLifelines(story, run, [reply.event]);
  if (story.copies.nodes.includes("object-store")) return expectTrueUpload(story, reply);
  const synced = lifelinesAt(story, reply).flatMap(({ host, copy }) => (copy === "synced" ? host : []));
  const { key, value } = story.copies as CopyRecord;
  const written = { host: reply.host, missed: "story-assignment", key, value };
  const count =
    synced.length === 0
      ? say("en", "story-copies-synced-by-none", written)
      : say("en", "story-copies-synced-by", { ...written, ...countSynced(story, synced) });
  expect(text).toContain(count);
  const before = story.steps.slice(0, story.steps.indexOf(step)).map(({ message }) => render(message));
  for (const host of synced) {
    const copy = { host, state: "story-copies-state-synced" };
    expect(before).toContainEqual(
      expect.stringMatching(pattern`^(${saying("story-copies-has", copy)}|${saying("story-copies-applied", copy)})`),
    );
  }
  if (story.why.id === "story-copies-kept") expect(synced).toContain(story.why.params["successor"]);
}

function expectTrueUpload(story: Story, reply: { event: number }): void {
  const { copy } = lifelinesAt(story, reply).find(({ host }) => host === "object-store");
  const id = copy === "synced" ? "story-copies-after-upload" : "story-copies-before-upload";
  expect(textOf(story)).toMatch(saying(id));
}

/** Returns the parameters with which a sentence names the nodes that have synced a value. */
function countSynced(story: Story, synced: readonly string[]): Message["params"] {
  const { nodes } = story.copies as CopyRecord;
  const holders = synced.join(", ");
  if (nodes.length === 1) return { holders, share: "story-copies-share-single" };
  const share = synced.length > nodes.length / 2 ? "story-copies-share-majority" : "story-copies-share";
  return { holders, share, synced: synced.length, nodes: nodes.length };
}

async function expectTrueWait(story: Story, run: TracedRun): Promise<void> {
  const { key, value, nodes, changes } = story.copies as CopyRecord;
  const { operations } = run.report;
  const why = render(story.why);
  const waits = story.steps.find(({ protects }) => protects);
  const takeover = story.steps.find(({ message }) => message.id === "story-without");
  await expectTrueLifelines(story, run, [waits.event, takeover.event]);
  const gains = changes.filter(({ copy, event }) => copy !== "none" && event <= takeover.event);
  const holders = nodes.filter((node) => gains.some(({ host }) => host === node));
  const counts = { copies: holders.length, nodes: nodes.length, holders: holders.join(", ") };
  expect(why).toMatch(saying("story-copies-unacknowledged", { ...counts, missed: "story-assignment", key, value }));
  expect(holders).not.toContain(takeover.hosts[0]);
  for (const { host, isDown } of lifelinesAt(story, waits))
    expect(why.includes(say("en", "story-copies-holder", { host, state: "story-copies-down" }))).toBe(isDown);
  const write = operations.find(({ input }) => input === value);
  expect(write.outcome === "ok" && write.completed <= takeover.time).toBe(false);
  const earlier = story.facts.find(({ id }) => id === "story-copies-earlier-write");
  if (earlier === undefined) return;
  const kept = operations[Number(earlier.params["operation"])].input as string;
  const reply = run.trace.records[Number(earlier.params["replyRecord"])];
  const synced = await findDurable(story, run, kept, reply.event);
  expect(render(earlier)).toMatch(saying("story-copies-earlier-write", countSynced(story, synced)));
}

/** Checks the lifelines and the sentences at the acknowledgement, and at the takeover or read that the cause names. */
export async function expectTrueCopies(story: Story, run: Run): Promise<void> {
  const parts = [story.why, ...(story.facts ?? [])].flatMap(listParts);
  const promise = parts.find(({ id }) => id.startsWith("story-cluster-when-"));
  const reply = run.trace.records[Number(promise.params["replyRecord"])];
  const turn = run.trace.records[Number(parts.find(({ id }) => id === "story-why-held")?.params["turnRecord"])];
  await expectTrueLifelines(story, run, turn === undefined ? [reply.event] : [reply.event, turn.event]);
  const holders = listParts(promise).filter(({ id }) => id.startsWith("story-cluster-holders"));
  for (const { host, copy } of lifelinesAt(story, reply)) {
    const state = holders.find(({ params }) => String(params["hosts"]).split(", ").includes(host))?.params["state"];
    for (const held of ["synced", "unsynced"]) expect(state === `story-cluster-had-${held}`).toBe(copy === held);
  }
  if (story.cause?.kind.startsWith("led-")) {
    expect(turn.data.kind).toMatch(/^(epoch-began|became-leader)$/);
    expect(lifelinesAt(story, turn).find(({ host }) => host === turn.host).copy).not.toMatch(/synced/);
  }
}

/** Checks that a step says so whenever the last copy disappears from the lifelines. */
function expectLastLossTold(story: Story, text: string): void {
  const isHeld = story.steps.map((step) => lifelinesAt(story, step).some(({ copy }) => /synced|unknown/.test(copy)));
  for (const { event } of story.steps.filter((_, at) => isHeld[at - 1] && !isHeld[at])) {
    const messages = story.steps.filter((step) => step.event === event).map(({ message }) => message);
    expect(JSON.stringify(messages), text).toMatch(/story-copies-(lost-|replaces)/);
  }
}

/** The ids of the sentences that say how many copies there are, or where. */
const COUNTS_COPIES =
  /^story-(copies-(unacknowledged|(after|before)-upload|earlier-write|acknowledges|synced-by)|cluster-had-(synced|unsynced|unstored))$/;

/** Checks the length of the chosen steps of any story, and what it says about copies. Returns whether it was compared with the disks. */
export async function checkStory(story: Story, run: Run): Promise<boolean> {
  const out = textTerminal();
  const chosen = story.steps.filter(({ added }) => added === undefined);
  printStory(out, { ...story, steps: chosen.map((step) => ({ ...step, causes: [] })) }, { maxLines: Infinity });
  expect(story.steps.flatMap(({ causes = [] }) => causes).length).toBeLessThanOrEqual(20);
  const text = `${run.plan.scenario}, seed ${run.plan.seed}:${out.text}`;
  expect.soft(out.text.trim().split("\n").length, text).toBeLessThanOrEqual(34);
  const claimsCount = listIds(story).some((id) => COUNTS_COPIES.test(id));
  expect(story.copies !== undefined || !claimsCount, text).toBe(true);
  // The cause of a wiped cluster or of a failed read needs no count.
  if (!claimsCount) return false;
  if (!story.safe) expectLastLossTold(story, text);
  // A deletion leaves no bytes to search for.
  if (typeof story.copies?.value !== "string") return false;
  await (story.safe ? expectTrueProtection(story, run) : expectTrueCopies(story, run));
  return true;
}
