/** Arranges the steps of a small case as a sequence of the timeline, with one row for each step. */
import type { Recording } from "../../explain/recording/run-outcome.ts";
import { findRowOfStep } from "../../explain/story/steps/step-row.ts";
import type { Story, StoryStep } from "../../explain/story/story.ts";
import { positionOf } from "../../explain/timeline/row-position.ts";
import { RunSequence } from "../../explain/timeline/run-sequence.ts";
import type { EventRow, Sequence, SequenceArrow } from "../../explain/timeline/sequence.ts";
import { isOnlyTransport } from "../../host/message-name.ts";
import { printable } from "../../messages/printable.ts";
import { languages, say, type Language } from "../../messages/render.ts";
import { isEvent } from "../../runs/events.ts";
import type { FaultReport } from "../../runs/faults/fault-report.ts";
import { VERIFIER } from "../../runs/plans/machine-names.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { listLeadershipBars, listSides, type PartitionSide, type LeadershipBar } from "./cluster-bars.ts";

/** With more operations of clients, the steps are a small part of the run, and a plot shows where they are. */
const MAX_OPERATIONS = 30;

/** It has its own labels, because a page may have no room for the trace from which the timeline takes them. */
export interface CaseLanes extends Pick<Sequence, "arrows" | "bars" | "lanes"> {
  readonly rows: readonly EventRow[];
  /** The lanes that are those of clients. */
  readonly clients: readonly string[];
  readonly sides: readonly PartitionSide[];
  /** What the story calls each lane, in the order of `lanes`. */
  readonly names: readonly string[];
  /** The labels of the rows and arrows by their records, and those of the bars in their order. */
  readonly labels: Readonly<Record<Language, { readonly records: Record<number, string>; readonly bars: string[] }>>;
}

/** Returns undefined if the run has no story of a finding, or is too long. The story of a cluster needs lanes in any run. */
export function layOutCase(
  recording: Recording,
  plan: Plan,
  faults: readonly FaultReport[] = [],
): CaseLanes | undefined {
  const { story, operations, machines, records } = recording;
  if (story?.finding === undefined || story.steps.length === 0) return undefined;
  const isLong = operations.filter(({ by }) => by === "client").length > MAX_OPERATIONS;
  if (isLong && story.isOfCluster !== true) return undefined;
  const timeline = new RunSequence(recording);
  const whole = timeline.select({ level: "story" });
  const steps = new StepRows(recording, plan, story, timeline, whole);
  const { rows } = steps;
  const arrows = steps.listArrows();
  const used = new Set([...rows.map(({ host }) => host), ...arrows.flatMap(({ from, to }) => [from, to])]);
  // The verifier reads last, so it follows the clients. Every node has a lane, because one that no step names may have been down.
  const callers = [...used].filter((lane) => !machines.nodes.includes(lane) && !machines.disks.includes(lane));
  const clients = callers.toSorted((a, b) => Number(a === VERIFIER) - Number(b === VERIFIER));
  const lanes = [...clients, ...machines.nodes, ...machines.disks];
  const leaderships = story.isOfCluster === true ? listLeadershipBars(records, rows) : [];
  const showsPrimary = machines.nodes.length > 1 && leaderships.length === 0;
  const bars = whole.bars
    .filter(({ host, kind }) => lanes.includes(host) && (kind !== "primary" || showsPrimary))
    .map((bar): LeadershipBar => ({
      ...bar,
      start: positionOf(rows, bar.first),
      end: positionOf(rows, bar.last ?? Infinity),
    }))
    .concat(leaderships)
    .filter(({ start, end }) => start < end);
  const labelled = [...rows.map(({ record }) => record), ...arrows.map(({ sent }) => sent)];
  const labelsIn = (language: Language) => ({
    records: Object.fromEntries(labelled.map((record) => [record, steps.labelOf(record, language)])),
    bars: bars.map(({ epoch, ...bar }) =>
      epoch === undefined
        ? timeline.describeBar(bar, whole, language)
        : say(language, "lane-label-leads-epoch", { epoch }),
    ),
  });
  return {
    rows,
    arrows,
    bars,
    lanes,
    clients,
    sides: listSides(records, rows, machines, faults),
    names: lanes.map((lane) => printable(timeline.nameOf(lane))),
    labels: Object.fromEntries(languages.map((language) => [language, labelsIn(language)])) as CaseLanes["labels"],
  };
}

class StepRows {
  readonly rows: readonly EventRow[];
  private readonly recording: Recording;
  private readonly plan: Plan;
  private readonly story: Story;
  private readonly timeline: RunSequence;

