/** Checks the facts of a story against the records of its run. It shares no code with the causal chains that find them. */
import { basename } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { StoryRecord } from "../../../explain/facts/events.ts";
import { listParts, type Fact, type FactOf } from "../../../explain/story/fact.ts";
import type { TracedRun } from "../../../explain/story/story-of-run.ts";
import type { Story, StoryStep } from "../../../explain/story/story.ts";
import { untrueFields } from "./untrue-fields.ts";
import { untrueOutcome } from "./untrue-outcome.ts";

/** Where a fact is told: in a step, in a message that caused a step, or in the cause of the marked step. */
interface Place {
  readonly run: TracedRun;
  readonly record: StoryRecord;
  /** The records up to the time of the step. */
  readonly past: readonly StoryRecord[];
}

const CHECKS: { readonly [Kind in Fact["kind"]]?: (fact: FactOf<Kind>, place: Place) => boolean } = {
  event: ({ hosts, data }, { run }) => {
    const records = run.trace.records as StoryRecord[];
    const { time } = records.find((each) => each.data === data && hosts.includes(each.host)) ?? {};
    return hosts.every((host) =>
      records.some((each) => each.time === time && each.host === host && each.data.kind === data.kind),
    );
  },
  received: ({ host, from, age, content }, { past }) => {
    const arrival = past.find(({ data }) => data === content.data);
    // A connection sends a lost message again under another number, and the age counts from the first time.
    const sendings = past.filter(
      (each) => each.host === from && each.data.kind === "message-sent" && each.data.to === host,
    );
    return (
      arrival?.host === host && arrival.data.from === from && sendings.some(({ time }) => arrival.time - time === age)
    );
  },
  answer: ({ host, data }, { record }) =>
    record.host === host && isDeepStrictEqual({ ...data, node: "" }, { ...record.data, node: "" }),
  stored: ({ host, key, value, before }, { record, past, run }) =>
    record.host === host &&
    (record.data.key === undefined || (record.data.key === key && shows(record.data.value, value))) &&
    [value, before].every((each) => hasExisted(run, past, key, each)),
  differ: ({ key, value, otherValue }, { past, run }) =>
    value !== otherValue && [value, otherValue].every((each) => hasExisted(run, past, key, each)),
  times: ({ event, count }, { past }) => past.filter(({ data }) => data.kind === event.data.kind).length >= count,
  asks: ({ host, to, count }, { past }) =>
    past.filter((each) => each.host === host && each.data.kind === "message-sent" && each.data.to === to).length >=
    count,
  "seen-stale": ({ key, age }, { run: { report } }) => {
    const changes = report.operations.filter(({ readOnly, outcome }) => !readOnly && outcome === "ok");
    const reads = report.operations.filter((each) => each.key === key || each.op !== "read");
    const invocations = new Set(reads.map(({ invoked }) => invoked));
    return age >= 0 && changes.some(({ completed }) => invocations.has(completed + age));
  },
  "why-twice": ({ host, key, value }, { past }) =>
    past.some((each) => each.host === host && each.data.key === key && shows(each.data.value, value)),
  lost: ({ host, how }, { past }) => {
    const causes = { crash: /^(host-|fault-began|program-)/, wipe: /-wiped$/, restart: /^host-started$/ }[how];
    return causes === undefined || past.some((each) => each.host === host && causes.test(each.data.kind));
  },
  "copies-lost": ({ hosts, how }, { run }) => {
    const kind = { power: "power-loss", wipe: "wipe", restore: "restore" }[how];
    const injections = run.report.faults.flatMap(({ planned, injection }) =>
      planned.fault.kind === kind ? (injection ?? []) : [],
    );
    return kind === undefined || hosts.every((host) => injections.some((injection) => injection.hosts.includes(host)));
  },
  "took-over": ({ host, leader }, { record }) =>
    record.host === host && (record.data.kind !== "epoch-began" || record.data.epoch === leader.epoch),
  holders: ({ change: { key, value, of }, groups, evidence: [reply] }, { run }) => {
    const before = run.trace.records.slice(0, Number(reply) + 1) as StoryRecord[];
    const stores = before.filter(({ data }) => data.key === key && data.kind === "key-stored");
    const isCheckable = of === "write" && value !== "nothing" && stores.some(({ data }) => shows(data.value, value));
    // A node may also have got the value with a copy of the data.
    const hasApplied = (host: string): boolean =>
      stores.some((each) => each.host === host && shows(each.data.value, value)) ||
      before.some((each) => each.host === host && each.data.kind === "database-opened" && each.index > stores[0].index);
    return !isCheckable || groups.every(({ hosts, state }) => state !== "applied" || hosts.every(hasApplied));
  },
  "wrote-copy": ({ host, path }, { record }) => record.host === host && path.endsWith(basename(record.data.path)),
  fault: ({ lasted }, { record, run }) =>
    lasted === undefined || run.report.faults.some(({ injection }) => injection?.to === record.time + lasted),
  "file-gone": ({ host, how, file, gap }, { past }) => {
    const times = new Set(past.filter((each) => each.host === host).map(({ time }) => time));
    const unlinks = past.filter(({ data }) => data.kind === "file-unlinked" && data.path.endsWith(file));
    // A story of a failed call counts from when the deletion began, and the others from when the disk carried it out.
    const starts = past.filter(({ data }) => data.kind === "file-delete-started" && data.file === file);
    const deletions = how === "file-deleted" ? starts : unlinks;
    return how === "file-dropped" || deletions.some(({ time }) => times.has(time + gap));
  },
  acknowledged: ({ holders, nodes }, { past }) =>
    holders.length <= nodes &&
    holders.every((host) => past.some((each) => each.host === host && each.data.kind.includes("sync"))),
};

