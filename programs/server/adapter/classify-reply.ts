import { CONFLICT } from "../../../topologies/operations/conflict.ts";
import type { HttpReply, PostgresReply, RedisReply } from "./adapter.ts";

/** With this status, a server promises nothing yet. */
const ACCEPTED = 202;
/** The statuses with which a server says that it cannot serve for now. A read may get them without any bug. */
const BUSY_STATUSES = [429, 503];
/** The same for Redis's protocol, in which the first word of an error is its code. */
const BUSY_ERROR = /^(LOADING|BUSY|TRYAGAIN|MASTERDOWN|CLUSTERDOWN)\b/;
/** The same for SQLSTATEs: too many connections, and a server that starts or shuts down. */
const BUSY_STATE = /^(53300|57P0[123])$/;
/**
 * A serialization failure and a deadlock. PostgreSQL has aborted the transaction, and its manual says to try again (section
 * "Serialization Failure Handling").
 */
const CONFLICT_STATE = /^(40001|40P01)$/;
/** The code of each further statement in a transaction that has been aborted. */
export const ALREADY_ABORTED = "sql-25P02";
/** These classes of SQLSTATEs say something about the data: a bad value, a constraint, or a procedure's own error. */
const DATA_STATE = /^(22|23|P0)/;

/** An error with which a server has said nothing about the data, unless the adapter check shows that it means "missing". */
export interface ServerError {
  /** The status, the SQLSTATE, or the first word of an error in Redis's protocol. */
  readonly name: string;
  /** Whether it says that the server cannot serve for now. */
  readonly isBusy: boolean;
}

/** What a reply says by the rules of its protocol. */
export interface ClassifiedReply {
  /** A reply of the kind "other" is neither a success nor an error, or its protocol is not known. */
  readonly kind: "success" | "error" | "other" | "missing";
  readonly serverError?: ServerError;
  /** The code of the operation, if the adapter returns nothing after this reply. Default "unclassified". */
  readonly code?: string;
}

export const MISSING_REPLY: ClassifiedReply = { kind: "missing", serverError: { name: "no reply", isBusy: true } };

export function classifyHttpReply({ status }: HttpReply): ClassifiedReply {
  const isBusy = BUSY_STATUSES.includes(status);
  const code = `http-${status}`;
  if (isBusy || status >= 500) return classifyError(code, { name: String(status), isBusy });
  if (status >= 400) return { kind: "error", code };
  return { kind: status < 300 && status !== ACCEPTED ? "success" : "other", code };
}

export function classifyRedisReply({ error }: RedisReply): ClassifiedReply {
  if (error === undefined) return { kind: "success" };
  return classifyError("redis-error", { name: error.replace(/ .*/s, ""), isBusy: BUSY_ERROR.test(error) });
}

export function classifyPostgresReply({ code: state }: PostgresReply): ClassifiedReply {
  if (state === undefined) return { kind: "success" };
  const code = CONFLICT_STATE.test(state) ? CONFLICT : `sql-${state}`;
  if (DATA_STATE.test(state)) return { kind: "error", code };
  return classifyError(code, { name: state, isBusy: BUSY_STATE.test(state) });
}

function classifyError(code: string, serverError: ServerError): ClassifiedReply {
  return { kind: "error", serverError, code: serverError.isBusy ? "unavailable" : code };
}
