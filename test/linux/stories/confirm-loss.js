/**
 * Works out from the events of a trace what has destroyed a change, and compares that with the story. The story reads
 * the content of the files instead, and shares no code with this.
 */
import assert from "node:assert/strict";
import { saying } from "../../support/bundled-saying.js";

/**
 * @typedef {object} Row an event, as `replay --level all --json` prints it
 * @property {number} event
 * @property {string} kind
 * @property {string} text
 * @property {number[]} steps
 * @property {Fields} fields
 * @property {unknown} [content]
 * @property {string[]} [incomplete]
 */

/**
 * @typedef {Record<"path" | "to" | "former" | "ranges" | "key" | "op", string> &
 *   Record<"inode" | "position" | "bytes" | "length" | "process", number> & { value?: string }} Fields
 * @typedef {{ write: Row, from: number, to: number }} Copy
 * @typedef {{ story: { steps: { text: string, wrong: boolean }[] }, sequence: { rows: Row[] } }} Replay
 */

/**
 * Returns the event that has destroyed the last copy of the lost change. Throws unless the story names it.
 *
 * @param {Replay} replay of a run on one node
 */
export function confirmLoss({ story, sequence }) {
  const toldAt = (/** @type {Row} */ row) => row.steps.map((step) => story.steps[step - 1]?.text).join(" ");
  const marked = sequence.rows.findIndex(({ steps }) => steps.some((step) => story.steps[step - 1]?.wrong));
  const rows = sequence.rows.slice(0, marked);
  const first = rows.find((row) => row.kind === "file-written" && row.steps.length > 0);
  assert(first, "the story shows no write to a file");
  const change = findChange(rows, first);
  const { op, key } = change.fields;
  const { value } = /** @type {{ value?: string }} */ (change.content ?? change.fields);
  const mentions = (/** @type {Row} */ { content }) =>
    new RegExp(`(\\W|\\\\n)${value ?? key}\\b`).test(JSON.stringify(content ?? ""));
  const mayCarry = (/** @type {Row} */ row) => mentions(row) || row.incomplete !== undefined;
  const copies = rows.flatMap((write) => {
    if (write.kind !== "file-written") return [];
    const { position, bytes } = write.fields;
    const told = readRange(toldAt(write));
    if (told === undefined)
      return op === "write" && mentions(write) ? [{ write, from: position, to: position + bytes }] : [];
    // Only the story says where the value lies within the write.
    const copy = { write, ...told };
    assert(overlaps(copy, position, position + bytes) && mayCarry(write), `#${write.event} does not write the change`);
    return [copy];
  });
  const ends = copies.map((copy) => findEnd(rows, copy, mayCarry) ?? assert.fail(`#${copy.write.event} has survived`));
  const last = ends.reduce((one, other) => (other.event > one.event ? other : one));
  assert.match(toldAt(last), saying("story-bytes-destroyed"), `the story omits #${last.event}: ${last.text}`);
  for (const row of rows.filter(({ steps, fields }) => steps.length > 0 && "inode" in fields)) {
    const isOwn = copies.some(({ write }) => write.fields.inode === row.fields.inode);
    assert(isOwn, `the story names another file: ${row.text}`);
  }
  return last;
}

/** Returns the range of bytes that a step of the story says were written. @param {string} text */
function readRange(text) {
  const params = { bytes: /(?<bytes>[\d,]+)/, position: /(?<position>[\d,]+)/ };
  const match = saying("bytes-written", params).exec(text) ?? saying("bytes-written-unsynced", params).exec(text);
  if (match === null) return undefined;
  const read = (/** @type {string} */ name) => Number(match.groups?.[name]?.replaceAll(",", ""));
  return { from: read("position"), to: read("position") + read("bytes") };
}

/**
 * Returns the call of the story's operation during which a file was written.
 *
 * @param {Row[]} rows
 * @param {Row} write
 */
function findChange(rows, write) {
  const ofClients = rows.filter(({ kind }) => kind.startsWith("client-"));
  const call = ofClients.findLast(({ kind, event, fields, steps }) => {
    if (kind !== "client-invoked" || event > write.event || fields.op === "read") return false;
    const end = ofClients.find((each) => each.event > event && each.fields.process === fields.process);
    return end !== undefined && end.event > write.event && steps.length + end.steps.length > 0;
  });
  return call ?? assert.fail(`no change of the story was under way at #${write.event}`);
}

/**
 * Follows the name and the bytes of a copy, and returns the event since which it cannot be read.
 *
 * @param {Row[]} rows
 * @param {Copy} copy
 * @param {(write: Row) => boolean} mayCarry
 */
function findEnd(rows, copy, mayCarry) {
  let { path } = copy.write.fields;
  /** A power loss can undo these two. @type {{ removal?: Row | undefined, cut?: Row | undefined }} */
  const pending = {};
  let isDropped = false;
  for (const row of rows.filter(({ event }) => event > copy.write.event)) {
    const { kind, fields } = row;
    const isOwn = fields.inode === copy.write.fields.inode;
    const hasName = pending.removal === undefined && fields.path === path;
    if (kind === "file-renamed" && hasName) path = fields.to;
    else if (kind === "file-renamed" && fields.to === path) pending.removal ??= row;
    else if (kind === "file-unlinked" && hasName) pending.removal = row;
    else if (kind === "file-truncated" && hasName && fields.length < copy.to) pending.cut ??= row;
    else if (kind === "sync-failed" && isDropped) return row;
    if (!isOwn) continue;
    if (kind === "disk-undid-rename") path = fields.former;
    if (kind === "disk-undid-truncation") pending.cut = undefined;
    if (kind === "disk-undid-removal") {
      pending.removal = undefined;
      path = fields.path;
    }
    isDropped ||= kind === "write-lost" && overlaps(copy, fields.position, fields.position + fields.length);
    if (destroys(row, copy, mayCarry)) return pending.cut ?? pending.removal ?? row;
  }
  return pending.cut ?? pending.removal;
}

/**
 * @param {Row} row an event of the copy's file
 * @param {Copy} copy
 * @param {(write: Row) => boolean} mayCarry
 */
function destroys(row, copy, mayCarry) {
  const { position, bytes, ranges } = row.fields;
  if (row.kind === "file-written") return overlaps(copy, position, position + bytes) && !mayCarry(row);
  if (row.kind !== "disk-lost-bytes") return row.kind === "disk-lost-name";
  return [...ranges.matchAll(/(\d+)-(\d+)/g)].some(([, from, to]) => overlaps(copy, Number(from), Number(to)));
}

/**
 * @param {Copy} copy
 * @param {number} from
 * @param {number} to
 */
function overlaps(copy, from, to) {
  return from < copy.to && copy.from < to;
}
