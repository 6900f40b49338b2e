/** What the author of the evaluated document needs most. The report page and docs/conclusions.md both show this list. */

import { seedReplay } from "../../explain/replay-command.ts";
import type { IdAfter } from "../../messages/english.ts";
import { say, type Language } from "../../messages/render.ts";
import type { FindingKind } from "../../runs/scenario.ts";

export interface Conclusion {
  readonly id: IdAfter<"review-title-">;
  /** The claims that the conclusion sums up. The document's own words are quoted from the first. */
  readonly claims: readonly [string, ...string[]];
  /** A test requires that this run shows what the text `review-run-ID` says. */
  readonly run: { readonly scenario: string; readonly topology: string; readonly seed: number };
  readonly shows: FindingKind;
}

export const CONCLUSIONS: readonly Conclusion[] = [
  {
    id: "local-reads",
    claims: ["RA-2", "SH-10", "SH-11", "T-raft-consistency", "T-sharded-consistency"],
    run: { scenario: "hard-failover", topology: "raft:local-reads", seed: 1 },
    shows: "nonlinearizable",
  },
  {
    id: "promotion",
    claims: ["WS-8"],
    run: { scenario: "stale-promotion", topology: "wal-stream:semi:as-written", seed: 4 },
    shows: "lost-write",
  },
  {
    id: "full-sync",
    claims: ["WS-9", "Q3-2"],
    run: { scenario: "full-replica-reads", topology: "wal-stream:full:as-written", seed: 1 },
    shows: "nonlinearizable",
  },
  {
    id: "routing",
    claims: ["SH-9"],
    run: { scenario: "calm-move-shard", topology: "sharded:read-index+hash-over-ranges", seed: 2 },
    shows: "nonlinearizable",
  },
  {
    id: "shared-disk",
    claims: ["SD-2", "SD-24", "SD-7", "SD-28"],
    run: { scenario: "compaction-race", topology: "shared-disk:as-written", seed: 3 },
    shows: "table-vanished",
  },
];

/** The paragraphs of a conclusion, in order. Their texts put names from the document's code between backticks. */
export const CONCLUSION_PARTS = ["statement", "result", "correction", "run"] as const;

/** Writes the conclusions in Markdown. @param claimList the relative path of the page that lists all claims */
export function writeConclusions(language: Language, claimList: string): string {
  return CONCLUSIONS.flatMap(({ id, claims, run, shows }, place) => {
    const parts = CONCLUSION_PARTS.map((part) =>
      say(language, "overview-labelled", {
        label: `- **${say(language, `review-label-${part}`)}**`,
        text: say(language, `review-${part}-${id}`),
      }),
    );
    const command = seedReplay(run.scenario, run.topology, run.seed);
    const links = claims.map((claim) => `[${claim}](${claimList}#${claim.toLowerCase()})`);
    return [
      `### ${place + 1}. ${say(language, `review-title-${id}`)}`,
      parts.join("\n"),
      ["```sh", `${command}  # ${shows}; ${say(language, "review-exit-code")}`, "```"].join("\n"),
      say(language, "overview-labelled", {
        label: say(language, "review-claims"),
        text: links.join(say(language, "list-comma")),
      }),
    ];
  }).join("\n\n");
}
