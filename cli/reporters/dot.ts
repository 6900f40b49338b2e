import { DATA_MARKS, stateOf } from "../../explain/describe-data.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import type { SeedResult } from "../workers/worker-messages.ts";
import { ListReporter } from "./list.ts";
import { paintOf } from "../../terminal/print-data.ts";

/** Prints a mark for each finished seed, then the summary of {@link ListReporter}. */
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
    const state = stateOf(data);
    switch (verdict) {
      case "holds":
        return paintOf(out, state)(state === "safe" ? "." : DATA_MARKS[state]);
      case "violated":
        return unexpected ? out.red("X") : out.yellow("x");
      case "excused":
        return out.yellow("e");
      case "unknown":
        return out.yellow("?");
      case "failed":
        return out.red("!");
    }
  }
}
