/** Hunts each flaw of `bench/flaws/`, in this checkout or another, and prints how many runs and seconds that takes. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { changeSource } from "./flaws/designs.ts";
import { FLAWS, nameFlaw, type Flaw } from "./flaws/flaws.ts";
import { TUNED_STORAGE_FLAWS, UNSEEN_STORAGE_FLAWS } from "./flaws/storage-flaws.ts";
import { readOptions, refuse } from "./options.ts";
import { timeCommand } from "./time-command.ts";
import { timeHunt } from "./time-hunt.ts";

const USAGE = `usage: npm run bench found -- [options]
  --seed S           the first seed of each hunt (default 1)
  --runs N           the most runs of each hunt (default 1000)
  --only NAME,...    only flaws whose names begin so, such as store,quorum-read-one
  --checkout FOLDER  hunt with the version of Faultline that is built in this folder`;

const GROUPS: Readonly<Record<string, readonly Flaw[]>> = {
  "replicated designs": FLAWS,
  "storage, tuned": TUNED_STORAGE_FLAWS,
  "storage, unseen": UNSEEN_STORAGE_FLAWS,
};

const { seed, runs, only, checkout } = readOptions(USAGE, {
  seed: { type: "string", default: "1" },
  runs: { type: "string", default: "1000" },
  only: { type: "string", default: "" },
  checkout: { type: "string", default: "." },
});

/** Prints a row, and returns whether the hunt found something. */
function huntFlaw(flaw: Flaw): boolean {
  const folder = mkdtempSync(join(tmpdir(), "faultline-flaw-"));
  writeFileSync(join(folder, "design.ts"), changeSource(flaw.design, [flaw.change]));
  const title = nameFlaw(flaw);
  const hunted = timeHunt({ title, root: checkout, folder, design: "./design.ts", seed, runs, tries: 1 });
  rmSync(folder, { recursive: true });
  const { verdict, interrupted, run, found, runs: made, seconds } = hunted;
  if (verdict === "failed" || interrupted) refuse(`${title}: ${run?.error ?? "the hunt did not finish"}`);
  const result =
    run === undefined || found === undefined
      ? `${verdict} in ${made} runs`
      : `run ${run.seed - Number(seed) + 1}, ${run.scenario}: ${found.kind}`;
  console.log(`  ${title.padEnd(32)}${seconds.toFixed(1).padStart(7)} s  ${result}`);
  return found !== undefined;
}

const isChosen = (flaw: Flaw): boolean => only.split(",").some((beginning) => nameFlaw(flaw).startsWith(beginning));
if (!Object.values(GROUPS).flat().some(isChosen)) refuse(`no flaw begins with ${only}`);
// The first start may bundle the sources, which must not be measured.
timeCommand(checkout, ["--version"]);
for (const [group, flaws] of Object.entries(GROUPS)) {
  const found = flaws.filter(isChosen).map(huntFlaw);
  if (found.length > 0) console.log(`${group}: found ${found.filter(Boolean).length} of ${found.length}\n`);
}
