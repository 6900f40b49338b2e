import {
  HistoryError,
  OperationJoiner,
  type HistoryEntry,
  type HistoryValue,
  type Operation,
  type OperationStore,
} from "../history.ts";
import { AnonymousProcesses } from "./anonymous-processes.ts";
import { EntryOrder } from "./entry-order.ts";
import { HistoryFormatError } from "./format-error.ts";
import { asksForPair, KeyedPairs } from "./keyed-pairs.ts";
import { LeftOut } from "./left-out.ts";
import { orderEntries } from "./order-entries.ts";
import { keyText, missing, noOperation, operationRecord, type OperationRecord } from "./operation-record.ts";
import type { WholeOperation } from "./porcupine.ts";
import { msg } from "../../host/text/translatable.ts";
import { isOperation, type Fields } from "./common-fields.ts";
import type { ColumnNames } from "./csv-entries.ts";
import { PossibleKeys } from "./possible-keys.ts";
import { PossibleOutcomes } from "./possible-outcomes.ts";
import { ReadingDoubts } from "./reading-doubts.ts";
import { commonFunction } from "./common-names.ts";

/** Options for reading a history. */
export interface ReadOptions {
  /** Whether each value is a pair of a key and the actual value, as written by Jepsen's `independent`. */
  readonly keyed?: boolean;
  /** Whether the model takes such pairs as they are, so that they need no `keyed`. */
  readonly takesPairs?: boolean;
  /** Functions to leave out, because the model does not know them. */
  readonly skip?: readonly string[];
  /** Whether an ok read of null means that its result is unknown, as in Knossos, rather than that it found nothing. */
  readonly nilUnknown?: boolean;
  /** Maps standard field names to the names that the history uses instead, such as {key: "cell"}. */
  readonly columns?: ColumnNames;
}

/** The operations of a history, with what was learned while reading its entries. */
export interface CollectedHistory {
  readonly operations: Operation[];
  /** The number of client processes. */
  readonly clients: number;
  /** The names of the processes, indexed by the numbers assigned to them; empty if the history uses numbers. */
  readonly names: readonly string[];
  /** Whether the history has times. If not, the time of an entry is its position. */
  readonly timed: boolean;
  /** The line on which each client entry begins. */
  readonly lines: readonly number[];
  /** The number of entries left out because they are not operations of clients, but of the nemesis, for example. */
  readonly ignored: number;
  /** The number of entries left out because their function was to be skipped. */
  readonly skipped: number;
  /**
   * The first line whose time goes backwards within one process, or else the first line whose time goes backwards at
   * all.
   */
  readonly outOfOrder: number | undefined;
  /**
   * Whether operations are ordered by time rather than by line. This is so if times go backwards in the file, but not
   * within any process, as when the files of several clients were joined.
   */
  readonly orderedByTime: boolean;
  /** Whether times go backwards, but the lines give the order because their index ascends, as in Jepsen's histories. */
  readonly orderedByIndex: boolean;
  /** The number of completions without an invocation. Their operations are taken to be invoked before all others. */
  readonly uninvoked: number;
  /** Whether no entry names its process. Each operation then has one of its own. */
  readonly anonymous: boolean;
  /** A field that may name the key, if no operation has one. */
  readonly possibleKey: string | undefined;
  /** A field that may say that some operations had no effect. */
  readonly possibleSuccess: string | undefined;
  /** A suspected format error, reported instead of a violation if the check fails. */
  readonly suspectedError: HistoryFormatError | undefined;
}

/** Functions that write one object, and those that may read one. */
const WRITING: ReadonlySet<string> = new Set(["write", "cas", "put", "append", "delete"]);
const READING: ReadonlySet<string> = new Set(["read", "get"]);

/** The ways to identify a process, by rank. Only the processes with the highest rank in a history count as clients. */
const NIL = 0;
const NAME = 1;
const NUMBER = 2;

/**
 * Collects the entries of a history, separates clients from other processes, and joins invocations with completions.
 */
