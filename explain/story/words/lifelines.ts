/** The marks and headings of lifelines: terminal columns that show each node's copy of a write, such as ┆ (unsynced) or ┃ (synced). */
import type { Message } from "../../../host/text/message.ts";
import { COPY_STATES } from "../../facts/copy-record.ts";
import { lifelinesAt, type Lifeline } from "../copies/record-write.ts";
import type { Story } from "../story.ts";
import { phrase } from "./phrase.ts";
import { word } from "./word.ts";

const MARKS = { none: "·", replaced: "~", unknown: "?", unsynced: "┆", synced: "┃", leads: "▲", down: "↓" };

/** Returns one character for a node's copy, and one for its role or outage. */
export function markLifeline({ copy, isDown, leads }: Lifeline): readonly [copy: string, role: string] {
  return [MARKS[copy], isDown ? MARKS.down : leads ? MARKS.leads : " "];
}

/** Returns the headings of the lifelines: "node" above 1, 2 and 3 if the names differ only in their numbers. */
export function nameLifelines(nodes: readonly string[]): { readonly stem: string; readonly names: readonly string[] } {
  const stem = /^(.+)-\d+$/.exec(nodes[0] ?? "")?.[1];
  return stem !== undefined && nodes.every((node) => node.startsWith(`${stem}-`))
    ? { stem, names: nodes.map((node) => node.slice(stem.length + 1)) }
    : { stem: "", names: nodes };
}

/** Explains the marks that a story uses. */
export function explainMarks(story: Story): (readonly [mark: string, meaning: Message])[] {
  const used = new Set(story.steps.flatMap((step) => lifelinesAt(story, step).flatMap(markLifeline)));
  return [
    ...COPY_STATES.map((state) => [MARKS[state], word(phrase(`copies-state-${state}`))] as const),
    [MARKS.leads, word(phrase("copies-leads"))] as const,
    [MARKS.down, word(phrase("copies-down"))] as const,
  ].filter(([mark]) => used.has(mark));
}
