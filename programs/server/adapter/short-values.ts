import type { ClientOperation, DataValue } from "../../../topologies/operations/operation.ts";

/** A scenario pads a value to its length like this: "c1-7|64|.....". */
const PADDING = /(?<=\|\d+\|)\.+$/;

/** Leaves out the padding of values on the way to a server, and puts it back on the way to the clients. */
export class ShortValues {
  private readonly padded = new Map<DataValue, string>();

  shorten(operation: ClientOperation): ClientOperation {
    const texts = Object.entries(operation).filter((field): field is [string, string] => typeof field[1] === "string");
    return { ...operation, ...Object.fromEntries(texts.map(([name, text]) => [name, this.strip(text)])) };
  }

  /** A value that nobody wrote is passed on, so that the checkers report it. */
  restore(result: DataValue): DataValue {
    if (Array.isArray(result)) return result.map((part: DataValue) => this.restore(part));
    if (typeof result !== "object" || result === null) return this.padded.get(result) ?? result;
    return Object.fromEntries(Object.entries(result).map(([name, part]) => [name, this.restore(part)]));
  }

  private strip(value: string): string {
    const short = value.replace(PADDING, "");
    this.padded.set(short, value);
    return short;
  }
}
