import { NOTHING } from "../../runs/describe-stored.ts";
import { eventField, isEvent } from "../../runs/events.ts";
import { isService } from "../wording/message-name.ts";
import type { IndexedRun } from "./indexed-run.ts";
import type { Transmission } from "./transmissions.ts";

/**
 * If a finding is about some keys of a service, puts the requests for those ahead of the other causes of its steps, and
 * leaves out the reads of other keys.
 */
export function preferDisputedObjects(run: IndexedRun, causes: readonly number[]): readonly number[] {
  const keys = findDisputedKeys(run, causes);
  if (keys.length === 0) return causes;
  const others = causes.filter((record) => !isGet(run, findRequest(run, record)));
  return [...keys.flatMap((key) => listRequests(run, key)), ...others];
}

/** A key is disputed if the finding names it, or if a step relies on a key that was deleted and then put again. */
function findDisputedKeys(run: IndexedRun, causes: readonly number[]): unknown[] {
  const { story } = run.source;
  if (story?.finding !== "invariant-broken") return [];
  const named = story.why.params["reported.object"];
  if (named !== undefined) return [named];
  const deleted = new Set<unknown>();
  const reused = new Set<unknown>();
  for (const { host, data } of run.records.slice(0, Math.max(...run.steps.keys()))) {
    if (host !== "object-store" || !isEvent(data, "key-stored")) continue;
    if (data.value === NOTHING) deleted.add(data.key);
    else if (deleted.has(data.key)) reused.add(data.key);
  }
  const used = causes.map((record) => keyOf(run, findRequest(run, record)));
  return [...reused].filter((key) => used.includes(key));
}

/**
 * Returns a row for each request for a key up to the story's end, the changes first. A node that polls the key gets only
 * one row between two changes.
 */
function listRequests(run: IndexedRun, key: unknown): number[] {
  const end = Math.max(...run.steps.keys());
  const changes: number[] = [];
  const reads = new Map<string, number>();
  for (const request of run.messages.all) {
    if (request.sent > end || !isService(request.to) || keyOf(run, request) !== key) continue;
    if (request.fate !== "delivered") continue;
    // The row of a service's answer shows the request too.
    const { sent } = run.replyTo(request) ?? request;
    if (isGet(run, request)) reads.set(`${request.from} ${changes.length}`, sent);
    else changes.push(sent);
  }
  return [...changes, ...reads.values()];
}

/** Returns the request to a service that a record sends, receives or answers. */
function findRequest(run: IndexedRun, record: number): Transmission | undefined {
  const packet = run.packetAt(record);
  return isService(packet?.to) ? packet : run.serviceRequestAt(record);
}

function keyOf(run: IndexedRun, request: Transmission | undefined): unknown {
  return request && eventField(run.at(request.sent).data, "aboutKey");
}

function isGet(run: IndexedRun, request: Transmission | undefined): boolean {
  return request !== undefined && eventField(run.at(request.sent).data, "aboutType") === "Get";
}
