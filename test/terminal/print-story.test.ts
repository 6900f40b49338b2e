import { expect, test } from "vitest";
import type { Interleaving } from "../../explain/story/statements/interleave.ts";
import type { Story, StoryStep } from "../../explain/story/story.ts";
import { say } from "../../messages/render.ts";
import { fitStory } from "../../terminal/fit-story.ts";
import { printStory } from "../../terminal/print-story.ts";
import { textTerminal } from "../../terminal/terminal.ts";
import { saying } from "../support/saying.ts";

const said = (text: string) => ({ kind: "reported", message: { id: text, params: {} } }) as const;

function createStep(rank: number, text = `rank ${rank}`): StoryStep {
  return { record: 0, time: 0, hosts: [`client-${rank}`], fact: said(text), wrong: rank === 0, rank };
}

function print(steps: StoryStep[], options: Parameters<typeof printStory>[2], interleaving?: Interleaving): string {
  const story: Partial<Story> = {
    finding: "lost-write",
    title: said("title").message,
    steps,
    why: said("the cause"),
    explained: true,
    interleaving,
    machines: steps.flatMap(({ hosts }) => hosts),
  };
  const out = textTerminal();
  printStory(out, story as Story, options);
  expect(out.text.split("\n").length - 1).toBeLessThanOrEqual(options.maxLines ?? Infinity);
  return out.text;
}

test("a story that is too long keeps its most important steps under their own numbers, and counts the others", () => {
  const steps = [1, 4, 3, 2, 0].map((rank) => createStep(rank));
  const text = print(steps, { maxLines: 13 });
  expect([...text.matchAll(/^ +(\d) .* rank/gm)].map(([, number]) => number)).toEqual(["1", "4", "5"]);
  expect(text).toMatch(saying("story-note-omitted-steps", { count: 2, all: 5 }));
  expect(text).toContain(`${say("en", "story-why")}: the cause`);
});

test("the story of a finding that needs a fault keeps five steps, even if they do not fit", () => {
  const steps = [1, 5, 4, 3, 2, 0].map((rank) => createStep(rank));
  const faults = { needed: 1, shown: 1, complete: true, alikeWithout: false };
  const story = { finding: "lost-write", steps, faults } as Partial<Story> as Story;
  expect(fitStory(story, () => false, true).steps.map(({ rank }) => rank)).toEqual([0, 1, 2, 3, 4]);
});

test("a story without room for a client's notes says how many it leaves out", () => {
  const interleaving: Interleaving = {
    caption: said("caption"),
    isDecisive: false,
    columns: [{ label: "T0", source: said("client"), operation: 0, hasStatements: true }],
    rows: Array.from({ length: 20 }, (_, record) => ({ column: 0, record, time: 0, text: `note ${record}` })),
    edges: [],
  };
  const short = print([createStep(0)], { maxLines: 15 }, interleaving);
  expect(short).not.toContain("note 0");
  expect(short).toMatch(saying("statements-all-omitted", { count: 20 }));
  const whole = print([createStep(0)], { maxLines: 40 }, interleaving);
  expect(whole).toContain("note 19");
  expect(whole).not.toMatch(saying("statements-all-omitted"));
});

test("a very long sentence is cut before any step is left out", () => {
  expect(print([createStep(1), createStep(0, "word ".repeat(2_000))], { maxLines: 20 })).toMatch(/rank 1[^]*…/);
});

test("a message that did not decide the finding is printed only beside the rows, even if there is room", () => {
  const causes: StoryStep["causes"] = [
    { record: 1, sent: 0, fact: said("heartbeat") },
    { record: 2, sent: 0, fact: said("vote"), isDecisive: true },
  ];
  const steps = [{ ...createStep(0), causes }];
  expect(print(steps, {}).match(/← \w+/g)).toEqual(["← vote"]);
  const rows = { ofStep: () => 3, ofCause: () => undefined };
  expect(print(steps, { rows }).match(/← \w+/g)).toEqual(["← heartbeat", "← vote"]);
});

test("a decisive message takes the room of the steps in which further nodes get their copies", () => {
  const message = { record: 0, sent: 0, fact: said("message"), isDecisive: true };
  const copies = [1, 2, 3].map((rank) => ({ ...createStep(rank), time: rank, fact: { kind: "has-copy" } }));
  const story: unknown = { finding: "lost-write", steps: [...copies, { ...createStep(0), causes: [message] }] };
  const excerpt = fitStory(story as Story, ({ steps, causes }) => steps.length + 2 * causes.length <= 4, true);
  expect(excerpt.causes).toEqual([message]);
  expect(excerpt.steps.map(({ rank }) => rank)).toEqual([0, 1]);
});
