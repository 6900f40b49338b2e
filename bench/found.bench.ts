/** Hunts each flaw of `bench/flaws/`, in this checkout or another, and prints how many runs and seconds that takes. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ExitCode } from "../cli/shell/exit-code.ts";
import { changeSource } from "./flaws/designs.ts";
import { FLAWS, nameFlaw, type Flaw } from "./flaws/flaws.ts";
import { TUNED_STORAGE_FLAWS, UNSEEN_STORAGE_FLAWS } from "./flaws/storage-flaws.ts";
import { readOptions, refuse } from "./options.ts";
import { timeCommand } from "./time-command.ts";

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

/** The fields of `faultline-hunt/1` that this benchmark prints. */
interface PrintedHunt {
  readonly verdict: string;
  readonly runs: number;
  readonly run?: { readonly scenario: string; readonly seed: number };
  readonly found?: { readonly kind: string };
}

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
  const words = ["hunt", "./design.ts", "--seed", seed, "--runs", runs, "--tries", "1", "--workers", "1", "--json"];
  const { status, stdout, stderr, seconds } = timeCommand(checkout, words, folder);
  rmSync(folder, { recursive: true });
  if (status === null || status > ExitCode.UNKNOWN) refuse(`${nameFlaw(flaw)}: ${stderr.trim()}`);
  const { verdict, run, found, runs: made } = JSON.parse(stdout) as PrintedHunt;
  const result =
    run === undefined || found === undefined
      ? `${verdict} in ${made} runs`
      : `run ${run.seed - Number(seed) + 1}, ${run.scenario}: ${found.kind}`;
  console.log(`  ${nameFlaw(flaw).padEnd(32)}${seconds.toFixed(1).padStart(7)} s  ${result}`);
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
