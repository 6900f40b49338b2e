import { existsSync } from "node:fs";
import { build } from "../../files/build.ts";
import type { CrashJob } from "./crash-messages.ts";
import type { SavedTally } from "./crash-tally.ts";
import { fileError, readTextFile } from "../../files/read-text-file.ts";
import { text } from "../../terminal/usage-error.ts";
import { writeOutput } from "../../files/output-file.ts";

/** The finished jobs of a crash exploration and their results. */
export interface SavedExploration {
  readonly done: readonly string[];
  readonly tally: SavedTally;
}

/** Identifies the exploration that a file belongs to. */
interface Header {
  readonly format: "faultline-crash-1";
  readonly build: string;
  /** The settings that determine the list of jobs, as text. */
  readonly settings: string;
}

const FORMAT = "faultline-crash-1";

/** Returns a name that is unique among the jobs of an exploration. */
export function jobName(job: CrashJob): string {
  return "model" in job ? `${job.kind} ${job.workload} ${job.model}` : `${job.kind} ${job.workload}`;
}

/**
 * Loads a saved exploration. Returns undefined if the file does not exist.
 *
 * @throws UsageError if the file is of another build or exploration, whose states must not be added to this one's
 */
export function loadExploration(path: string, settings: string): SavedExploration | undefined {
  if (!existsSync(path)) return undefined;
  const content = readTextFile("exploration", path);
  let saved: Partial<Header & SavedExploration> | null;
  try {
    saved = JSON.parse(content) as typeof saved;
  } catch {
    // Reported below, like other files that do not contain an exploration.
    saved = null;
  }
  if (saved?.format !== FORMAT || saved.done === undefined || saved.tally === undefined) {
    throw fileError("exploration", path, text("exploration-foreign"));
  }
  if (saved.build !== build) {
    throw fileError("exploration", path, text("exploration-build", { saved: String(saved.build), build }));
  }
  if (saved.settings !== settings) throw fileError("exploration", path, text("exploration-settings"));
  return { done: saved.done, tally: saved.tally };
}

/** Saves an exploration atomically: after a crash, the file holds either the previous or the new state. */
export function saveExploration(path: string, settings: string, saved: SavedExploration): void {
  const header: Header = { format: FORMAT, build, settings };
  writeOutput(path, JSON.stringify({ ...header, ...saved }));
}