/** A long list is shown by its end. */
function shows(value: unknown, shown: string): boolean {
  return shown.startsWith("[") ? String(value).endsWith(shown.replaceAll(/^\[(… )?|\]$/g, "")) : value === shown;
}

/** Whether a node has stored a value, or the key had it from the start. */
function hasExisted({ report }: TracedRun, past: readonly StoryRecord[], key: string, value: string): boolean {
  return (
    value === "nothing" ||
    report.operations.some(({ by, input }) => by === "preparation" && input === value) ||
    past.some(({ data }) => /^key-(stored|replayed)$/.test(data.kind) && data.key === key && shows(data.value, value))
  );
}

/** Returns what is wrong with a story. */
export async function untruths(story: Story, run: TracedRun): Promise<string[]> {
  const { steps, why, machines, facts = [] } = story;
  const records = run.trace.records as StoryRecord[];
  const untrueAt = (fact: Fact, { record, time }: Pick<StoryStep, "record" | "time">): string[] => {
    const place = { run, record: records[record], past: records.filter((each) => each.time <= time) };
    const untrue = listParts(fact).filter((part) => CHECKS[part.kind]?.(part as never, place) === false);
    return untrue.map((part) => JSON.stringify(part));
  };
  const ofSteps = steps.flatMap((step, at) => {
    const { record, time, hosts, fact, causes = [] } = step;
    // A step that has left no record lies next to the record that stands for it.
    const isNear = (records[record - 1]?.time ?? 0) <= time && time <= (records[record + 1]?.time ?? Infinity);
    const unlisted = hosts.filter((host) => !machines.includes(host) && host !== "" && !host.startsWith("operator"));
    return [
      ...(isNear && time >= (steps[at - 1]?.time ?? 0) ? [] : [`step ${at + 1} is out of place`]),
      ...unlisted.map((host) => `${host} has no column`),
      ...[fact, ...causes.map((cause) => cause.fact)].flatMap((each) => untrueAt(each, step)),
    ];
  });
  const end = { record: steps.at(-1)?.record ?? 0, time: Infinity };
  const ofCause = [why, ...facts].flatMap((fact) => untrueAt(fact, end));
  return [...ofSteps, ...ofCause, ...untrueOutcome(story, run), ...(await untrueFields(story, run))];
}
