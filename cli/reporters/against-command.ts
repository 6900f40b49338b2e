import { readFileSync } from "node:fs";
import * as v from "valibot";
import type { SuiteReport, SuiteReportEntry } from "../../report/suite-report.ts";
import { sourceOf } from "../replay/baseline/source.ts";
import { replayOf } from "./wording.ts";

/** By topology, so that a report with many unexpected seeds asks Git only once. */
const baselines = new Map<string, string | undefined>();

/**
 * Returns the command that compares an unexpected seed with the code before the change; undefined if no repository has
 * the design.
 */
export function againstCommand(report: SuiteReport, entry: SuiteReportEntry, seed: number): string | undefined {
  const { topology, unexpected } = entry;
  if (!unexpected.some((run) => run.seed === seed)) return undefined;
  if (!baselines.has(topology)) baselines.set(topology, earlierVersion(topology));
  const baseline = baselines.get(topology);
  return baseline === undefined ? undefined : `${replayOf(report, entry, seed)} --against ${baseline}`;
}

/** Returns the base commit in CI, else the last commit if there are edits, else the one before it. */
function earlierVersion(topology: string): string | undefined {
  const repository = sourceOf(topology)?.repository;
  if (repository === undefined) return undefined;
  const base = baseCommit(process.env);
  if (base !== undefined) return base;
  if (repository.patch("HEAD", undefined) !== "") return "HEAD";
  // In CI, suggest HEAD~1 even if a shallow clone lacks it, because the user runs the command in their own clone.
  return process.env["CI"] !== undefined || repository.commit("HEAD~1") !== undefined ? "HEAD~1" : undefined;
}

/**
 * The variables that name the commit before a change: GitLab's for merged results, for a merge request and for a push,
 * then that of Jenkins's Git plugin.
 */
const VARIABLES = [
  "CI_MERGE_REQUEST_TARGET_BRANCH_SHA",
  "CI_MERGE_REQUEST_DIFF_BASE_SHA",
  "CI_COMMIT_BEFORE_SHA",
  "GIT_PREVIOUS_SUCCESSFUL_COMMIT",
];

/** What GitHub says of a pull request, a merge queue and a push. */
const event = v.partial(
  v.object({
    pull_request: v.object({ base: v.object({ sha: v.string() }) }),
    merge_group: v.object({ base_sha: v.string() }),
    before: v.string(),
  }),
);

/** Returns the commit on which the change under test builds, if the CI service names one. */
export function baseCommit(env: Readonly<Record<string, string | undefined>>): string | undefined {
  const named = [...ofGitHub(env["GITHUB_EVENT_PATH"]), ...VARIABLES.map((name) => env[name])];
  // A new branch has zeros in place of an earlier commit.
  return named.find((hash = "") => /^[\da-f]{40,64}$/.test(hash) && /[^0]/.test(hash))?.slice(0, 12);
}

function ofGitHub(file: string | undefined): (string | undefined)[] {
  try {
    const {
      pull_request: request,
      merge_group: group,
      before,
    } = v.parse(event, JSON.parse(readFileSync(file ?? "", "utf8")));
    return [request?.base.sha, group?.base_sha, before];
  } catch {
    // Ignore an unreadable event file, because the base commit is needed only for a hint.
    return [];
  }
}
