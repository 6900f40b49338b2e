import type { MessageId } from "../messages/english.ts";
import { describeUncalled, type UnreachedCode } from "../report/hunt/unreached.ts";
import { printShortList } from "../terminal/print-tested.ts";
import { printWrapped, type Terminal } from "../terminal/terminal.ts";

/** Prints the code that no run has reached. Without `verbose`, it names only as much as fits into one line. */
export function printUnreached(out: Terminal, { functions, points }: UnreachedCode, verbose: boolean): void {
  const print = (id: MessageId, names: readonly string[], total: number): void => {
    const params = { count: names.length, total };
    if (!verbose) printShortList(out, id, names, out.dim, params);
    else if (names.length > 0)
      printWrapped(out, `  ${out.say(id, { ...params, names: out.list(names) })}`, "    ", out.dim);
  };
  if (points !== undefined) print("hunt-unreached-points", points.unreached, points.total);
  if (functions === undefined) return;
  // A name tells the reader more than a place does.
  const names = functions.uncalled
    .toSorted((a, b) => Number(a.name === "") - Number(b.name === ""))
    .map(describeUncalled);
  print("hunt-uncalled-functions", names, functions.total);
}