export class EntryCollector {
  private readonly nilUnknown: boolean;
  private readonly refusesPairs: boolean;
  private readonly skip: ReadonlySet<string>;
  private joiner: OperationJoiner;
  private readonly newStore: (() => OperationStore) | undefined;
  private lines: number[] = [];
  private order = new EntryOrder();
  /** The highest rank (NIL, NAME or NUMBER) seen so far. */
  private naming = NIL;
  /** The numbers of the processes, or those given to them. */
  private numbers = new Set<number>();
  /** Numbers assigned to named processes. */
  private readonly names = new Map<string, number>();
  /**
   * The number of entries whose process has no number. They are discarded if a process of a higher rank appears later.
   */
  private doubtful = 0;
  /** The first error in these entries. It counts only if their processes turn out to be clients. */
  private doubtfulError: HistoryFormatError | undefined;
  /** The errors to report if the doubtful entries are discarded although they look like operations of clients. */
  private doubtfulLeftOut = new LeftOut();
  private readonly leftOut = new LeftOut();
  /**
   * An error for the first process whose number has so many digits that it counts as a name. The error is thrown if
   * other processes have numbers, because the entries of this process would silently be ignored.
   */
  private longNumber: HistoryFormatError | undefined;
  /** Interned strings, so that each key, function and node name is stored once. */
  private readonly texts = new Map<string, string>();
  private ignored = 0;
  /** Whether each record holds both the invocation and the completion. Such records can be ordered only by time. */
  private whole = false;
  /** For each process that has invoked an operation: whether its latest invocation had a key. */
  private active = new Map<number, boolean>();
  /** The processes whose running operation is marked as final. */
  private readonly finals = new Set<number>();
  /** The operations whose invocation is missing, and the processes that completed one. */
  private early = new Set<number>();
  private earlyProcesses = new Set<number>();
  /** A second completion without invocation. It is an error unless the history has only completions. */
  private uninvoked: HistoryFormatError | undefined;
  private anonymous = new AnonymousProcesses();
  private skipped = 0;
  /** An error for the first entry that describes no operation. It counts only if there is no operation at all. */
  private foreign: HistoryFormatError | undefined;
  /** The namespace of the functions. */
  private space: string | undefined;
  /** For the text of each key: whether the key was a string. This detects clashes such as 1 and "1". */
  private readonly keyTypes = new Map<string, boolean>();
  /** Whether operations have a key. */
  private hasKeys: boolean | undefined;
  private readonly possibleKeys = new PossibleKeys();
  private readonly possibleOutcomes = new PossibleOutcomes();
  private readonly doubts = new ReadingDoubts();
  /** Takes the keys out of values; undefined if they are not pairs. */
  private pairs: KeyedPairs | undefined;

  /** @param newStore creates the store for the operations. Default: plain objects */
  constructor(options: ReadOptions, newStore?: () => OperationStore) {
    const { keyed = false, takesPairs = false, nilUnknown = false, skip = [] } = options;
    this.refusesPairs = !keyed && !takesPairs;
    if (keyed) this.pairs = new KeyedPairs(this.keyTypes);
    this.nilUnknown = nilUnknown;
    this.skip = new Set(skip.map(commonFunction));
    this.newStore = newStore;
    this.joiner = new OperationJoiner(true, newStore?.());
  }

  get size(): number {
    return this.joiner.operations.length;
  }

  /**
   * Adds an entry. If any process has a number, processes with numbers are clients and others are not, as in Jepsen. If
   * none has a number, those with names are clients, and if none has a name either, all are. The first number may come
   * late in the file.
   */
  add(data: unknown, line: number): void {
    if (isOperation(data)) {
      const record = operationRecord(data, line);
      this.possibleKeys.add(data as object, record);
      this.possibleOutcomes.add(data as Fields, record);
      this.doubts.add(data as Fields, record, line);
      return this.addRecord(record, line);
    }
    this.foreign ??= new HistoryFormatError(line, noOperation(data));
    this.leftOut.addOther(data as Fields, line);
    this.ignore();
  }

  /** Counts an entry that is not of a client. */
  ignore(): void {
    this.ignored++;
  }

  /** Adds an operation whose call and return are one record. */
  addWhole([invocation, completion]: WholeOperation, line: number): void {
    this.whole = true;
    // Convert both entries before adding either. If an inexact number throws, the caller parses and adds the record
    // again.
    const records = [operationRecord(invocation, line), operationRecord(completion, line)];
    for (const record of records) {
      this.possibleKeys.add(invocation, record);
      this.possibleOutcomes.add(completion as Fields, record);
      // Invocation and completion share their fields. Pass the fields only with the completion, since they may hold a
      // result.
      this.doubts.add(record.type === "invoke" ? {} : (completion as Fields), record, line);
      this.addRecord(record, line);
    }
  }

