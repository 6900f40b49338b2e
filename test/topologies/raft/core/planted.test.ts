import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { PLANTS } from "./support/plants.ts";
import { play } from "../../../../scenarios/raft/bare-core/play.ts";
import { playTranscript } from "./support/transcript.ts";

const SEEDS = 500;

describe("a planted bug", () => {
  it.each(PLANTS.filter(({ clusters }) => clusters))(
    "is found in random clusters: $rule",
    { tags: ["slow"] },
    ({ plant }) => {
      expect(() => {
        for (let seed = 1; seed <= SEEDS; seed++) play(seed, plant);
      }).toThrow(Error);
    },
  );

  it.each(PLANTS.filter(({ transcript }) => transcript !== undefined))(
    "changes a transcript: $rule",
    ({ plant, transcript }) => {
      const script = readFileSync(join(import.meta.dirname, "transcripts", `${transcript as string}.txt`), "utf8");
      let played: string;
      try {
        played = playTranscript(script, plant);
      } catch (error) {
        played = String(error);
      }
      expect(played).not.toBe(script);
    },
  );
});
