import { render } from "../../../report/messages/render.ts";
import type { Story } from "../../../report/story/story.ts";
import type { TracedRun } from "../../../report/story/story-of-run.ts";
import type { TraceRecord } from "../../../sim/trace.ts";

/** Checks what a story says about the data against the history and the trace, and returns what is wrong with it. */
export function untrueOutcome(story: Story, run: TracedRun): string[] {
  const { harm, safe, steps } = story;
  const { state, harms } = run.report.data;
  const wrong: string[] = [];
  if (harm !== undefined && !harms.some((each) => each.harm === harm.harm && each.allowed === harm.allowed))
    wrong.push(`the run has no such harm: ${harm.harm}`);
  if (steps.filter(({ protects }) => protects).length !== Number(safe)) wrong.push("not one moment of protection");
  if (!safe) return wrong;
  if (state !== "safe" || steps.some((step) => step.wrong)) wrong.push("the run is not safe");
  const why = render(story.why);
  // A sentence that no check knows counts as untrue, so that a new one cannot come without its check.
  const isTrue = CHECKS.some(([pattern, check]) => {
    const words = pattern.exec(why)?.groups;
    return words !== undefined && check(words, factsOf(story, run));
  });
  return isTrue ? wrong : [...wrong, why];
}

function factsOf({ steps }: Story, { trace: { records }, report: { operations } }: TracedRun) {
  const shown = steps.map(({ record }) => records[record] as TraceRecord);
  const all = (host: string, kind: RegExp) => records.filter((each) => each.host === host && kind.test(each.data.kind));
  return {
    all,
    moment: shown[steps.findIndex(({ protects }) => protects)],
    step: (kind: RegExp) => shown.find(({ data }) => kind.test(data.kind)),
    /** When a write was acknowledged. Of a change that is no write, the history does not have the resulting value. */
    acknowledged: (key: string, value: string, by?: string): number =>
      operations.find(
        ({ op, input, outcome, node, readOnly, key: own }) =>
          outcome === "ok" &&
          node === (by ?? node) &&
          (op === "write" ? own === key && input === value : !readOnly && op !== "delete"),
      )?.completed ?? Infinity,
    /** Whether a read that began after a record returned the value. */
    returned: (key: string, value: string, after: TraceRecord, from?: string): boolean =>
      operations.some(
        ({ op, value: found, outcome, node, readOnly, invoked, key: own }) =>
          readOnly &&
          outcome === "ok" &&
          invoked >= after.time &&
          node === (from ?? node) &&
          (op !== "read" || (own === key && (found ?? "nothing") === value)),
      ),
    /** The request that a record has brought to its node, and the node's next message about it. */
    requestAt: ({ host, index, time, data }: TraceRecord) => {
      const { process } = all(String(data["from"]), /client-invoked/).findLast((each) => each.index < index).data;
      return {
        operation: operations.findLast((each) => each.process === process && each.invoked <= time),
        reply: all(host, /message-sent/).find(
          (each) => each.index > index && each.data["to"] === data["from"] && each.data["name"] === data["name"],
        ),
      };
    },
  };
}

type Check = (words: Readonly<Record<string, string>>, facts: ReturnType<typeof factsOf>) => boolean;

const WRITE = String.raw`(?<key>\S+) = (?<value>\[[^\]]*\]|\S+?)`;
const TAKEOVER = /became-leader|epoch-began/;
const DOWN = /host-(killed|lost-power|wiped|crashed)/;
const FAULT = /fault-began|host-(killed|lost-power|wiped|crashed)/;

