import type { Message } from "../../host/text/message.ts";
import { checkedMessage, english } from "../../messages/english.ts";
import { languages, render } from "../../messages/render.ts";
import { isEvent } from "../../runs/events.ts";
import { Film } from "../picture/film.ts";
import type { PicturedRun } from "../picture/run-index.ts";
import type { Scene } from "../picture/scene.ts";
import type { SequenceSource } from "./sequence.ts";

/** The states of a log entry that the timeline puts into words. */
export const NOTED_CELL_STATES = ["unsynced", "uncertain", "lost", "stranded"] as const;

/** Matches the ids of all the words for states. */
const STATE_WORDS = /^(picture-(power|cell|table)-|inspector-(cut|unsynced)$)/;

/** Whether a text in lower case may be among the words for states. Finding the states of a long run takes seconds. */
export function mayNameState(text: string): boolean {
  const known = Object.keys(english)
    .filter((id) => STATE_WORDS.test(id))
    .flatMap((id) => languages.map((language) => render({ id, params: { bytes: 0, hosts: "" } }, language)))
    .map((words) => words.replace(/^0/, "").trim().toLowerCase());
  return known.some((words) => words.includes(text) || text.includes(words));
}

/**
 * Beside the selected row, the timeline describes the state of each node, such as "not synced". This returns those words
 * by the record at which they begin to apply, so that a search can find them.
 */
export function findStateChanges(source: SequenceSource): Map<number, Message[]> {
  const changes = new Map<number, Message[]>();
  const add = (record: number, words: Message): void =>
    void changes.set(record, [...(changes.get(record) ?? []), words]);
  // The logs of a user's design are in its own files.
  for (const { index, data } of source.hasUnrelatedLogs === true ? source.records : [])
    if (isEvent(data, "file-written")) add(index, checkedMessage("inspector-unsynced", { bytes: data.bytes }));
  if (source.stateSamples === undefined || source.states === undefined) return changes;
  const film = new Film(source as PicturedRun, { operations: [] });
  const shown = new Map<string, { readonly beat: number; readonly states: ReadonlyMap<string, Message> }>();
  // A state may begin in a step without a record. It then belongs to the machine's next record, not to that of another.
  for (const { index, host } of source.records) {
    const [beat, before] = [Math.floor(film.beatOf(index)), shown.get(host)];
    if (beat === before?.beat) continue;
    const states = describeStates(film.at(index), host);
    for (const [state, words] of states) if (before?.states.has(state) !== true) add(index, words);
    shown.set(host, { beat, states });
  }
  return changes;
}

/** Returns the words for each unusual state of a machine, its links, its log entries and its tables, by a name of that state. */
function describeStates({ nodes, disks, cuts }: Scene, host: string): Map<string, Message> {
  const states = new Map<string, Message>();
  const node = nodes.find((each) => each.host === host);
  const { power } = node ?? disks.find((each) => each.host === host) ?? {};
  if (power === undefined) return states;
  if (power !== "on") states.set(power, checkedMessage(`picture-power-${power}`));
  for (const { from, to } of cuts)
    if (from === host) states.set(`link ${to}`, checkedMessage("inspector-cut", { hosts: to }));
  for (const { group, log = [], tables } of node?.stores ?? []) {
    for (const cell of log) {
      const state = NOTED_CELL_STATES.find((each) => each === cell.state);
      if (state !== undefined)
        states.set(`entry ${group} ${cell.index} ${state}`, checkedMessage(`picture-cell-${state}`));
    }
    for (const { path, state } of tables)
      if (state !== "live") states.set(`${path} ${state}`, checkedMessage(`picture-table-${state}`));
  }
  return states;
}
