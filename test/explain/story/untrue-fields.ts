import type { TracedRun } from "../../../explain/story/story-of-run.ts";
import type { Story } from "../../../explain/story/story.ts";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { runPlanOn } from "../../../runs/run.ts";
import type { RaftNodeState } from "../../../topologies/raft/node.ts";
import type { ShardedNodeState } from "../../../topologies/sharded/inspection.ts";

const CHECKED = /^(term|commit|applied|epoch|flushed|vote)$/;

/** Repeats a run, and returns the changes of fields in its story that the nodes themselves do not show. */
export async function untrueFields({ steps }: Story, { topology, plan, trace }: TracedRun): Promise<string[]> {
  const changes = steps.flatMap(({ fact }) => (fact.kind === "fields-changed" ? fact : []));
  const unseen = new Set(
    changes.flatMap(({ host, group, kernelEvent: from, fields }) => {
      // The field has the value in that kernel event, or before the node traces anything else.
      const to = trace.records.find((each) => each.host === host && each.event > from)?.event ?? from + 1_000;
      const checked = fields.filter(({ name, value }) => CHECKED.test(name) && value !== undefined);
      return checked.map(({ name, value }) => ({ host, group, name, value, from, to }));
    }),
  );
  if (unseen.size === 0) return [];
  let now = 0;
  await runPlanOn(topology, plan, {
    drain: new NodeDrain(),
    answersOnly: true,
    maxEvents: Math.max(...[...unseen].map(({ to }) => to)) + 1,
    onEvent: (event) => void (now = event),
    onStep: (inspect) => {
      for (const field of unseen) {
        const { host, group, name, value, from, to } = field;
        if (now < from || now >= to) continue;
        const node = inspect().get(host) as ShardedNodeState | undefined;
        const state = (group === undefined ? node : node?.groups.get(group)) as RaftNodeState | undefined;
        if ([state?.fields[name], state?.core?.[name as "term"]].includes(value)) unseen.delete(field);
      }
    },
  });
  return [...unseen].map((field) => JSON.stringify(field));
}
