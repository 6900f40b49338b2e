/** Carries out the steps and the final reads of a user's workload, whose calls may depend on earlier answers. */
import type { Host } from "../../host/host.ts";
import type { RandomStream } from "../../host/random.ts";
import type { Duration } from "../../host/time.ts";
import { NamedStream } from "../../sim/random.ts";
import type { Arguments } from "../../topologies/operations/custom-operation.ts";
import { previewValue } from "../../topologies/operations/preview-value.ts";
import {
  findOperation,
  type Workload,
  type WorkloadCall,
  type WorkloadClient,
} from "../../topologies/definition/workload.ts";
import type { OperationLog, RecordedOperation } from "../clients/operation-log.ts";
import type { PlannedOperation } from "../plans/plan.ts";
import type { WorkloadEntry } from "../plans/workload-table.ts";
import { toCall } from "./calls.ts";
import { drawOperation, sourcesOf } from "./fit-plan.ts";
import { blame, WorkloadError } from "./mistakes.ts";
import { copyArguments, copyData } from "./plain-data.ts";

/** Whether only a probe of the verifier changes this key. Each has a new one, because its change may fail on a used one. */
export function isProbeKey(key = ""): boolean {
  return /^probe\d+$/.test(key);
}

type CustomStep = Extract<PlannedOperation, { readonly op: "custom" }>;

/** Carries out one operation, and returns its record once it has ended, or undefined to give up. */
export type Perform = (operation: CustomStep) => Promise<RecordedOperation | undefined>;

/** What a workload needs from its run. */
interface WorkloadSurroundings {
  readonly seed: number;
  readonly log: OperationLog;
  /** Returns the true time. */
  readonly now: () => number;
  /** Returns how long the design may take to recover. */
  readonly within: () => Duration;
}

/** A workload during one run. It is also that run's entry in the table of workloads. */
export class WorkloadRun implements Pick<WorkloadEntry, "reads" | "probe"> {
  private readonly now: () => number;
  private readonly within: () => Duration;
  private readonly workload: Workload;
  private readonly seed: number;
  private readonly log: OperationLog;
  /** The index of the first call of `finish`. */
  private firstFinal: number | undefined;
  private uniques = 0;

  constructor(workload: Workload, { seed, log, now, within }: WorkloadSurroundings) {
    this.seed = seed;
    this.workload = workload;
    this.log = log;
    this.now = now;
    this.within = within;
  }

  /** Plans the reads by which nodes are compared with each other. */
  reads(keys: readonly string[]): PlannedOperation[] {
    const reads = this.workload.operations.filter(({ isFinalRead }) => isFinalRead);
    const random = new NamedStream("workload/reads");
    return keys.flatMap((key) => reads.map((read) => drawOperation(read, key, sourcesOf(random, this.unique()))));
  }

  probe(number: number): PlannedOperation {
    const sources = sourcesOf(new NamedStream(`workload/probe/${number}`), this.unique());
    // Many queue servers allow only letters and digits in a name.
    return drawOperation(this.workload.probe, `probe${number}`, sources);
  }

  async runStep(host: Host, step: CustomStep, perform: Perform): Promise<void> {
    const { name, key, seed = 0 } = step;
    const { run = (client: WorkloadClient, given: Arguments) => client.call(name, given) } =
      findOperation(this.workload, name) ?? {};
    const random = new NamedStream(`workload/step/${seed}`);
    // The workload may change its arguments, which must reach neither the plan nor a later run.
    await this.runScript(`the workload's '${name}'`, { host, key, random, perform }, (client) =>
      run(client, copyData(step.arguments)),
    );
  }

  /** @returns whether the final reads of the key are complete; undefined if `perform` has given up */
  finish(host: Host, key: string, perform: Perform): Promise<boolean | undefined> {
    this.firstFinal ??= this.log.operations.length;
    const random = new NamedStream(`${this.seed}/workload/finish/${key}`);
    return this.runScript("the workload's 'finish'", { host, key, random, perform }, (client) =>
      this.workload.finish(client),
    );
  }

  /** @throws WorkloadError, unless it is the design's own client that has thrown */
  private runScript<Result>(
    part: string,
    { host, key, random, perform }: { host: Host; key: string; random: RandomStream; perform: Perform },
    script: (client: WorkloadClient) => Promise<Result>,
  ): Promise<Result | undefined> {
    return new Promise((resolve, reject) => {
      let isCalling = false;
      const fail = (cause: unknown): void => reject(new WorkloadError(part, cause));
      const call = (op: string, given?: Arguments): Promise<WorkloadCall> => {
        if (isCalling) throw new TypeError("a client makes one call at a time; is an await missing?");
        const operation = this.planCall(op, key, random, given);
        isCalling = true;
        // After an error, the script never goes on, because it could catch the error and hide it.
        return new Promise((answer) => {
          perform(operation).then((recorded) => {
            if (recorded === undefined) return resolve(undefined);
            isCalling = false;
            const problem = this.findWrongAnswer(recorded);
            if (problem === undefined) answer(toCall(recorded, this.firstFinal));
            else fail(blame(problem, undefined));
          }, reject);
        });
      };
      const client: WorkloadClient = {
        key,
        random,
        within: this.within(),
        call,
        history: () =>
          this.log.operations
            .filter((operation) => operation.key === key)
            .map((operation) => toCall(operation, this.firstFinal)),
        unique: () => this.unique(),
        sleep: (duration) => host.clock.sleep(duration),
        now: this.now,
      };
      const run = async (): Promise<void> => {
        const result = await script(client);
        if (isCalling) throw new TypeError("it returned before its call had ended; is an await missing?");
        resolve(result);
      };
      run().catch(fail);
    });
  }

  private planCall(op: string, key: string, random: RandomStream, given: Arguments | undefined): CustomStep {
    const operation = findOperation(this.workload, op);
    if (operation === undefined) {
      const names = this.workload.operations.map(({ name }) => name).join(", ");
      throw new TypeError(`there is no operation ${previewValue(op)}, only ${names}`);
    }
    if (given === undefined) return drawOperation(operation, key, sourcesOf(random, this.unique()));
    return { op: "custom", name: op, key, arguments: copyArguments(op, given), readOnly: operation.readOnly };
  }

  private findWrongAnswer({ f, outcome, value = null, node }: RecordedOperation): string | undefined {
    const rule = findOperation(this.workload, f)?.answer;
    if (outcome !== "ok" || rule === undefined || rule.fits(value)) return undefined;
    return `${node} answered '${f}' with the value ${previewValue(value)}, which must be ${rule.expected}`;
  }

  private unique(): string {
    return `u${++this.uniques}`;
  }
}
