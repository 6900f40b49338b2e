/**
 * The names that recorders use for each part of an operation, in order of precedence. The names are normalized to lower
 * case without separators, so `clientId`, `client_id` and "Client ID" are one name.
 */
const NAMES = {
  process: words(`process client clientid session sessionid thread threadid worker workerid processid proc connection
    connectionid conn actor user userid goroutine`),
  function: words(
    `f op operation function func fn command cmd action method optype opname operationtype operationname kind
    verb name`,
  ),
  key: words(
    `key k keyname keyid register registerid reg object objectid obj variable var lock lockname lockid mutex doc docid document documentid
    path`,
  ),
  /** What was written or read. */
  value: words(`value val v data payload content element elem item amount delta body`),
  /** What was passed to a call. */
  argument: words(`arg argument input param parameter steps ops operations mops txn transaction`),
  arguments: words(`args arguments inputs params parameters`),
  answer:
    words(`result output ret retval returned returnvalue returnedvalue return response reply resp res results outputs
    readvalue valueread observed got balances`),
  /** The two values of a compare-and-set, or the accounts of a transfer. */
  from: words(`from old oldvalue expected expectedvalue expect compare arg1`),
  to: words(`to new newvalue desired desiredvalue arg2`),
  id: words(`id opid operationid callid requestid reqid`),
  error: words(`error err exception errormessage errormsg errmsg failure`),
  /** Whether the store did as it was told. */
  success: words(`success ok succeeded successful acked ack acknowledged committed swapped applied acquired`),
  /** Flags that report a failure if they are true. */
  failed: words(`failed timeout timedout crashed aborted cancelled canceled indeterminate`),
  status: words(`status outcome statuscode httpstatus`),
  /** A status, if it is a number. */
  code: words(`code httpcode responsecode exitcode errorcode errcode errno`),
  time: words(`timestamp ts timens tns`),
} as const;

/** The fields to which users can give other names. */
export const COLUMNS = ["process", "type", "f", "key", "value", "result", "start", "end", "time", "error", "success"];

export type Role = keyof typeof NAMES;

export type Fields = Readonly<Record<string, unknown>>;

interface Place {
  readonly role: Role;
  readonly rank: number;
}

const PLACES: ReadonlyMap<string, Place> = new Map(
  Object.entries(NAMES).flatMap(([role, names]) => names.map((name, rank) => [name, { role: role as Role, rank }])),
);

function words(text: string): readonly string[] {
  return text.split(/\s+/);
}

/** Matches names that are already normalized. Most names are, and normalizing is slow. */
const PLAIN = /^[a-z\d]*$/;

/** Returns the usual form of a field's name, without colons, namespaces, separators and units in brackets. */
export function plainName(name: string): string {
  if (PLAIN.test(name)) return name;
  return name
    .replace(/^.*\//, "")
    .replace(/[([].*$/, "")
    .replaceAll(/[\s:_-]/g, "")
    .toLowerCase();
}

function placeOf(name: string): Place | undefined {
  return PLACES.get(name) ?? (PLAIN.test(name) ? undefined : PLACES.get(plainName(name)));
}

/** Returns which part of an operation a field describes; undefined if it is another field. */
export function roleOf(name: string): Role | undefined {
  return placeOf(name)?.role;
}

/** Like {@link roleOf}, but also recognizes the field `type`, which distinguishes invocations from completions. */
export function entryRoleOf(name: string): Role | "type" | undefined {
  return plainName(name) === "type" ? "type" : roleOf(name);
}

/** The fields of histories that say nothing about the operation itself. */
const OTHERS: ReadonlySet<string> = new Set(["time", "index", "node", "position", "final", "final?"]);

/** Returns whether a field has no known meaning. Such a field may hold a key or a value that seems to be missing. */
export function isUnknownField(name: string): boolean {
  return entryRoleOf(name) === undefined && !OTHERS.has(name);
}

/**
 * Returns the value of the best field for a role; undefined if the entry has no such field, and null if all such fields
 * are null.
 */
export function fieldFor(entry: object, role: Role): unknown {
  let found: unknown;
  let best = Infinity;
  for (const name of Object.keys(entry)) {
    const place = placeOf(name);
    if (place?.role !== role) continue;
    const value = (entry as Fields)[name];
    if (value === undefined) continue;
    if (value === null) found ??= null;
    else if (place.rank < best) {
      found = value;
      best = place.rank;
    }
  }
  return found;
}

/** Returns a value that can name something; undefined for any other. */
export function nameOrNumber(value: unknown): number | string | undefined {
  return typeof value === "number" || typeof value === "string" ? value : undefined;
}

export function isMap(value: unknown): value is Fields {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Returns an entry with the usual forms of its names. */
export function withCommonFields(entry: object): Fields {
  if (Object.keys(entry).every((name) => plainName(name) === name)) return entry as Fields;
  const fields = new Map<string, unknown>();
  for (const [name, value] of Object.entries(entry)) {
    const usual = plainName(name);
    if (usual === name || !fields.has(usual)) fields.set(usual, value);
  }
  return Object.fromEntries(fields);
}

/**
 * The roles that distinguish an operation from other records with a function, such as the command that started a
 * program.
 */
const OBJECT: readonly Role[] = ["key", "value", "argument", "arguments"];

/** Matches the fields of operations, however they are written. */
const OPERATION_FIELD = /^(?:.*\/|:*)(?:type|f|op|operation|process|key|value|input)$/i;

/**
 * Returns whether data may describe an operation. The first line of some recordings describes the run, and a JSON log
 * has other lines, too. The test is lenient, so that an incomplete operation causes an error instead of being skipped.
 */
export function isOperation(data: unknown): boolean {
  if (typeof data !== "object" || data === null || Array.isArray(data)) return true;
  if ("type" in data) return true;
  const names = Object.keys(data);
  if (names.some((name) => OPERATION_FIELD.test(name))) return true;
  const roles = new Set(names.map(roleOf));
  return roles.has("function") && roles.has("process") && OBJECT.some((role) => roles.has(role));
}
