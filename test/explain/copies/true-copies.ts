/** Compares stories with the bytes on the simulated disks and with the trace. It shares no code with the recorder. */
import { expect } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { printStory } from "../../../terminal/print-story.ts";
import { textTerminal } from "../../../terminal/terminal.ts";
import type { CopyRecord } from "../../../explain/copies/copy-record.ts";
import { render } from "../../../messages/render.ts";
import { lifelinesAt } from "../../../explain/story/copies/lifelines.ts";
import type { Story } from "../../../explain/story/story.ts";
import { filesAt, type OpenedFiles } from "../../../runs/files-at.ts";
import { ownTopologies } from "../../../scenarios/own-topologies.ts";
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

/** Checks the lifelines and the sentences at the acknowledgement, and at the takeover or read that the cause names. */
export async function expectTrueCopies(
  story: Story,
  { topology, plan, report, trace: { records } }: Run,
): Promise<void> {
  const { value, changes } = story.copies as CopyRecord;
  const written = report.operations.flatMap(({ input }) => input).filter((each) => typeof each === "string");
  const count = story.facts[0];
  const [reply, turn] = [count.params["replyRecord"], story.why.params["turnRecord"]].map(
    (index) => records[Number(index)],
  );
  for (const event of [reply.event, turn.event]) {
    const { disks } = await filesAt(topology, plan, new NodeDrain(), { event });
    for (const { host, copy, isDown } of lifelinesAt(story, { event })) {
      const [live, durable] = [disks.get(host).live, disks.get(host).durable].map((files) =>
        someFile(files, (bytes) => containsValue(bytes, value, written)),
      );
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
  const countOf = (state: RegExp): number => lifelinesAt(story, reply).filter(({ copy }) => state.test(copy)).length;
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
    expect(JSON.stringify(messages), text).toMatch(/story-copies-(lost-|replaces|leaves-log)/);
  }
}

/** Checks the length of any story, and what it says about copies. Returns whether it was compared with the disks. */
export async function checkStory(story: Story, run: Run): Promise<boolean> {
  const out = textTerminal();
  printStory(out, story);
  const text = `${run.plan.scenario}, seed ${run.plan.seed}:${out.text}`;
  expect.soft(out.text.trim().split("\n").length, text).toBeLessThanOrEqual(34);
  const claimsCount = /nodes had it stored|Stored copies then|in its log or database/.test(textOf(story));
  expect(claimsCount, text).toBe(story.copies !== undefined);
  expectLastLossTold(story, text);
  // A deletion leaves no bytes to search for.
  if (typeof story.copies?.value !== "string") return false;
  await expectTrueCopies(story, run);
  return true;
}
