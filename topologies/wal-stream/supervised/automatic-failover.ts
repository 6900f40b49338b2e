import { trace } from "../events.ts";
import { Failover } from "../failover.ts";

/** A failover whose steps are traced as the supervisor's, because they need no operator. */
export class AutomaticFailover extends Failover {
  protected override step(step: string, subject: string): void {
    trace(this.host, { kind: "supervisor-step", step, subject });
  }
}
