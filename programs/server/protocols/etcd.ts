/** The operations in the HTTP gateway of etcd's version 3. */
import type { AdaptedOperation, ServerClient } from "../adapter/adapter.ts";
import { createOptimisticMethods, type Update } from "./optimistic.ts";
import type { Outcome, ReadyProtocol } from "./protocol.ts";

/** The gateway leaves out each field that is empty, zero or false. */
interface Reply {
  readonly kvs?: readonly { readonly key: string; readonly value?: string; readonly mod_revision: string }[];
  readonly succeeded?: boolean;
  readonly responses?: readonly { readonly response_range: Reply }[];
}

/** etcd gives these errors before it proposes a change. After any other error, the change may still be committed. */
const REFUSAL = /etcdserver: (no leader|too many requests|rpc not supported for learner)/;
const TOO_LARGE = /etcdserver: request is too large|received message larger than max/;

const encode = (text: string): string => Buffer.from(text).toString("base64");
const decode = (base64 = ""): string => Buffer.from(base64, "base64").toString();
const findValue = ({ kvs }: Reply): string | null => (kvs?.[0] === undefined ? null : decode(kvs[0].value));

async function post(
  { http }: ServerClient,
  call: string,
  body: object,
  toOutcome: (reply: Reply) => Outcome | Promise<Outcome> = () => ({ ok: true }),
): Promise<Outcome> {
  const { status, text } = await http("POST", `/v3/kv/${call}`, body);
  if (status === 200) return toOutcome(JSON.parse(text) as Reply);
  const [refusal] = REFUSAL.exec(text) ?? [];
  if (refusal !== undefined) return { unavailable: refusal };
  return TOO_LARGE.test(text) ? { failed: "the request is too large" } : undefined;
}

const update: Update = (client, keys, decide) =>
  post(client, "txn", { success: keys.map((key) => ({ request_range: { key: encode(key) } })) }, (read) => {
    const found = keys.map((key, place) => ({ key, range: read.responses?.[place]?.response_range ?? {} }));
    const { outcome, changes = [] } = decide(new Map(found.map(({ key, range }) => [key, findValue(range)])));
    if (changes.length === 0) return outcome;
    const compare = found.map(({ key, range }) => ({
      key: encode(key),
      target: "MOD",
      mod_revision: range.kvs?.[0]?.mod_revision ?? "0",
    }));
    const success = changes.map(([key, value]) => ({ request_put: { key: encode(key), value: encode(value) } }));
    return post(client, "txn", { compare, success }, ({ succeeded }) =>
      succeeded === true ? outcome : { conflict: "a key has changed since it was read" },
    );
  });

/** For etcd 3.4 and later. */
export const etcdProtocol: ReadyProtocol<AdaptedOperation | "oneLeaderPerEpoch"> = {
  port: 2379,
  leads(line) {
    const [, role, term] = /became (\S+) at term (\d+)/.exec(line) ?? [];
    return role === undefined ? undefined : role === "leader" && { epoch: Number(term) };
  },
  oneLeaderPerEpoch: true,

  read: ({ key }, client) =>
    post(client, "range", { key: encode(key) }, (reply) => ({ ok: true, value: findValue(reply) })),
  write: ({ key, value }, client) => post(client, "put", { key: encode(key), value: encode(value) }),
  delete: ({ key }, client) => post(client, "deleterange", { key: encode(key) }),
  // The plain keys begin at "-", and an end of one zero byte stands for no end.
  scan: ({ from, limit }, client) =>
    post(client, "range", { key: encode(from < "-" ? "-" : from), range_end: encode("\0"), limit }, ({ kvs = [] }) => ({
      ok: true,
      value: kvs.map(({ key, value }) => [decode(key), decode(value)]),
    })),
  ...createOptimisticMethods(update),
};
