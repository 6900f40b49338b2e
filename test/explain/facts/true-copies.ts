/** Compares stories with the bytes on the simulated disks and with the trace. It shares no code with the recorder. */
import { expect } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { printStory } from "../../../terminal/print-story.ts";
import { textTerminal } from "../../../terminal/terminal.ts";
import type { CopyRecord } from "../../../explain/facts/copy-record.ts";
import { lifelinesAt } from "../../../explain/story/copies/record-write.ts";
import type { Fact, FactOf } from "../../../explain/story/fact.ts";
import type { Story } from "../../../explain/story/story.ts";
import type { TracedRun } from "../../../explain/story/story-of-run.ts";
import { filesAt, type OpenedFiles } from "../../../runs/files-at.ts";
import { buildWorld } from "../../../runs/world.ts";
import { ownTopologies } from "../../../scenarios/definition/own-topologies.ts";
import { ObservedTrace } from "../../../sim/trace.ts";
import { completeTopology, type Design } from "../../../topologies/definition/design.ts";
import { listFacts, type Run } from "../story/told.ts";
import { findFact } from "../story/find-fact.ts";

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

/** Compares what a safe story says about copies with the record, the disks and the history. */
export async function expectTrueProtection(story: Story, run: TracedRun): Promise<void> {
  const { why, steps } = story;
  if (why.kind === "write-held-back") return expectTrueWait(story, why, run);
  const place = steps.findIndex(({ fact }) => fact.kind === "acknowledged");
  const acknowledged = steps[place].fact as FactOf<"acknowledged">;
  const reply = run.trace.records[steps[place].record];
  expect(reply).toMatchObject({ host: acknowledged.host, data: { kind: "message-sent" } });
  await expectTrueLifelines(story, run, [reply.event]);
  const { key, value, nodes } = story.copies as CopyRecord;
  const synced = lifelinesAt(story, reply).flatMap(({ host, copy }) => (copy === "synced" ? host : []));
  expect(acknowledged).toMatchObject({ change: { key, value }, isUploaded: synced.includes("object-store") });
  if (nodes.includes("object-store")) return;
  expect(acknowledged, "the holders").toMatchObject({ holders: synced, nodes: nodes.length });
  const before = steps.slice(0, place).map(({ fact }) => fact);
  for (const host of synced)
    expect(before).toContainEqual(expect.objectContaining({ kind: "has-copy", host, copy: "synced" }));
  if (why.kind === "kept" && why.how === "taken-over" && why.promise) expect(synced).toContain(why.successor);
}

async function expectTrueWait(story: Story, why: FactOf<"write-held-back">, run: TracedRun): Promise<void> {
  const { key, value, nodes, changes } = story.copies as CopyRecord;
  const waits = story.steps.find(({ protects }) => protects);
  const takeover = story.steps.find(({ fact }) => fact.kind === "took-over");
  await expectTrueLifelines(story, run, [waits.event, takeover.event]);
  const gains = changes.filter(({ copy, event }) => copy !== "none" && event <= takeover.event);
  const holders = nodes.filter((node) => gains.some(({ host }) => host === node));
  expect(why).toMatchObject({ change: { key, value }, reach: { holders, nodes: nodes.length } });
  expect(holders).not.toContain(takeover.hosts[0]);
  const down = lifelinesAt(story, waits).flatMap(({ host, isDown }) => (isDown ? host : []));
  expect(why.reach.unreached).toEqual(expect.arrayContaining([...down, takeover.hosts[0]]));
  const write = run.report.operations.find(({ input }) => input === value);
  expect(write.outcome === "ok" && write.completed <= takeover.time).toBe(false);
}

/** Checks the lifelines and the sentences at the acknowledgement, and at the takeover or read that the cause names. */
export async function expectTrueCopies(story: Story, run: Run): Promise<void> {
  const { promise, evidence } = findFact(listFacts(story), "missed");
  const [reply, turn] = [promise.evidence[0], evidence[0]].map((index) => run.trace.records[Number(index)]);
  await expectTrueLifelines(story, run, [reply.event, turn.event]);
  for (const { host, copy } of lifelinesAt(story, reply)) {
    const state = promise.groups.find(({ hosts }) => hosts.includes(host))?.state;
    for (const held of ["synced", "unsynced"]) expect(state === held).toBe(copy === held);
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
    const kinds = story.steps.filter((step) => step.event === event).map(({ fact }) => fact.kind);
    expect(kinds.includes("lost") || kinds.includes("has-other"), text).toBe(true);
  }
}

/** Whether a fact says how many copies there are, or where. */
function countsCopies(fact: Fact): boolean {
  if (fact.kind === "had") return ["synced", "unsynced", "unstored"].includes(fact.state);
  return fact.kind === "acknowledged" || (fact.kind === "write-held-back" && fact.reach !== undefined);
}

/** Checks the length of the chosen steps of any story, and what it says about copies. Returns whether it was compared with the disks. */
export async function checkStory(story: Story, run: Run): Promise<boolean> {
  const out = textTerminal();
  const chosen = story.steps.filter(({ added }) => added === undefined);
  printStory(out, { ...story, steps: chosen.map((step) => ({ ...step, causes: [] })) }, { maxLines: Infinity });
  expect(story.steps.flatMap(({ causes = [] }) => causes).length).toBeLessThanOrEqual(20);
  const text = `${run.plan.scenario}, seed ${run.plan.seed}:${out.text}`;
  expect.soft(out.text.trim().split("\n").length, text).toBeLessThanOrEqual(34);
  const claimsCount = listFacts(story).some(countsCopies);
  expect(story.copies !== undefined || !claimsCount, text).toBe(true);
  // The cause of a wiped cluster or of a failed read needs no count.
  if (!claimsCount) return false;
  if (!story.safe) expectLastLossTold(story, text);
  // A deletion leaves no bytes to search for.
  if (typeof story.copies?.value !== "string") return false;
  await (story.safe ? expectTrueProtection(story, run) : expectTrueCopies(story, run));
  return true;
}