  private addRecord(record: OperationRecord, line: number): void {
    const { process } = record;
    const naming = process === null ? NIL : typeof process === "string" ? NAME : NUMBER;
    if (process === undefined && this.numbers.size > this.anonymous.size) {
      throw new HistoryFormatError(line, missing("process"));
    }
    if (typeof process === "string" && /^\d+$/.test(process)) {
      this.longNumber ??= new HistoryFormatError(
        line,
        msg`process ${process} has too many digits for a number, and others have fewer: give each client a shorter number`,
      );
    }
    if (this.skip.has(record.f)) this.skipped++;
    else if (process === "nemesis") this.ignored++;
    else if (naming < this.naming) {
      this.ignored++;
      this.leftOut.addRecord(record, line);
    } else {
      if (naming > this.naming) this.forgetDoubtful();
      this.naming = naming;
      if (naming === NUMBER) return this.join(record, this.numberOf(record, line), line);
      this.doubtful++;
      this.doubtfulLeftOut.addRecord(record, line);
      if (this.doubtfulError !== undefined) return;
      try {
        this.join(record, this.numberOf(record, line), line);
      } catch (error) {
        if (!(error instanceof HistoryFormatError)) throw error;
        this.doubtfulError = error;
      }
    }
  }

  /**
   * Returns the number of a record's process.
   *
   * @throws HistoryFormatError if earlier entries had no process, because the numbers assigned to them could clash
   */
  private numberOf(record: OperationRecord, line: number): number {
    const { process } = record;
    if (typeof process === "number" && this.anonymous.size > 0) {
      throw new HistoryFormatError(line, msg`the entry has a process, unlike the entries before it`);
    }
    let number = process;
    if (typeof process === "string") {
      number = this.names.get(process) ?? this.names.size;
      this.names.set(process, number);
    }
    if (typeof number !== "number") number = this.anonymous.processOf(record, line);
    this.numbers.add(number);
    return number;
  }

  /** @throws HistoryFormatError if an entry turns out to be invalid only now */
  result(): CollectedHistory {
    const { order } = this;
    if (this.longNumber !== undefined && this.naming === NUMBER) throw this.longNumber;
    if (this.doubtfulError !== undefined) throw this.doubtfulError;
    if (this.foreign !== undefined && this.joiner.operations.length === 0) throw this.foreign;
    if (this.leftOut.error !== undefined) throw this.leftOut.error;
    if (this.uninvoked !== undefined && this.active.size > 0) throw this.uninvoked;
    order.requireOrder();
    const orderedByTime = this.whole || order.differs;
    const { operations } = this.joiner;
    const inOrder = !orderedByTime && this.early.size === 0;
    // Whole operations with times in nanoseconds come from Porcupine. Its ClientId is optional, so operations with the
    // same process may belong to different clients.
    const sequential = !(this.whole && order.timed);
    return {
      ...(inOrder
        ? { operations, lines: this.lines }
        : orderEntries(operations, this.lines, this.early, orderedByTime, order, sequential)),
      clients: this.numbers.size,
      names: [...this.names.keys()],
      timed: order.timed,
      ignored: this.ignored,
      skipped: this.skipped,
      outOfOrder: this.whole ? undefined : order.outOfOrder,
      orderedByTime,
      orderedByIndex: order.overruled,
      uninvoked: this.early.size,
      anonymous: this.anonymous.size > 0,
      possibleKey: this.keyTypes.size === 0 ? this.possibleKeys.name : undefined,
      possibleSuccess: this.possibleOutcomes.name,
      suspectedError: this.leftOut.doubt ?? this.doubts.first,
    };
  }

  /** Forgets the entries of processes that turned out to be no clients. */
  private forgetDoubtful(): void {
    this.ignored += this.doubtful;
    this.doubtful = 0;
    this.leftOut.addAll(this.doubtfulLeftOut);
    this.doubtfulLeftOut = new LeftOut();
    this.names.clear();
    this.numbers = new Set();
    this.anonymous = new AnonymousProcesses();
    this.doubtfulError = undefined;
    this.joiner = new OperationJoiner(true, this.newStore?.());
    this.lines = [];
    this.order = new EntryOrder();
    this.keyTypes.clear();
    if (this.pairs !== undefined) this.pairs = new KeyedPairs(this.keyTypes);
    this.space = undefined;
    this.hasKeys = undefined;
    this.active = new Map();
    this.early = new Set();
    this.earlyProcesses = new Set();
    this.uninvoked = undefined;
  }

