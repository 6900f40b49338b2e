import { models, type CheckOptions, type HistoryModel } from "../../checkers/catalogue.ts";
import { parseHistory } from "../../checkers/formats/history-reader.ts";
import { judge } from "../../checkers/judge-history.ts";

/** Reads and judges the text of a history. */
export function judged(model: string, text: string, options: CheckOptions = {}): ReturnType<typeof judge> {
  return judge(models.get(model) as HistoryModel, parseHistory(text).operations, options);
}

/** Writes operations such as "put,k,1,null" (function, key, value, result) as CSV, one after the other. */
export function inTurn(...rows: string[]): string {
  const lines = rows.map((row, at) => `${at % 3},${10 * at},${10 * at + 5},${row}\n`);
  return `client,start,end,op,key,value,result\n${lines.join("")}`;
}

/** Writes operations as Jepsen's EDN, one after the other. @param more further fields of the completion */
export function ednOf(...operations: (readonly [type: string, f: string, value: string, more?: string])[]): string {
  const lines = operations.map(([type, f, value, more = ""], process) => {
    const input = ["read", "generate", "dequeue"].includes(f) ? "nil" : value;
    const common = `:process ${process} :f :${f}`;
    return `{:type :invoke ${common} :value ${input}}\n{:type :${type} ${common} :value ${value} ${more}}\n`;
  });
  return lines.join("");
}

/** Returns the verdict of a history that only shows how a file is read. It may be too short to catch its control. */
export function verdictAsRead({ verdict, unknown }: ReturnType<typeof judge>): string {
  return unknown?.id.startsWith("check-missed-") === true ? "valid" : verdict;
}
