/** The operations of a store that can only read its keys, and write them on the condition that they have not changed. */
import type { AdaptedOperation, ServerClient, ServerOptions } from "../adapter/adapter.ts";
import type { Outcome } from "./protocol.ts";

/** The value of each key. It is null for a missing key. */
export type Values = ReadonlyMap<string, string | null>;

/** What an operation makes of the values that it has read. Its outcome holds only if the changes are written. */
interface Decision {
  readonly outcome: Outcome;
  readonly changes?: readonly (readonly [key: string, value: string])[];
}

/** Reads keys at one moment, and writes the changes atomically. If one of the keys has changed, it returns a conflict. */
export type Update = (
  client: ServerClient,
  keys: readonly string[],
  decide: (values: Values) => Decision,
) => Promise<Outcome>;

const DONE = { ok: true } as const;
const MISMATCH: Decision = { outcome: { mismatch: true } };

/** Such a name sorts before each plain key, so that no `scan` meets it. */
const nameKey = (kind: string, key: string): string => `+${kind}/${key}`;
const parseList = (text: string | null | undefined): number[] => JSON.parse(text ?? "[]") as number[];
const parseNumber = (text: string | null | undefined): number => Number(text ?? 0);

export function createOptimisticMethods(
  update: Update,
): Required<Pick<ServerOptions, Exclude<AdaptedOperation, "read" | "write" | "delete" | "scan">>> {
  const change = (client: ServerClient, key: string, next: (text?: string | null) => unknown): Promise<Outcome> =>
    update(client, [key], (values) => ({ outcome: DONE, changes: [[key, JSON.stringify(next(values.get(key)))]] }));
  const read = (client: ServerClient, key: string, parse: typeof parseList | typeof parseNumber): Promise<Outcome> =>
    update(client, [key], (values) => ({ outcome: { ok: true, value: parse(values.get(key)) } }));
  const nameAccount = (key: string): string => nameKey("account", key);

  function addToAccounts(values: Values, amounts: readonly (readonly [string, number])[]): Decision {
    const balances = new Map([...values].map(([name, text]) => [name, parseNumber(text)]));
    for (const [key, amount] of amounts) {
      const balance = (balances.get(nameAccount(key)) ?? 0) + amount;
      if (balance < 0) return MISMATCH;
      balances.set(nameAccount(key), balance);
    }
    return { outcome: DONE, changes: [...balances].map(([name, balance]) => [name, String(balance)]) };
  }

  return {
    cas: ({ key, from, to }, client) =>
      update(client, [key], (values) =>
        values.get(key) === from ? { outcome: DONE, changes: [[key, to]] } : MISMATCH,
      ),

    increment: ({ key, delta }, client) => change(client, nameKey("counter", key), (text) => parseNumber(text) + delta),
    "read-counter": ({ key }, client) => read(client, nameKey("counter", key), parseNumber),

    add: ({ key, element }, client) =>
      change(client, nameKey("set", key), (text) => [...new Set(parseList(text)).add(element)]),
    "read-set": ({ key }, client) => read(client, nameKey("set", key), parseList),

    deposit: ({ keys, amount }, client) =>
      update(client, keys.map(nameAccount), (values) =>
        addToAccounts(
          values,
          keys.map((key) => [key, amount]),
        ),
      ),
    transfer: ({ from, to, amount }, client) =>
      update(client, [from, to].map(nameAccount), (values) =>
        addToAccounts(values, [
          [from, -amount],
          [to, amount],
        ]),
      ),
    "read-accounts": ({ keys }, client) =>
      update(client, keys.map(nameAccount), (values) => {
        const balances = keys.map((key) => [key, parseNumber(values.get(nameAccount(key)))] as const);
        return { outcome: { ok: true, value: Object.fromEntries(balances) } };
      }),

    txn: ({ steps }, client) =>
      update(client, [...new Set(steps.map(([, key]) => nameKey("list", key)))], (values) => {
        const changes = new Map<string, string>();
        const value = steps.map((step) => {
          const name = nameKey("list", step[1]);
          const list = parseList(changes.get(name) ?? values.get(name));
          if (step[0] === "r") return ["r", step[1], list];
          changes.set(name, JSON.stringify([...list, step[2]]));
          return step;
        });
        return { outcome: { ok: true, value }, changes: [...changes] };
      }),
  };
}