  private join(given: OperationRecord, process: number, line: number): void {
    const record = this.withoutNamespace(given, line);
    const { type, f, error, node, position, result } = record;
    const time = this.order.add(record, process, line, this.whole);
    if (this.refusesPairs && asksForPair(record)) {
      throw new HistoryFormatError(
        line,
        msg`the value is a pair of a key and nil, as written by Jepsen's independent: use --keyed for this history`,
      );
    }
    const { key, value } = this.pairs?.pairOf(record, process, line) ?? record;
    const hasKey = type === "invoke" ? key !== undefined : this.active.get(process);
    // A read may return the values of several keys.
    const isSeveral = typeof value === "object" && value !== null;
    const isOfOne = type === "invoke" ? WRITING.has(f) : type === "ok" && READING.has(f) && !isSeveral;
    if (isOfOne && hasKey !== undefined) this.requireKeys(hasKey, line);
    const unknown = this.nilUnknown && type === "ok" && (f === "read" || f === "get") && (value ?? null) === null;
    const entry = {
      process,
      type: unknown ? "info" : type,
      f: this.shared(f),
      key: key === undefined ? undefined : this.keyOf(key, line),
      value,
      time: time ?? this.lines.length,
      error,
      node: node === undefined ? undefined : this.shared(node),
      position,
      result,
      // Either the invocation or the completion may be marked as final.
      final: type !== "invoke" && this.finals.size > 0 && this.finals.delete(process) ? true : record.final,
    } as const;
    if (type === "invoke" && record.final === true) this.finals.add(process);
    if (type === "invoke") this.active.set(process, key !== undefined);
    else if (!this.active.has(process)) this.addInvocation(entry, line);
    this.takePosition(line);
    try {
      this.joiner.add(entry);
    } catch (wrong) {
      if (!(wrong instanceof HistoryError)) throw wrong;
      throw new HistoryFormatError(line, wrong.said);
    }
  }

  /**
   * Removes the namespace of a function, as in :bank/read.
   *
   * @throws HistoryFormatError if functions before it had another one, because the history may be of two objects
   */
  private withoutNamespace(record: OperationRecord, line: number): OperationRecord {
    const { f } = record;
    const at = f.lastIndexOf("/");
    const space = at === -1 ? "" : f.slice(0, at);
    this.space ??= space;
    if (space !== this.space) {
      throw new HistoryFormatError(
        line,
        msg`function ${f} has another namespace than those before it: leave the functions of all but one object out with --skip`,
      );
    }
    return at === -1 ? record : { ...record, f: f.slice(at + 1) };
  }

  /**
   * @throws HistoryFormatError if only some operations have a key, because the rest would be checked as a separate
   *   object
   */
  private requireKeys(hasKey: boolean, line: number): void {
    this.hasKeys ??= hasKey;
    if (this.hasKeys === hasKey) return;
    throw new HistoryFormatError(
      line,
      hasKey
        ? msg`the operation has a key, unlike the operations before it`
        : msg`the operation has no key, unlike the operations before it`,
    );
  }

  /** Takes the next position in the history. */
  private takePosition(line: number): void {
    this.lines.push(line);
    this.order.place();
  }

  /** Adds the missing invocation of an operation that began before the recording. */
  private addInvocation(completion: HistoryEntry, line: number): void {
    const { process } = completion;
    if (this.earlyProcesses.has(process)) {
      this.uninvoked ??= new HistoryFormatError(
        line,
        msg`process ${process} completes an operation that it has not invoked`,
      );
    }
    this.earlyProcesses.add(process);
    this.early.add(this.joiner.operations.length);
    this.takePosition(line);
    this.joiner.add({ ...completion, type: "invoke" });
  }

  /** Converts a key to text. @throws HistoryFormatError if a key of another type has the same text */
  private keyOf(key: HistoryValue, line: number): string {
    const text = keyText(key);
    const isString = typeof key === "string";
    const known = this.keyTypes.get(text);
    if (known === undefined) this.keyTypes.set(text, isString);
    else if (known !== isString) {
      throw new HistoryFormatError(
        line,
        isString
          ? msg`key ${text} is text here, and was no text before: are they one key?`
          : msg`key ${text} is no text here, and was text before: are they one key?`,
      );
    }
    return this.shared(text);
  }

  private shared(text: string): string {
    const known = this.texts.get(text);
    if (known !== undefined) return known;
    this.texts.set(text, text);
    return text;
  }
}
