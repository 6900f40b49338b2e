import { fieldsOf } from "../../host/message-name.ts";
import type { KeyedOperation } from "../operations/effect.ts";
import { decodeOperation, keysOf } from "../operations/operation.ts";
import { isNatural } from "../serving/protocol.ts";
import type { StoredKind } from "../operations/stored-values.ts";
import { decodeProcedureCommand, type ProcedureCommand } from "./procedure-command.ts";

/**
 * The commands that clients propose and groups replicate in their logs. A change is one log entry of its home group,
 * the lowest group that owns one of its keys. Before it, the client locks the keys that other groups own; after it, the
 * client sends those groups the new values. This is two-phase commit in which the last participant decides, so that a
 * change within one group costs nothing extra. Clients lock groups from the highest number down to the home, so that
 * changes cannot deadlock.
 */
export type ShardCommand =
  /** Opens a client session with an id higher than `after`. */
  | { readonly do: "open"; readonly after: number }
  /** Carries out an operation, or refuses it for good. */
  | {
      readonly do: "change";
      readonly operation: KeyedOperation;
      readonly origin: Origin;
      /** The epoch of each key that this group owns, in the operation's order. */
      readonly epochs: readonly number[];
      /** The values of the keys that other groups own and have locked for this change. */
      readonly foreign: StoredTexts;
    }
  /** Locks keys for a change that another group decides, and returns their values. */
  | {
      readonly do: "lock";
      readonly operation: KeyedOperation;
      readonly origin: Origin;
      readonly change: ChangeId;
      readonly keys: readonly string[];
      readonly epochs: readonly number[];
    }
  /** Releases a change's locks, and stores the new values of the locked keys. */
  | {
      readonly do: "release";
      readonly change: ChangeId;
      readonly kind: StoredKind;
      readonly keys: readonly string[];
      readonly values: StoredTexts;
    }
  /** Returns the result of a change. If the change has not been carried out yet, it is given up and never will be. */
  | { readonly do: "settle"; readonly change: ChangeId }
  /** Deletes a decision whose locks are all released. */
  | { readonly do: "forget"; readonly change: ChangeId }
  | ProcedureCommand;

/** Identifies a command: the client's session and the command's number in it (Raft dissertation, section 6.3). */
export interface Origin {
  readonly session: number;
  /** Counted from 1. */
  readonly sequence: number;
  /** The client has received the results of all commands with lower numbers. */
  readonly received: number;
}

/** Identifies a change that affects several groups. */
export interface ChangeId {
  readonly session: number;
  readonly sequence: number;
  /** The first key that the home group owned. Whichever group owns this key now knows the result of the change. */
  readonly home: string;
}

/** Stands for the first key of an operation without keys. */
export const NO_KEY = "";

/** Keys with their stored values; null if the key has none. */
export type StoredTexts = readonly (readonly [key: string, text: string | null])[];

/** The keys that a group must own to carry out a command, in order. */
export function ownKeys(command: Extract<ShardCommand, { readonly do: "change" | "lock" }>): readonly string[] {
  if (command.do === "lock") return command.keys;
  const foreign = new Set(command.foreign.map(([key]) => key));
  return keysOf(command.operation).filter((key) => !foreign.has(key));
}

const KINDS: readonly StoredKind[] = ["register", "counter", "set", "account", "list"];

/** Decodes the command in the fields of a message or log entry; undefined if they are not a valid command. */
export function decodeShardCommand(fields: Readonly<Record<string, unknown>>): ShardCommand | undefined {
  const { after, epochs, keys } = fields;
  switch (fields["do"]) {
    case "open":
      return isNatural(after) ? { do: "open", after } : undefined;
    case "change": {
      const [operation, origin, foreign] = [
        keyedOperation(fields["operation"]),
        originOf(fields),
        textsOf(fields["foreign"]),
      ];
      if (operation === undefined || origin === undefined || foreign === undefined || !isNumbers(epochs))
        return undefined;
      return { do: "change", operation, origin, epochs, foreign };
    }
    case "lock": {
      const [operation, origin, change] = [
        keyedOperation(fields["operation"]),
        originOf(fields),
        changeOf(fields["change"]),
      ];
      if (operation === undefined || origin === undefined || change === undefined) return undefined;
      return isNumbers(epochs) && isTexts(keys) ? { do: "lock", operation, origin, change, keys, epochs } : undefined;
    }
    case "release": {
      const [change, values, kind] = [changeOf(fields["change"]), textsOf(fields["values"]), fields["kind"]];
      if (change === undefined || values === undefined || !isTexts(keys)) return undefined;
      const known = KINDS.find((each) => each === kind);
      return known === undefined ? undefined : { do: "release", change, kind: known, keys, values };
    }
    case "settle":
    case "forget": {
      const change = changeOf(fields["change"]);
      return change === undefined ? undefined : { do: fields["do"], change };
    }
    default:
      return decodeProcedureCommand(fields);
  }
}

function keyedOperation(fields: unknown): KeyedOperation | undefined {
  const operation = decodeOperation(fieldsOf(fields));
  return operation?.op === "scan" ? undefined : operation;
}

function originOf(fields: Readonly<Record<string, unknown>>): Origin | undefined {
  const { session, sequence, received } = fieldsOf(fields["origin"]);
  return isNatural(session) && isNatural(sequence) && isNatural(received) ? { session, sequence, received } : undefined;
}

function changeOf(fields: unknown): ChangeId | undefined {
  const { session, sequence, home } = fieldsOf(fields);
  return isNatural(session) && isNatural(sequence) && typeof home === "string"
    ? { session, sequence, home }
    : undefined;
}

function textsOf(fields: unknown): StoredTexts | undefined {
  return Array.isArray(fields) && fields.every(isKeyAndText) ? (fields as StoredTexts) : undefined;
}

function isKeyAndText(value: unknown): boolean {
  if (!Array.isArray(value) || value.length !== 2) return false;
  const [key, text] = value as readonly unknown[];
  return typeof key === "string" && (text === null || typeof text === "string");
}

function isNumbers(value: unknown): value is readonly number[] {
  return Array.isArray(value) && value.every(isNatural);
}

function isTexts(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((each) => typeof each === "string");
}
