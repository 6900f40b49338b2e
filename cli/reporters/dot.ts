import { stateOf } from "../../explain/describe-data.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import type { SeedResult } from "../workers/worker-messages.ts";
import { ListReporter } from "./list.ts";

/** Prints for each finished seed whether it passed, then the summary of {@link ListReporter}. */
export class DotReporter extends ListReporter {
  private column = 0;

  override result(result: SeedResult, unexpected: boolean): void {
    super.result(result, unexpected);
    if (this.column === this.out.width) {
      this.out.write("\n");
      this.column = 0;
    }
    this.column++;
    this.out.write(this.dot(result, unexpected));
  }

  override end(report: SuiteReport): void {
    if (this.column > 0) this.out.write("\n");
    super.end(report);
  }

  private dot({ verdict, data }: SeedResult, unexpected: boolean): string {
    const { out } = this;
    if (verdict === "failed") return out.red("!");
    if (unexpected) return out.red("X");
    if (verdict === "violated") return out.yellow(".");
    const state = stateOf(data);
    if (verdict !== "holds" || state === "untested") return out.yellow("?");
    return state === "safe" ? out.green(".") : out.yellow(".");
  }
}
