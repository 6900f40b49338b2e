import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { render } from "../../../messages/render.ts";
import type { Story } from "../../../explain/story/story.ts";
import type { TracedRun } from "../../../explain/story/story-of-run.ts";
import { clientsOf, lanesOf } from "../../../runs/plans/machine-names.ts";
import { runPlanOn } from "../../../runs/run.ts";
import type { RaftNodeState } from "../../../topologies/raft/node.ts";
import type { ShardedNodeState } from "../../../topologies/sharded/inspection.ts";
import { untrueOutcome } from "./untrue-outcome.ts";

/**
 * Checks a story against its run, and returns what is wrong with it. It reads the English sentences, as a person would, and
 * shares no code with what tells them.
 */
export async function untruths(story: Story, run: TracedRun): Promise<string[]> {
  const { records } = run.trace;
  const machines = [...lanesOf(run.topology, run.plan), ...clientsOf(run.plan)];
  const wrong: string[] = [];
  const check = (isTrue: boolean, what: string): void => void (isTrue || wrong.push(what));
  const why = render(story.why);
  const texts = story.steps.map(({ message }) => render(message));
  // Machines may be called after their roles, and "an operator" or "is now primary" names none of them.
  const ROLES = /\b(?:an?|the|is|now|as) (?:operator|primary)(?![\w-])/g;
  for (const word of [...texts, why]
    .join(" ")
    .replaceAll(ROLES, "")
    .split(/[\s,:.()]+/)) {
    if (machines.includes(word)) check(story.machines.includes(word), `${word} has no column`);
  }
  const stores = records.filter(({ data }) => /^key-(stored|replayed)$/.test(data.kind));
  const storesOf = (host: string, key: string, until = Infinity) =>
    stores.filter((each) => each.host === host && each.data["key"] === key && each.time <= until);
  // A long list is shown by its end.
  const shows = (value: unknown, shown: string): boolean =>
    shown.startsWith("[") ? String(value).endsWith(shown.replaceAll(/^\[(… )?|\]$/g, "")) : value === shown;
  const VALUE = String.raw`(\[[^\]]*\]|[\w~/-]+)`;
  const fields: Field[] = [];
  story.steps.forEach(({ record: index, time, hosts }, at) => {
    const [record, text] = [records[index], texts[at]];
    // A step that has left no record lies next to the record that stands for it.
    const isNear = (records[index - 1]?.time ?? 0) <= time && time <= (records[index + 1]?.time ?? Infinity);
    check(isNear && time >= (story.steps[at - 1]?.time ?? 0), `step ${at + 1} is out of place`);
    check(
      hosts.every((host) => story.machines.includes(host) || host === "" || host.startsWith("operator")),
      `a host of step ${at + 1} has no column`,
    );
    const [, host, key, value] =
      new RegExp(String.raw`^([^\s:]+)(?: \(group \d+\))?:? stores (\S+) = ${VALUE}`).exec(text) ?? [];
    if (host !== undefined)
      check(record.host === host && record.data["key"] === key && shows(record.data["value"], value), text);
    const [, lacked, lackedValue] = new RegExp(String.raw`, without (\S+) = ${VALUE}$`).exec(text) ?? [];
    const isWiped = records
      .slice(storesOf(record.host, lacked, time).at(-1)?.index ?? index, index)
      .some((each) => each.host === "disk" && each.data.kind === "fault-began" && each.data["fault"] === "wipe");
    if (lacked !== undefined && !story.copies && !isWiped && record.data["group"] === undefined)
      check(
        !shows(storesOf(record.host, lacked, time).at(-1)?.data["value"], lackedValue) ||
          lackedValue === "nothing" ||
          /^\d+$/.test(lackedValue),
        text,
      );
    const [, one, differing, own, other, others] =
      new RegExp(String.raw`^at the end, (\S+) has (\S+) = ${VALUE} and (\S+) has ${VALUE}`).exec(text) ?? [];
    for (const [node, has] of one === undefined
      ? []
      : [
          [one, own],
          [other, others],
        ])
      check(has === "nothing" || storesOf(node, differing).some(({ data }) => shows(data["value"], has)), text);
    if (story.steps[at].message.id !== "story-changes") return;
    const [, group] = /^\S+ \(group (\d+)\)/.exec(text) ?? [];
    for (const [, name, after] of text.matchAll(
      /\b(term|commit|applied|epoch|flushed|vote) (?:\S+ →|=) ([\w-]+)(?=,|$)/g,
    ))
      if (!text.includes(`.${name} `))
        fields.push({
          host: hosts[0],
          group,
          name,
          after,
          event: Number(story.steps[at].message.params["replica.kernelEvent"]),
          text,
        });
  });
  const [, late, key, value, holders] =
    new RegExp(String.raw`^(\S+) answered without (\S+) = ${VALUE}, which only (.+) had applied when`).exec(why) ?? [];
  if (late !== undefined) {
    const until = story.steps.find((step) => step.wrong).time;
    check(!holders.split(", ").includes(late), why);
    for (const holder of holders.split(", "))
      check(
        storesOf(holder, key, until).some(({ data }) => shows(data["value"], value)),
        `${holder}: ${why}`,
      );
  }
  return [...wrong, ...untrueOutcome(story, run), ...(await untrueFields(fields, run))];
}

interface Field {
  readonly host: string;
  readonly group: string | undefined;
  readonly name: string;
  readonly after: string;
  /** The field has the value in this kernel event, or before the node traces anything else. */
  readonly event: number;
  readonly text: string;
}

/** Repeats the run, and looks at the nodes themselves. */
async function untrueFields(fields: readonly Field[], { topology, plan, trace }: TracedRun): Promise<string[]> {
  if (fields.length === 0) return [];
  const ends = fields.map(
    ({ host, event }) => trace.records.find((each) => each.host === host && each.event > event)?.event ?? event + 1_000,
  );
  const seen = new Set<Field>();
  let now = 0;
  await runPlanOn(topology, plan, {
    drain: new NodeDrain(),
    answersOnly: true,
    maxEvents: Math.max(...ends) + 1,
    onEvent: (event) => void (now = event),
    onStep: (inspect) => {
      fields.forEach((field, at) => {
        if (now < field.event || now >= ends[at]) return;
        const node = inspect().get(field.host) as ShardedNodeState | undefined;
        const state = (field.group === undefined ? node : node?.groups.get(Number(field.group))) as
          | RaftNodeState
          | undefined;
        if ([state?.fields[field.name], state?.core?.[field.name as "term"]].map(String).includes(field.after))
          seen.add(field);
      });
    },
  });
  return fields.filter((field) => !seen.has(field)).map(({ name, text }) => `${name} in: ${text}`);
}
