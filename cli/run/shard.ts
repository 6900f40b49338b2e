import type { Shard } from "../../runs/suite.ts";
import { text, UsageError } from "../../terminal/usage-error.ts";

const MAX_SHARDS = 10_000;

/** The environment variables in which CI systems give each parallel job its index and the number of jobs. */
const NUMBERED: readonly { readonly index: string; readonly from: 0 | 1; readonly of?: string }[] = [
  // An Indexed Job of Kubernetes does not tell how many completions it has.
  { index: "JOB_COMPLETION_INDEX", from: 0 },
  { index: "CI_NODE_INDEX", from: 1, of: "CI_NODE_TOTAL" },
  { index: "CIRCLE_NODE_INDEX", from: 0, of: "CIRCLE_NODE_TOTAL" },
  { index: "BUILDKITE_PARALLEL_JOB", from: 0, of: "BUILDKITE_PARALLEL_JOB_COUNT" },
];

/**
 * Parses the option --shard: "2/4", or "auto/4" if the environment has the machine's number, or "auto" if it also has
 * the number of machines.
 *
 * @throws UsageError
 */
export function parseShard(given: string, environment: Readonly<Record<string, string | undefined>>): Shard {
  const [, index = "", of = ""] = /^(auto|\d{1,5})(?:\/(\d{1,5}))?$/.exec(given) ?? [];
  const shard = index === "auto" ? numbered(given, of, environment) : { index: Number(index), of: Number(of) };
  if (index === "" || shard.index < 1 || shard.index > shard.of || shard.of > MAX_SHARDS) {
    throw new UsageError(text("error-shard", { text: given }), text("error-shard-example"));
  }
  return shard;
}

function numbered(given: string, total: string, environment: Readonly<Record<string, string | undefined>>): Shard {
  for (const { index, from, of } of NUMBERED) {
    const place = environment[index];
    const all = total === "" && of !== undefined ? environment[of] : total;
    if (place === undefined) continue;
    if (all === undefined || all === "") throw new UsageError(text("error-shard-total", { index }));
    const shard = { index: Number(place) + 1 - from, of: Number(all) };
    if (shard.index <= shard.of) return shard;
    throw new UsageError(text("error-shard-beyond", { index, place, of: all }));
  }
  const names = NUMBERED.map(({ index }) => index).join(", ");
  throw new UsageError(text("error-shard-auto", { text: given, names }), text("error-shard-example"));
}
