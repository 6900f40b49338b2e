/** The operations in PostgreSQL's protocol and its dialect of SQL. */
import type { DataValue } from "../../../topologies/operations/operation.ts";
import type { AdaptedOperation, PostgresReply } from "../adapter/adapter.ts";
import type { Outcome, ReadyProtocol } from "./protocol.ts";

export const PROTOCOL_TABLES = Object.entries({
  kv: "text",
  counters: "bigint",
  sets: "bigint[]",
  accounts: "bigint",
  lists: "bigint[]",
})
  .map(([name, type]) => `create table if not exists ${name} (k text collate "C" primary key, v ${type});`)
  .join("\n");

const READ_ONLY = "25006";
const NOT_SUPPORTED = "0A000";
/** A serialization failure and a deadlock. */
const CONFLICTS = ["40001", "40P01"];

/** At the level "serializable", a standby refuses each query. Only the text tells that from a feature that a server lacks. */
function isRefusedByStandby({ error = "", code }: PostgresReply): boolean {
  return code === READ_ONLY || (code === NOT_SUPPORTED && /standby/i.test(error));
}

/** Any other error may come after the commit, as when the server shuts down. */
function classifyError(reply: PostgresReply): Outcome {
  const { error = "", code = "" } = reply;
  if (isRefusedByStandby(reply)) return { unavailable: error };
  return CONFLICTS.includes(code) ? { conflict: error } : undefined;
}

/** For a reply that commits. A warning says that the commit has stopped waiting for its standby. */
function confirm(reply: PostgresReply, outcome: Outcome = { ok: true }): Outcome {
  if (reply.error !== undefined) return classifyError(reply);
  return reply.warnings.length === 0 && reply.tag !== "ROLLBACK" ? outcome : undefined;
}

/** For an error before the commit. The client closes a connection with an open transaction, which undoes that. */
function abandon(reply: PostgresReply): Outcome {
  return classifyError(reply) ?? { failed: reply.error ?? "" };
}

/** For a reply with one row, which has `pg_is_in_recovery()` and the value. */
function answer(reply: PostgresReply, parse: (text: string | null) => DataValue): Outcome {
  if (reply.error !== undefined) return classifyError(reply);
  const [isStandby, value = null] = reply.rows[0] ?? [];
  return isStandby === "t" ? { unavailable: "a standby" } : { ok: true, value: parse(value) };
}

const parseJson = (text: string | null | undefined): DataValue => JSON.parse(text ?? "[]") as DataValue;

/**
 * For PostgreSQL and compatible servers. Its `setup` creates the tables "kv", "counters", "sets", "accounts" and "lists".
 * Transactions have the server's default isolation level. A standby refuses reads too, except in `txn`.
 */
export const postgresProtocol: ReadyProtocol<AdaptedOperation | "setup" | "oneLeaderPerEpoch"> = {
  port: 5432,
  leads(line) {
    const [, timeline] = /selected new timeline ID: (\d+)/.exec(line) ?? [];
    if (timeline !== undefined) return { epoch: Number(timeline) };
    return line.includes("ready to accept connections") ? true : undefined;
  },
  // A standby chooses the next timeline that it does not know, so two standbys can choose the same one.
  oneLeaderPerEpoch: false,
  async setup(_node, { postgres }) {
    const reply = await postgres(PROTOCOL_TABLES);
    return reply.error === undefined || isRefusedByStandby(reply);
  },

  read: async ({ key }, { postgres }) =>
    answer(await postgres`select pg_is_in_recovery(), (select v from kv where k = ${key})`, (text) => text),
  write: async ({ key, value }, { postgres }) =>
    confirm(await postgres`insert into kv values (${key}, ${value}) on conflict (k) do update set v = excluded.v`),
  delete: async ({ key }, { postgres }) => confirm(await postgres`delete from kv where k = ${key}`),
  async cas({ key, from, to }, { postgres }) {
    const reply = await (from === null
      ? postgres`insert into kv values (${key}, ${to}) on conflict (k) do update set v = excluded.v where kv.v is null`
      : postgres`update kv set v = ${to} where k = ${key} and v = ${from}`);
    return confirm(reply, reply.count === 1 ? { ok: true } : { mismatch: true });
  },
  scan: async ({ from, limit }, { postgres }) =>
    answer(
      await postgres`select pg_is_in_recovery(), json_agg(array[k, v] order by k)
        from (select * from kv where k >= ${from} and v is not null order by k limit ${limit}) as page`,
      parseJson,
    ),

  increment: async ({ key, delta }, { postgres }) =>
    confirm(
      await postgres`insert into counters values (${key}, ${delta}) on conflict (k) do update set v = counters.v + excluded.v`,
    ),
  "read-counter": async ({ key }, { postgres }) =>
    answer(await postgres`select pg_is_in_recovery(), (select v from counters where k = ${key})`, Number),

  add: async ({ key, element }, { postgres }) =>
    confirm(
      await postgres`insert into sets values (${key}, ${[element]}) on conflict (k) do update set v = sets.v || excluded.v`,
    ),
  "read-set": async ({ key }, { postgres }) =>
    answer(await postgres`select pg_is_in_recovery(), (select to_json(v) from sets where k = ${key})`, parseJson),

  deposit: async ({ keys, amount }, { postgres }) =>
    confirm(
      await postgres`insert into accounts select unnest(${keys}), ${amount} on conflict (k) do update set v = accounts.v + excluded.v`,
    ),
  async transfer({ from, to, amount }, { postgres }) {
    const taken = await postgres`begin; update accounts set v = v - ${amount} where k = ${from} and v >= ${amount}`;
    if (taken.error !== undefined) return abandon(taken);
    if (taken.count === 0) return confirm(await postgres`commit`, { mismatch: true });
    const given =
      await postgres`insert into accounts values (${to}, ${amount}) on conflict (k) do update set v = accounts.v + excluded.v`;
    return given.error === undefined ? confirm(await postgres`commit`) : abandon(given);
  },
  "read-accounts": async ({ keys }, { postgres }) =>
    answer(
      await postgres`select pg_is_in_recovery(), json_object_agg(k, coalesce(v, 0)) from unnest(${keys}) as k left join accounts using (k)`,
      parseJson,
    ),

  async txn({ steps }, { postgres }) {
    const begun = await postgres`begin`;
    if (begun.error !== undefined) return { unavailable: begun.error };
    const value: DataValue[] = [];
    for (const step of steps) {
      const reply = await (step[0] === "r"
        ? postgres`select to_json(v) from lists where k = ${step[1]}`
        : postgres`insert into lists values (${step[1]}, ${[step[2]]}) on conflict (k) do update set v = lists.v || excluded.v`);
      if (reply.error !== undefined) {
        // Conflicts are frequent, and a connection without an open transaction can be used again.
        await postgres`rollback`;
        return abandon(reply);
      }
      value.push(step[0] === "r" ? ["r", step[1], parseJson(reply.rows[0]?.[0])] : step);
    }
    return confirm(await postgres`commit`, { ok: true, value });
  },
};
