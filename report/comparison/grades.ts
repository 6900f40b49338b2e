import type { MessageId } from "../messages/english.ts";

/** The criteria by which the document rates designs in its comparison (section "方案对比"). */
export const GRADED_BY = ["consistency", "availability", "performance", "complexity", "use"] as const;

export type GradedBy = (typeof GRADED_BY)[number];

/** A rating of the document: its mark, and the message with its word. */
export interface Grade {
  readonly mark: "✅" | "⚠️" | "❌" | "⭐";
  readonly word: MessageId;
}

const grade = (mark: Grade["mark"], word: MessageId): Grade => ({ mark, word });

/** The ratings of each design. */
const GRADES: ReadonlyMap<string, Readonly<Record<GradedBy, Grade>>> = new Map([
  [
    "shared-disk",
    {
      consistency: grade("❌", "grade-poor"),
      availability: grade("❌", "grade-low"),
      performance: grade("⚠️", "grade-medium"),
      complexity: grade("⚠️", "grade-medium"),
      use: grade("❌", "grade-not-recommended"),
    },
  ],
  [
    "raft",
    {
      consistency: grade("✅", "grade-strong"),
      availability: grade("✅", "grade-high"),
      performance: grade("⚠️", "grade-medium"),
      complexity: grade("⚠️", "grade-medium"),
      use: grade("✅", "grade-recommended"),
    },
  ],
  [
    "wal-stream",
    {
      consistency: grade("⚠️", "grade-eventual"),
      availability: grade("✅", "grade-high"),
      performance: grade("✅", "grade-high"),
      complexity: grade("✅", "grade-low"),
      use: grade("✅", "grade-recommended"),
    },
  ],
  [
    "sharded",
    {
      consistency: grade("✅", "grade-strong"),
      availability: grade("✅", "grade-high"),
      performance: grade("✅", "grade-high"),
      complexity: grade("❌", "grade-high"),
      use: grade("⭐", "grade-large-scale"),
    },
  ],
]);

/** The designs that the document rates, in its order. */
export const GRADED_DESIGNS: readonly string[] = [...GRADES.keys()];

/** Returns the design of a topology: "wal-stream" for "wal-stream:semi:as-written". */
export function designOf(topology: string): string {
  return topology.split(":", 1)[0] ?? topology;
}

/** Returns the document's ratings of a design, or undefined if it has none. */
export function gradesOf(topology: string): Readonly<Record<GradedBy, Grade>> | undefined {
  return GRADES.get(designOf(topology));
}

const PLAIN_MARKS: Readonly<Record<Grade["mark"], string>> = { "✅": "✔", "⚠️": "△", "❌": "✘", "⭐": "★" };

/** Replaces the document's emoji by characters that every system font contains. */
export function withPlainMarks(words: string): string {
  return Object.entries(PLAIN_MARKS).reduce((text, [mark, plain]) => text.replaceAll(mark, plain), words);
}