  constructor(recording: Recording, plan: Plan, story: Story, timeline: RunSequence, whole: Sequence) {
    this.recording = recording;
    this.plan = plan;
    this.story = story;
    this.timeline = timeline;
    const faults = new Set(
      whole.rows.flatMap((row) => (row.kind === "event" && row.tone === "fault" ? row.record : [])),
    );
    this.rows = story.steps.map((step, place): EventRow => {
      const record = findRowOfStep(step, recording.records);
      const own = this.findOwnRecord(step);
      const tone = step.wrong ? "harm" : own !== undefined && faults.has(own.index) ? "fault" : "plain";
      const host = own === undefined ? (step.hosts[0] ?? "") : this.laneOf(own);
      return { kind: "event", record, time: step.time, host, steps: [place + 1], tone };
    });
  }

  listArrows(): SequenceArrow[] {
    const all = this.story.steps.flatMap((step, row) => {
      const record = this.findOwnRecord(step);
      if (record === undefined) return [];
      return isOfOperation(record) ? this.drawOperation(record, row) : this.drawMessage(record, step, row);
    });
    return all.filter((arrow, place) => all.findIndex(({ sent }) => sent === arrow.sent) === place);
  }

  /** A message in an unknown protocol is named only by its port and size, which tell a reader nothing. */
  labelOf(record: number, language: Language): string {
    const { records } = this.recording;
    const sent = records[this.timeline.messageAt(record)?.sent ?? -1];
    if (!isOnlyTransport(sent?.data["aboutType"])) return this.timeline.describe(record, language).label;
    const { data } = records[record] as TraceRecord;
    return isEvent(data, "client-invoked") ? printable([data.op, data.key ?? []].flat().join(" ")) : "";
  }

  /** A step that has left no record stands at a record next to it, which may be of another machine or moment. */
  private findOwnRecord({ record, time, hosts }: StoryStep): TraceRecord | undefined {
    const own = this.recording.records[record];
    return own?.time === time && own.host === hosts[0] ? own : undefined;
  }

  /** Several clients may share a machine, but each has a lane of its own. */
  private laneOf({ host, data }: TraceRecord): string {
    if (!isEvent(data, "client-invoked", "client-answered", "client-refused")) return host;
    const onMachine = this.plan.clients.filter(({ name, machine = name }) => machine === host);
    const client = this.plan.clients[data.process];
    return client !== undefined && onMachine.length > 1 && onMachine.includes(client) ? client.name : host;
  }

  /** The request stands where it was sent, so that a reader sees what happened while the client waited. */
  private drawOperation(record: TraceRecord, row: number): SequenceArrow[] {
    const { records } = this.recording;
    const isSameClient = ({ host, data }: TraceRecord): boolean =>
      host === record.host && isOfOperation({ data }) && data["process"] === record.data["process"];
    const isRequest = isEvent(record.data, "client-invoked");
    const invoked = isRequest ? record : records.slice(0, record.index).findLast(isSameClient);
    const ended = isRequest ? records.slice(record.index + 1).find(isSameClient) : record;
    const answering = ended?.data["node"];
    const asked = invoked && this.timeline.messageAt(invoked.index);
    const node = typeof answering === "string" ? answering : asked?.to;
    if (invoked === undefined || node === undefined) return [];
    const { host: client, tone } = this.rows[row] as EventRow;
    const sentAt = isRequest ? row : Math.min(row, positionOf(this.rows, invoked.index));
    const fate = typeof answering === "string" ? "delivered" : (asked?.fate ?? "under-way");
    const request = drawLevel({ from: client, to: node, sent: invoked.index, fate, tone: "plain" }, sentAt);
    if (isRequest || typeof answering !== "string") return [request];
    return [request, drawLevel({ from: node, to: client, sent: record.index, fate: "delivered", tone }, row)];
  }

  private drawMessage({ index }: TraceRecord, { hosts }: StoryStep, row: number): SequenceArrow[] {
    const message = this.timeline.messageAt(index);
    // The step in which a node stores a change may stand at the record of its reply.
    if (message === undefined || !hosts.includes(message.from) || !hosts.includes(message.to)) return [];
    const { from, to, sent, fate } = message;
    return [drawLevel({ from, to, sent, fate, tone: (this.rows[row] as EventRow).tone }, row)];
  }
}

function isOfOperation({ data }: Pick<TraceRecord, "data">): boolean {
  return isEvent(data, "client-invoked", "client-answered", "client-refused");
}

function drawLevel(arrow: Pick<SequenceArrow, "from" | "to" | "sent" | "fate" | "tone">, row: number): SequenceArrow {
  return { ...arrow, ended: undefined, file: undefined, start: row, end: row };
}