const CHECKS: readonly (readonly [RegExp, Check])[] = [
  [
    new RegExp(
      String.raw`^(?<writer>\S+) had acknowledged ${WRITE} before the fault struck it\. (?<next>\S+) took over`,
    ),
    ({ writer, key, value, next }, { acknowledged, returned, step, moment }) =>
      step(FAULT).host === writer &&
      acknowledged(key, value, writer) <= step(FAULT).time &&
      step(FAULT).index < moment.index &&
      moment.host === next &&
      TAKEOVER.test(moment.data.kind) &&
      returned(key, value, moment, next),
  ],
  [
    new RegExp(String.raw`^(?<writer>\S+) had acknowledged ${WRITE} before it went down\. It (?<how>had|recovered)`),
    ({ writer, key, value, how }, { acknowledged, returned, step, moment }) =>
      step(DOWN).host === writer &&
      acknowledged(key, value, writer) <= step(DOWN).time &&
      (how === "had" || (moment.data.kind === "key-replayed" && moment.data["key"] === key)) &&
      returned(key, value, step(/host-started/), writer),
  ],
  [
    new RegExp(String.raw`^(?<writer>\S+) had acknowledged ${WRITE} before the fault struck it, and still`),
    ({ writer, key, value }, { acknowledged, returned, step }) =>
      acknowledged(key, value, writer) <= step(FAULT).time && returned(key, value, step(/fault-ended/), writer),
  ],
  [
    new RegExp(
      String.raw`^(?<writer>\S+) acknowledged ${WRITE} during the fault on (?<host>\S+)\. .* with (?<got>\S+),`,
    ),
    ({ writer, key, value, host, got }, { acknowledged, returned, step, moment }) =>
      acknowledged(key, got) >= acknowledged(key, value, writer) &&
      step(FAULT).time <= acknowledged(key, value, writer) &&
      acknowledged(key, value, writer) < moment.time &&
      moment.host === host &&
      returned(key, got, moment, host),
  ],
  [
    new RegExp(String.raw`^Group (?<from>\d+) had stored ${WRITE}\. Group (?<to>\d+) got a copy before`),
    ({ from, to, key, value }, { returned, step, moment }) =>
      step(/key-stored/).data["group"] === Number(from) &&
      moment.data["group"] === Number(to) &&
      step(/shard-hand-over/).data["owner"] === Number(to) &&
      moment.index < step(/shard-hand-over/).index &&
      returned(key, value, step(/shard-hand-over/)),
  ],
  [
    new RegExp(String.raw`^(?<host>\S+) had ${WRITE} in (?<file>\d+\.sst)\. It deleted`),
    ({ host, key, value, file }, { all, returned, step, moment }) => {
      const [flush, deleted] = [step(/version-installed/), step(/file-deleted/)];
      const stored = all(host, /key-stored/).findLast(({ data }) => data["key"] === key && data["value"] === value);
      return (
        flush.data["added"] === tableOf(file) &&
        Number(flush.data["flushed"]) >= Number(stored?.data["sequence"]) &&
        String(moment.data["removed"]).split(",").includes(tableOf(file)) &&
        deleted.data["file"] === file &&
        moment.index < deleted.index &&
        returned(key, value, deleted, host)
      );
    },
  ],
  [
    /^(?<host>\S+) was still reading version (?<version>\d+) after .* table (?<file>\S+)\. (?<deleter>\S+) (?<did>deleted|had not)/,
    ({ host, version, file, deleter, did }, { all, step, moment }) => {
      const replaced = step(/version-installed/);
      const deleted = all(deleter, /file-delete-started/).find(
        ({ data }) => data["file"] === file && data["database"] === replaced.data["database"],
      );
      return (
        moment.host === host &&
        moment.data["version"] === Number(version) &&
        replaced.index < moment.index &&
        String(replaced.data["removed"]).split(",").includes(tableOf(file)) &&
        (did === "deleted" ? deleted?.index > moment.index : deleted === undefined)
      );
    },
  ],
  [
    new RegExp(
      String.raw`^(?<writer>\S+) had acknowledged ${WRITE}, but the data of (?<host>\S+) lacked .*\. It (?<did>.*)\.$`,
    ),
    ({ writer, key, value, host, did }, { acknowledged, all, requestAt, step }) => {
      const arrival = step(/message-delivered/);
      const { operation: read, reply } = requestAt(arrival);
      const stores = all(host, /key-stored/).filter(({ data }) => data["key"] === key && data["value"] === value);
      // A node that has gone down may have lost what it had stored.
      const restart = all(host, DOWN).findLast(({ index }) => index < arrival.index);
      const [, got, from] = /(?:once it had|client got) (\S+?)(?:,| from (\S+))/.exec(did) ?? [];
      const isAnswer = read.outcome === "ok" && (read.value ?? "nothing") === got && read.node === (from ?? host);
      return (
        arrival.host === host &&
        acknowledged(key, value, writer) <= read.invoked &&
        !stores.some(({ index }) => index < arrival.index && index > (restart?.index ?? -1)) &&
        (did.startsWith("answered") || reply?.data["outcome"] !== "ok") &&
        (did.includes("an error") ? did.includes(`(${read.error})`) : isAnswer)
      );
    },
  ],
  [
    /^(?<host>\S+) still led when the write of (?<key>\S+) reached it, but could not reach (?<next>\S+),/,
    ({ host, key, next }, { all, requestAt, step }) => {
      const lost = step(/message-(dropped|held)|connection-/).data;
      const arrival = step(/message-delivered/);
      const { operation: write, reply } = requestAt(arrival);
      return (
        write.key === key &&
        all(host, TAKEOVER).some(({ index }) => index < arrival.index) &&
        [lost["to"], lost["peer"]].includes(next) &&
        step(TAKEOVER).host === next &&
        reply?.data["outcome"] !== "ok" &&
        (write.outcome !== "ok" || write.node !== host)
      );
    },
  ],
];

function tableOf(file: string): string {
  return String(Number.parseInt(file, 10));
}
