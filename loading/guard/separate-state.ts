import type { Incarnation } from "../../sim/incarnation.ts";
import type { ThreadInspector } from "../inspector.ts";
import { HiddenCell, isSameContent, type CellContent, type HiddenAccess, type StateCell } from "./state-cells.ts";

export type CellContents = ReadonlyMap<StateCell, CellContent>;

/** How often functions may be interrupted in search of variables. Each time costs about a millisecond. */
const MAX_INTERRUPTIONS = 500;

export function readCells(cells: Iterable<StateCell>): Map<StateCell, CellContent> {
  return new Map(Array.from(cells, (cell) => [cell, cell.read()]));
}

export function writeCells(contents: CellContents): void {
  for (const [cell, content] of contents) if (!isSameContent(cell.read(), content)) cell.write(content);
}

/** Gives each start of a node its own content of some cells, as a real process has its own variables. */
export class SeparateState {
  /** The number of values that were copied, which grows with the square of a run's length if a cell keeps growing. */
  copied = 0;
  private readonly initial: CellContents;
  private readonly contents = new Map<Incarnation, CellContents>();
  private current: Incarnation | undefined;

  /** Every node starts with what the cells hold now. */
  constructor(cells: Iterable<StateCell>) {
    this.initial = readCells(cells);
  }

  /** Call this before code of an incarnation runs. */
  enter(incarnation: Incarnation): void {
    if (incarnation === this.current) return;
    const left = readCells(this.initial.keys());
    if (this.current !== undefined) this.contents.set(this.current, left);
    this.current = incarnation;
    writeCells(this.contents.get(incarnation) ?? this.initial);
    for (const content of left.values()) this.copied += content.length;
  }
}

/** Makes variables and private fields assignable, at the first call of a function that can reach them. */
export class CellConnector {
  private readonly cells: readonly HiddenCell[];
  private interruptions = 0;
  private removeBreakpoints: (() => void) | undefined;

  constructor(inspector: ThreadInspector, all: readonly StateCell[]) {
    this.cells = all.filter((cell) => cell instanceof HiddenCell).filter((cell) => !cell.isConnected);
    if (this.cells.length === 0) return;
    // All instances of a function share one breakpoint, so the cells are grouped by the function's location.
    const functions = new Map(this.cells.flatMap(({ values }) => [...values.functions]));
    const expressions = Array.from(functions, ([location, code]) => {
      const sources = this.cells.map((cell) => (cell.values.functions.has(location) ? cell.accessSource : "null"));
      return [code, `[${sources.join(", ")}]`] as const;
    });
    this.removeBreakpoints = inspector.evaluateAtCalls(new Map(expressions), (found: (HiddenAccess | null)[]) => {
      for (const [at, access] of found.entries()) if (access !== null) this.cells[at]?.connect(access);
      // Breakpoints make a run slow, so they are removed as soon as V8 has left this one.
      const isDone = ++this.interruptions > MAX_INTERRUPTIONS || this.cells.every((cell) => cell.isConnected);
      if (isDone) queueMicrotask(() => this.stopInterrupting());
    });
  }

  close(): void {
    this.stopInterrupting();
    for (const cell of this.cells) cell.dropPending();
  }

  private stopInterrupting(): void {
    this.removeBreakpoints?.();
    this.removeBreakpoints = undefined;
  }
}
