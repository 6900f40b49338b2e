import { msg } from "../../host/text/translatable.ts";
import { HistoryFormatError } from "./format-error.ts";

/** Matches a number whose point or comma may separate the thousands as well as the decimals. */
const AMBIGUOUS = /^-?[1-9]\d{0,2}([.,])\d{3}$/;

const DECIMAL = /^-?\d*([.,])\d+$/;
const WHOLE = /^-?[1-9]\d*$/;

/**
 * Finds out whether the numbers that give the order of a table can be read in two ways. A spreadsheet may save 900 and
 * 1000 as 900 and 1.000, which would reverse their order.
 */
export class GroupedDigits {
  /** The error for the first ambiguous number with each mark. */
  private readonly doubts = new Map<string, HistoryFormatError>();
  /** The marks that some number has shown to separate decimals. */
  private readonly decimalMarks = new Set<string>();
  /** Whether there is a number without a mark. If all numbers have one, both readings give the same order. */
  private hasWhole = false;

  add(column: string, cell: string, line: number): void {
    const text = cell.trim();
    this.hasWhole ||= WHOLE.test(text);
    const [, mark] = DECIMAL.exec(text) ?? [];
    if (mark === undefined) return;
    if (!AMBIGUOUS.test(text)) this.decimalMarks.add(mark);
    else if (!this.doubts.has(mark)) {
      const reason = msg`column ${column} has ${text}, in which '${mark}' may separate thousands or decimals: save the column without separators between thousands, or with the same number of decimals in each row`;
      this.doubts.set(mark, new HistoryFormatError(line, reason));
    }
  }

  /** The error for a number that the rows so far leave ambiguous. */
  get error(): HistoryFormatError | undefined {
    const marks = new Set([...this.doubts.keys(), ...this.decimalMarks]);
    if (!this.hasWhole && marks.size < 2) return undefined;
    return [...this.doubts].find(([mark]) => !this.decimalMarks.has(mark))?.[1];
  }
}
