import { partitionPoint } from "../host/partition-point.ts";
import { describeKey, describeValue } from "./support/describe-value.ts";
import { HistoryError, type HistoryValue, type Operation } from "./history.ts";
import { explainHuge, isHugeInteger } from "./support/huge-integers.ts";
import { identityOf, isList, type Identity } from "./support/identity.ts";
import { ViolationLog, type CountedResult, type ReportOptions } from "./support/violation-log.ts";
import { msg } from "../host/text/translatable.ts";

export interface BankOptions extends ReportOptions {
  /**
   * The expected total of all accounts. Default: the total of `initial`, or of the first ok read if there is no
   * `initial`.
   */
  readonly total?: number | undefined;
  /**
   * The balances before the first transfer, in the format of a read. If given, a read of any other account is a
   * violation.
   */
  readonly initial?: HistoryValue | undefined;
  /** Whether balances may be negative. Default: false. */
  readonly negativeBalances?: boolean | undefined;
}

export interface BankResult extends CountedResult {
  /** The expected total; undefined if neither the options nor a read provided one. */
  readonly total: number | undefined;
  /** The number of reads that were checked. */
  readonly reads: number;
}

/**
 * Checks Jepsen's bank workload: transfers move money between accounts, so every read of all accounts must return the
 * same total. The value of a "read" is {account: balance}, [[account, balance], ...], or just [balance, ...], in which
 * accounts are numbered from 0. The value of a "transfer" is {from, to, amount}.
 *
 * Kinds of violation, named as in Jepsen: "wrong-total", "negative-value", "nil-balance" and "unexpected-key". The last
 * requires `initial`, which lists the accounts.
 *
 * @throws HistoryError if the value of a read has another format
 */
export function checkBank(operations: readonly Operation[], options: BankOptions = {}): BankResult {
  const log = new ViolationLog(options);
  const initial = options.initial === undefined ? undefined : balancesOf(options.initial, 0);
  const accounts = initial === undefined ? undefined : new Set(initial.map(([account]) => identityOf(account)));
  let total = options.total ?? (initial === undefined ? undefined : sumOf(initial));
  let reads = 0;
  let transfers: Transfers | undefined;
  for (const read of operations) {
    if (read.f !== "read" || read.outcome !== "ok") continue;
    const balances = balancesOf(read.value ?? null, read.end);
    reads++;
    const about = { process: read.process, time: read.invoked };
    const report = (kind: string, params: Readonly<Record<string, string | number>>) => {
      log.add(kind, () => ({
        operations: [read.index],
        message: { id: `anomaly-${kind}`, params: { ...about, ...params } },
      }));
    };
    const foreign = balances.find(([account]) => accounts?.has(identityOf(account)) === false);
    const empty = balances.find(([, balance]) => balance === null);
    if (foreign !== undefined) report("unexpected-key", { account: describeAccount(foreign[0]) });
    if (empty !== undefined) report("nil-balance", { account: describeAccount(empty[0]) });
    // A missing or foreign balance makes the total meaningless, so do not report a wrong total as well.
    if (foreign !== undefined || empty !== undefined) continue;
    const found = sumOf(balances);
    total ??= found;
    const expected = total;
    if (found !== expected) {
      transfers ??= new Transfers(operations);
      const difference = Math.abs(exactSum([found, -expected]));
      const half = transfers.latest(difference, read.end);
      log.add("wrong-total", () => ({
        operations: half === undefined ? [read.index] : [read.index, half.index],
        message: {
          id: half === undefined ? "anomaly-wrong-total" : "anomaly-wrong-total-half-transfer",
          params: {
            ...about,
            found,
            expected,
            difference,
            ...(half === undefined ? {} : { transfer: half.process, since: half.invoked }),
          },
        },
      }));
    }
    const negative = balances.find(([, balance]) => (balance ?? 0) < 0);
    if (negative !== undefined && options.negativeBalances !== true) {
      report("negative-value", { account: describeAccount(negative[0]), balance: negative[1] ?? 0 });
    }
  }
  return { ...log.result(), total, reads };
}

type Balance = readonly [account: HistoryValue, balance: number | null];

/** @throws HistoryError for the entry if the value does not have the form of a read */
export function balancesOf(value: HistoryValue, entry: number): Balance[] {
  if (typeof value !== "object" || value === null) {
    throw new HistoryError(entry, msg`${JSON.stringify(value)} does not contain account balances`);
  }
  const huge = explainHuge(
    Object.values(value)
      .map((held) => (isList(held) ? held[1] : held))
      .find(isHugeInteger),
  );
  if (huge !== undefined) throw new HistoryError(entry, huge);
  if (isList(value) && value.every((balance) => balance === null || typeof balance === "number")) {
    return value.map((balance, account): Balance => [String(account), balance]);
  }
  const pairs = isList(value) ? value : Object.entries(value);
  return pairs.map((pair): Balance => {
    const [account, balance = null] = isList(pair) ? pair : [];
    if (account !== undefined && typeof balance === "string" && /^-?\d+(\.\d+)?$/.test(balance)) {
      throw new HistoryError(
        entry,
        msg`the balance of account ${describeAccount(account)} is the text ${JSON.stringify(balance)}: write balances as numbers`,
      );
    }
    if (account === undefined || (balance !== null && typeof balance !== "number")) {
      throw new HistoryError(
        entry,
        msg`${JSON.stringify(pair)} is not a pair of an account and its balance; expected {account: balance}, [[account, balance], ...] or [balance, ...]`,
      );
    }
    return [account, balance];
  });
}

/** Formats an account for a message. Map keys are strings even for numbered accounts, so strings are not quoted. */
function describeAccount(account: HistoryValue): string {
  return typeof account === "string" ? describeKey(account) : describeValue(account);
}

function sumOf(balances: readonly Balance[]): number {
  return exactSum(balances.map(([, balance]) => balance ?? 0));
}

/** Adds decimal numbers without rounding in between, so that 0.1 + 0.2 and 0.3 + 0 are equal. */
function exactSum(numbers: readonly number[]): number {
  if (numbers.every(Number.isInteger)) return numbers.reduce((sum, number) => sum + number, 0);
  const unit = Number(`1e${Math.max(...numbers.map(decimalPlaces))}`);
  return numbers.reduce((sum, number) => sum + Math.round(number * unit), 0) / unit;
}

function decimalPlaces(number: number): number {
  const [, fraction = "", exponent = "0"] = /^[^.e]*(?:\.(\d+))?(?:e(.+))?$/.exec(String(number)) ?? [];
  return Math.max(0, fraction.length - Number(exponent));
}

/** Finds transfers by amount, to name the transfer that a read may have seen half done. */
class Transfers {
  /** Transfers that may have happened, in order of invocation. */
  protected readonly byAmount = new Map<Identity, Operation[]>();

  constructor(operations: readonly Operation[]) {
    for (const operation of operations) {
      const { f, outcome, value } = operation;
      if (f !== "transfer" || outcome === "fail") continue;
      const amount = typeof value === "object" && value !== null && !isList(value) ? value["amount"] : undefined;
      if (typeof amount !== "number") continue;
      const same = this.byAmount.get(amount);
      if (same === undefined) this.byAmount.set(amount, [operation]);
      else same.push(operation);
    }
  }

  /** Returns the last transfer of this amount that was invoked before a position in the history. */
  latest(amount: number, before: number): Operation | undefined {
    const same = this.byAmount.get(amount) ?? [];
    return same[partitionPoint(same, ({ start }) => start < before) - 1];
  }
}
