/** The part of the table of operations that says how each is shown. It reads the texts that clients have traced. */
import type { MessageId } from "../../messages/english.ts";
import type { OperationName } from "../../runs/plans/operation-table.ts";
import { attempt } from "./formats/attempt.ts";

type Noun<Id = MessageId> = Id extends `operation-${infer Name}-one` ? Name : never;

interface ShownOperation {
  /** The word under which a plan's description counts it; undefined for the operation's own name. */
  readonly noun: Noun | undefined;
  /** Whether it never modifies data. */
  readonly isRead: boolean;
  /** Whether its answer has something to show besides its success. */
  readonly hasResult: boolean;
  /** For an operation on one register: returns the label that it writes or has read, or null for a deletion. */
  readonly label?: (traced: string | undefined) => string | null | undefined;
  /** Whether its value is shown as an addition to its key. Default false. */
  readonly isAddition?: boolean;
  /** For an operation on several keys, whose value contains these keys: converts that value to a short text. */
  readonly compact?: (value: never) => string;
}

interface Amounts {
  readonly keys?: readonly string[];
  readonly from?: string;
  readonly to?: string;
  readonly amount?: number;
}

type Steps = readonly (readonly [string, string, number | readonly number[] | null])[];

const READ = { noun: "read", isRead: true, hasResult: true } as const;
const CHANGE = { isRead: false, hasResult: false } as const;

const listFields = (fields: object): string =>
  Object.entries(fields)
    .map((field) => field.join("="))
    .join(" ");

const SHOWN: Readonly<Record<OperationName, ShownOperation>> = {
  read: { ...READ, label: (traced) => traced },
  write: { ...CHANGE, noun: "write", label: (traced) => traced },
  delete: { ...CHANGE, noun: "delete", label: () => null },
  cas: {
    ...CHANGE,
    noun: "compare-and-set",
    label: (traced) => attempt(() => (JSON.parse(String(traced)) as readonly string[] | null)?.[1]),
  },
  scan: {
    ...READ,
    noun: "scan",
    compact: (value: object) =>
      Array.isArray(value) ? value.map((pair: string[]) => pair.join("=")).join(" ") || "–" : listFields(value),
  },
  increment: { ...CHANGE, noun: "increment", isAddition: true },
  "read-counter": READ,
  add: { ...CHANGE, noun: "add", isAddition: true },
  "read-set": READ,
  deposit: { ...CHANGE, noun: "deposit", compact: ({ keys, amount }: Amounts) => `${amount}: ${keys?.join(" ")}` },
  transfer: { ...CHANGE, noun: "transfer", compact: ({ from, to, amount }: Amounts) => `${amount}: ${from} → ${to}` },
  "read-accounts": { ...READ, compact: listFields },
  txn: {
    noun: "transaction",
    isRead: false,
    hasResult: true,
    compact: (steps: Steps) =>
      steps
        .map(([step, key, found]) =>
          step === "append" ? `${key}+${String(found)}` : Array.isArray(found) ? `${key}=[${found.join(" ")}]` : key,
        )
        .join(", "),
  },
  // The events of a user's operation have a field `call`, which is shown as it is.
  custom: { noun: undefined, isRead: false, hasResult: true },
};

/** Returns how an operation is shown. A user's design may trace an event of a client's kind with any `op`. */
export function shownOperation(op: OperationName): ShownOperation;
export function shownOperation(op: unknown): Partial<ShownOperation>;
export function shownOperation(op: unknown): Partial<ShownOperation> {
  return typeof op === "string" && Object.hasOwn(SHOWN, op) ? SHOWN[op as OperationName] : {};
}

/** Whether an operation never modifies data. */
export function isRead(op: unknown): boolean {
  return shownOperation(op).isRead === true;
}
