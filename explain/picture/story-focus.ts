import { VERIFIER } from "../../runs/plans/machine-names.ts";
import { chosenSteps, decisiveStep, type Story, type StoryStep } from "../story/story.ts";
import { listParts } from "../story/fact.ts";
import { indexOf, type PicturedRun } from "./run-index.ts";
import type { OperationScene } from "./scene.ts";
import { isWrite, resultOf } from "./write-index.ts";

/** What a story is about, in one run of its plan. */
export interface StoryFocus {
  readonly story: Story;
  /** The story's steps. The list is empty if this run is not the run that the story describes. */
  readonly steps: readonly StoryStep[];
  /** The operations that the steps mention. */
  readonly operations: readonly OperationScene[];
  /** The write that is lost, missed or protected. */
  readonly write: OperationScene | undefined;
  /** The operation in which the outcome shows; undefined if it shows only inside the nodes. */
  readonly result: OperationScene | undefined;
}

export function focusOf(run: PicturedRun, story: Story): StoryFocus {
  const { steps, why } = story;
  const operationsIn = (some: readonly StoryStep[]): OperationScene[] =>
    indexOf(run).operations.filter(({ host, invoked, answered = Infinity }) =>
      some.some(
        ({ record, hosts }) => record === answered || (hosts.includes(host) && invoked <= record && record < answered),
      ),
    );
  const [operations, chosen] = [operationsIn(steps), operationsIn(chosenSteps(story))];
  const decisive = decisiveStep(story)?.record ?? 0;
  const open = chosen.filter(({ answered = Infinity }) => answered >= decisive);
  if (story.safe && story.copies !== undefined) {
    // A design may protect a write before it answers. The outcome then shows in a later read, if the story has one.
    const write = operations.find((each) => isWrite(each) && resultOf(each) === story.copies?.value);
    return { story, steps, operations, write, result: open.find((each) => each !== write) ?? write };
  }
  const [result] = open;
  const writes = chosen.filter((each) => isWrite(each) && each !== result);
  const write =
    writes.findLast((each) => listParts(why).some((part) => "value" in part && part.value === resultOf(each))) ??
    writes.findLast(({ outcome }) => outcome === "ok");
  return { story, steps, operations, write, result };
}

/** Finds the same operations in another run of the plan. Operations that were not invoked there are left out. */
export function focusIn(other: PicturedRun, run: PicturedRun, focus: StoryFocus): StoryFocus {
  const find = (operation: OperationScene | undefined): OperationScene | undefined => {
    if (operation === undefined) return undefined;
    const isAlike = ({ host, op, call, key, value }: OperationScene): boolean =>
      host === operation.host &&
      call === operation.call &&
      op === operation.op &&
      key === operation.key &&
      (!isWrite(operation) || value === operation.value);
    const [own = [], others = []] = [run, other].map((each) => indexOf(each).operations.filter(isAlike));
    // The verifier repeats a read until it is answered, so its last read is the one that counts.
    return operation.host === VERIFIER ? others.at(-1) : others[own.indexOf(operation)];
  };
  const operations = focus.operations.flatMap((each) => find(each) ?? []);
  return { story: focus.story, steps: [], operations, write: find(focus.write), result: find(focus.result) };
}
