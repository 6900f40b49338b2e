import { word } from "../../../explain/story/words/word.ts";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { nestedIn, render } from "../../../messages/render.ts";
import type { Story } from "../../../explain/story/story.ts";
import type { TracedRun } from "../../../explain/story/story-of-run.ts";
import { clientsOf, lanesOf } from "../../../runs/plans/machine-names.ts";
import { runPlanOn } from "../../../runs/run.ts";
import type { RaftNodeState } from "../../../topologies/raft/node.ts";
import type { ShardedNodeState } from "../../../topologies/sharded/inspection.ts";
import { pattern, saying } from "../../support/saying.ts";
import { untrueOutcome } from "./untrue-outcome.ts";

const VALUE = /\[[^\]]*\]|[\w~/-]+/;
const ASSIGNMENT = { key: /(?<key>\S+)/, value: pattern`(?<value>${VALUE})` };
const STORING = { ...ASSIGNMENT, host: /(?<host>[^\s:]+)/ };
const STORES = [
  saying("story-stored", { ...STORING, replica: "story-host" }),
  saying("story-stored", { ...STORING, replica: "story-host-in-group" }),
  ...(["story-event", "story-event-in-group"] as const).flatMap((id) =>
    ["trace-key-stored", "trace-key-stored-for"].map((event) => saying(id, { ...STORING, event })),
  ),
].map((sentence) => pattern`^${sentence}`);
const LACKS = pattern`${saying("story-without", { missed: "story-assignment", ...ASSIGNMENT })}$`;
const APPLIED = pattern`, ${saying("story-cluster-holders", { hosts: /(node-\d(?:, node-\d)*)/, state: "story-cluster-had-applied" })}`;
const DIFFERS = saying("story-differ", {
  ...STORING,
  other: /(?<other>\S+)/,
  otherValue: pattern`(?<otherValue>${VALUE})`,
});

/**
 * Checks a story against its run, and returns what is wrong with it. It reads the English sentences, as a person would, and
 * shares no code with what tells them.
 */
export async function untruths(story: Story, run: TracedRun): Promise<string[]> {
  const { records } = run.trace;
  const machines = [...lanesOf(run.topology, run.plan), ...clientsOf(run.plan)];
  const wrong: string[] = [];
  const check = (isTrue: boolean, what: string): void => void (isTrue || wrong.push(what));
  const why = render(word(story.why));
  const texts = story.steps.map(({ fact }) => render(word(fact)));
  // Machines may be called after their roles, and "an operator" or "is now primary" names none of them.
  const ROLES = /\b(?:an?|the|is|now|as) (?:operator|primary)(?![\w-])/gi;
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

  const fields: Field[] = [];
  // oxlint-disable-next-line complexity
  story.steps.forEach(({ record: index, time, hosts }, at) => {
    const [record, text] = [records[index], texts[at]];
    // A step that has left no record lies next to the record that stands for it.
    const isNear = (records[index - 1]?.time ?? 0) <= time && time <= (records[index + 1]?.time ?? Infinity);
    check(isNear && time >= (story.steps[at - 1]?.time ?? 0), `step ${at + 1} is out of place`);
    check(
      hosts.every((host) => story.machines.includes(host) || host === "" || host.startsWith("operator")),
      `a host of step ${at + 1} has no column`,
    );
    const { host, key, value } = STORES.map((sentence) => sentence.exec(text)).find(Boolean)?.groups ?? {};
    if (host !== undefined)
      check(record.host === host && record.data["key"] === key && shows(record.data["value"], value), text);
    const { key: lacked, value: lackedValue } = LACKS.exec(text)?.groups ?? {};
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
    const { host: one, key: differing, value: own, other, otherValue: others } = DIFFERS.exec(text)?.groups ?? {};
    for (const [node, has] of one === undefined
      ? []
      : [
          [one, own],
          [other, others],
        ])
      check(has === "nothing" || storesOf(node, differing).some(({ data }) => shows(data["value"], has)), text);
    if (word(story.steps[at].fact).id !== "story-changes") return;
    const { params } = nestedIn(word(story.steps[at].fact).params, "replica");
    const group = params["replica"] === "story-host-in-group" ? String(params["group"]) : undefined;
    for (const [, name, after] of text.matchAll(
      /\b(term|commit|applied|epoch|flushed|vote) (?:\S+ →|=) ([\w-]+)(?=,|$)/g,
    ))
      if (!text.includes(`.${name} `))
        fields.push({
          host: hosts[0],
          group,
          name,
          after,
          event: Number(word(story.steps[at].fact).params["replica.kernelEvent"]),
          text,
        });
  });
  // A node that is said to have applied a value must have stored it.
  const { key, value } = (
    story.why.id === "story-why-clock-stopped" ? nestedIn(story.why.params, "why") : word(story.why)
  ).params;
  if (story.cause?.kind === "read-without" && pattern`^${VALUE}$`.test(String(value)) && value !== "nothing") {
    const until = story.steps.find((step) => step.wrong).time;
    for (const holder of APPLIED.exec(why)?.[1].split(", ") ?? [])
      check(
        storesOf(holder, String(key), until).some(({ data }) => shows(data["value"], String(value))),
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
