/** Compares stories with the bytes on the simulated disks and with the trace. It shares no code with the recorder. */
import { expect } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { printStory } from "../../../terminal/print-story.ts";
import { textTerminal } from "../../../terminal/terminal.ts";
import type { CopyRecord } from "../../../explain/facts/copy-record.ts";
import { render } from "../../../messages/render.ts";
import { lifelinesAt } from "../../../explain/story/copies/lifelines.ts";
import type { Story } from "../../../explain/story/story.ts";
import type { TracedRun } from "../../../explain/story/story-of-run.ts";
import { filesAt, type OpenedFiles } from "../../../runs/files-at.ts";
import { buildWorld } from "../../../runs/world.ts";
import { ownTopologies } from "../../../scenarios/own-topologies.ts";
import { ObservedTrace } from "../../../sim/trace.ts";
import { completeTopology, type Design } from "../../../topologies/design.ts";
import { textOf, type Run } from "../story/told.ts";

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
  const { key, value } = story.copies;
  const count = synced.length === 0 ? "no node had synced it." : sayCount(story, synced);
  expect(text).toContain(`When ${reply.host} acknowledged ${key} = ${value}, ${count}`);
  const before = story.steps.slice(0, story.steps.indexOf(step)).map(({ message }) => render(message));
  for (const node of synced) expect(before).toContainEqual(expect.stringMatching(`^${node} has .*, synced`));
  const [, keeper] = /(\S+) was one of them/.exec(text) ?? [];
  if (keeper !== undefined) expect(synced).toContain(keeper);
}

function expectTrueUpload(story: Story, reply: { event: number }): void {
  const { copy } = lifelinesAt(story, reply).find(({ host }) => host === "object-store");
  expect(textOf(story)).toContain(copy === "synced" ? "it had been uploaded" : "it had not been uploaded");
}

function sayCount(story: Story, synced: readonly string[]): string {
  const { nodes } = story.copies as CopyRecord;
  const share = `${synced.length} of ${nodes.length} nodes${synced.length > nodes.length / 2 ? ", a majority" : ""}`;
  return `it was synced on ${nodes.length === 1 ? "the only node" : share}: ${synced.join(", ")}.`;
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
  expect(why).toContain(
    `only ${holders.length} of ${nodes.length} nodes had ${key} = ${value}: ${holders.join(", ")}.`,
  );
  expect(holders).not.toContain(takeover.hosts[0]);
  for (const { host, isDown } of lifelinesAt(story, waits)) expect(why.includes(`${host} (down)`)).toBe(isDown);
  const write = operations.find(({ input }) => input === value);
  expect(write.outcome === "ok" && write.completed <= takeover.time).toBe(false);
  const earlier = story.facts.find(({ id }) => id === "story-copies-earlier-write");
  if (earlier === undefined) return;
  const kept = operations[Number(earlier.params["operation"])].input as string;
  const reply = run.trace.records[Number(earlier.params["replyRecord"])];
  expect(render(earlier)).toContain(sayCount(story, await findDurable(story, run, kept, reply.event)));
}

/** Checks the lifelines and the sentences at the acknowledgement, and at the takeover or read that the cause names. */
export async function expectTrueCopies(story: Story, run: Run): Promise<void> {
  const count = story.facts.find(({ params }) => "replyRecord" in params);
  const reply = run.trace.records[Number(count.params["replyRecord"])];
  const turn = run.trace.records[Number(story.why.params["turnRecord"])];
  await expectTrueLifelines(story, run, [reply.event, turn.event]);
  const ofNodes = lifelinesAt(story, reply).filter(({ host }) => host !== "object-store");
  const countOf = (state: RegExp): number => ofNodes.filter(({ copy }) => state.test(copy)).length;
  if (count.id.endsWith("-upload")) expectTrueUpload(story, reply);
  else
    expect(render(count)).toMatch(
      new RegExp(`^When ${reply.host} .*, ${countOf(/synced/)} of .* and ${countOf(/^synced/)} had`),
    );
  const [cause, holders] = render(story.why).split("Stored copies then: ");
  expect(cause).toContain(turn.host);
  expect(turn.data.kind).toMatch(cause.includes("took over") ? /^(epoch-began|became-leader)$/ : /^message-delivered$/);
  for (const { host, copy } of holders === undefined ? [] : lifelinesAt(story, turn))
    expect([holders.includes(`${host} (`), holders.includes(`${host} (synced`)]).toEqual([
      copy !== "none",
      copy === "synced",
    ]);
}

/** Checks that a step says so whenever the last copy disappears from the lifelines. */
function expectLastLossTold(story: Story, text: string): void {
  const isHeld = story.steps.map((step) => lifelinesAt(story, step).some(({ copy }) => /synced|unknown/.test(copy)));
  for (const { event } of story.steps.filter((_, at) => isHeld[at - 1] && !isHeld[at])) {
    const messages = story.steps.filter((step) => step.event === event).map(({ message }) => message);
    expect(JSON.stringify(messages), text).toMatch(/story-copies-(lost-|replaces)/);
  }
}

/** Checks the length of any story, and what it says about copies. Returns whether it was compared with the disks. */
export async function checkStory(story: Story, run: Run): Promise<boolean> {
  const out = textTerminal();
  printStory(out, { ...story, steps: story.steps.map((step) => ({ ...step, causes: [] })) }, { maxLines: Infinity });
  expect(story.steps.flatMap(({ causes = [] }) => causes).length).toBeLessThanOrEqual(20);
  const text = `${run.plan.scenario}, seed ${run.plan.seed}:${out.text}`;
  expect.soft(out.text.trim().split("\n").length, text).toBeLessThanOrEqual(34);
  const claimsCount = /nodes had |Stored copies then|in its log or database|synced on |been uploaded/.test(
    textOf(story),
  );
  expect(claimsCount, text).toBe(story.copies !== undefined);
  if (!story.safe) expectLastLossTold(story, text);
  // A deletion leaves no bytes to search for.
  if (typeof story.copies?.value !== "string") return false;
  await (story.safe ? expectTrueProtection(story, run) : expectTrueCopies(story, run));
  return true;
}
