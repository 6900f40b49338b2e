import type { Host } from "../../../host/host.ts";
import { MILLISECOND, SECOND, type Duration } from "../../../host/time.ts";
import { warnings } from "../../../host/warnings.ts";
import { REQUEST_TIMEOUT } from "../../../topologies/clients/cluster-client.ts";
import type { ClientOperation } from "../../../topologies/operations/operation.ts";
import type { ClientReply } from "../../../topologies/serving/protocol.ts";
import { ProgramStopped, type ProgramProcess } from "../../program.ts";
import { excerpt } from "../maelstrom/protocol.ts";
import { describeWaits } from "../program-waits.ts";
import type { AdapterCall } from "./adapter-call.ts";
import { isExpected } from "./adapter-check.ts";
import type { StartingNode } from "./adapter.ts";
import { blameAdapter } from "./blame-adapter.ts";
import type { CallRecord, Exchange } from "./call-record.ts";
import { CheckOfChanges } from "./check-of-changes.ts";
import type { LineCall } from "./input/operation-lines.ts";
import type { StandardStreams } from "./input/standard-streams.ts";
import { findStatementError } from "./postgres.ts";
import type { ServerCluster } from "./server-cluster.ts";

/** The time for each stage of a first start: to listen, to be set up, and to pass the adapter check. */
const STAGE_TIMEOUT = 30 * SECOND;
/** How long the cluster waits for a node that may rightly never answer, such as a follower or a standby. */
const GRACE = 2 * SECOND;
const FIRST_RETRY = MILLISECOND;
const LONGEST_RETRY = 200 * MILLISECOND;
const TURN_POLL = 10 * MILLISECOND;

/** What the stages need of their node. `ServerNode` describes its functions. */
interface NodeAccess {
  readonly process: ProgramProcess;
  readonly programName: string;
  /** Whether the program takes its operations on standard input. */
  readonly takesInput: boolean;
  isUntested(): boolean;
  isUndisturbed(): boolean;
  /** Returns the program's first error and its addresses, to follow the words about a stage that has failed. */
  describeStart(): string;
  /** Sets or removes the function that gets what the program receives on the connections that it has opened. */
  watchReplies(onReply: ((bytes: Uint8Array) => void) | undefined): void;
  createCall(timeout: Duration): AdapterCall;
  createOperationCall(timeout: Duration): AdapterCall | LineCall;
  execute(operation: ClientOperation, call: AdapterCall | LineCall): Promise<ClientReply>;
}

/** The stages that a server passes before it gets the operations of clients. One that fails in a first start ends the run. */
export class StartStages {
  private readonly host: Host;
  private readonly shared: ServerCluster;
  private readonly node: NodeAccess;

  constructor(host: Host, shared: ServerCluster, node: NodeAccess) {
    this.host = host;
    this.shared = shared;
    this.node = node;
  }

  async awaitListener(port: number): Promise<void> {
    const { shared } = this;
    const { process } = this.node;
    if (await this.retry(() => process.ports.includes(port), GRACE)) return;
    // On a shared disk, a standby may wait for a lock before it listens.
    const mayStandBy = (): boolean => shared.settings.mount === "shared" && shared.hasTakenChange;
    await this.completeStage(
      () => process.ports.includes(port) || mayStandBy(),
      () => {
        const waits = describeWaits(process.listWaits?.() ?? []);
        const others = process.ports.length === 0 ? `or on any other${waits}` : `but on ${process.ports.join(" and ")}`;
        return new ProgramStopped(`does not listen on port ${port}, ${others}; check the adapter's 'port' and 'args'`);
      },
    );
  }

  /** For a node that no client asks, and that need not listen at all. */
  awaitAnyListener(): Promise<boolean> {
    return this.retry(() => this.node.process.ports.length > 0, GRACE);
  }

  async awaitReader(streams: StandardStreams): Promise<void> {
    const { process } = this.node;
    await this.completeStage(
      () => process.readsInput,
      () => {
        const waits = describeWaits(process.listWaits?.() ?? []);
        return new ProgramStopped(`does not read its standard input${waits}; check the adapter's 'port' and 'args'`);
      },
    );
    streams.open();
  }

  async setUp(node: StartingNode): Promise<void> {
    const { adapter } = this.shared;
    if (adapter.setup === undefined) return;
    let call: AdapterCall;
    await this.completeStage(
      async () => {
        call = this.node.createCall(REQUEST_TIMEOUT);
        const watch = this.watchReply("setup", call);
        const isDone = (await call.run("setup", (client) => adapter.setup?.(node, client))) === true;
        watch?.cancel();
        return isDone;
      },
      () => blameAdapter("setup", `did not return true within ${STAGE_TIMEOUT / SECOND} s (${call.describe()})`),
    );
  }

  async passAdapterCheck(): Promise<void> {
    const { shared } = this;
    const { adapterCheck } = shared;
    // After a fault, a wrong result may be the store's. Then it is enough that the cluster has formed.
    const isCutShort = (): boolean => shared.hasShownBug || (!this.node.isUntested() && shared.hasTakenChange);
    for (let current = adapterCheck.step; current !== undefined && !isCutShort(); current = adapterCheck.step) {
      const step = current;
      await this.completeStage(
        async () => {
          // The nodes take turns, because each further call at the same time would start a process.
          while (adapterCheck.step === step && shared.clients?.isInCheckCall === true)
            await this.host.clock.sleep(TURN_POLL);
          if (adapterCheck.step !== step) return true;
          let sqlError: string | undefined;
          this.node.watchReplies((bytes) => void (sqlError ??= findStatementError(bytes)));
          const { reply, call } = await this.executeForCheck(step.operation);
          this.node.watchReplies(undefined);
          adapterCheck.judge(step, this.host.name, reply, call);
          if (adapterCheck.step === step && sqlError !== undefined)
            this.warnOfSqlError(step.operation.op, call, sqlError);
          return adapterCheck.step !== step || isCutShort();
        },
        () => adapterCheck.problem as Error,
      );
    }
  }

  async tryChanges(): Promise<void> {
    const { shared } = this;
    const { adapterCheck, methods } = shared;
    if (adapterCheck.changes !== "not-begun") return;
    const isDisturbed = (): boolean => shared.hasShownBug || shared.wasFaultInjected() || this.host.incarnation > 1;
    adapterCheck.changes = "begun";
    await new CheckOfChanges({
      operations: [...methods.keys()],
      isDisturbed,
      execute: (operation) => this.executeForCheck(operation),
      retry: (attempt) => this.retry(attempt, GRACE),
      learnError: (call) => adapterCheck.learnError(call),
      warn: (kind, key, exchange) => warnings.add({ kind, where: this.node.programName, key, known: [exchange] }),
    }).run();
    if (!isDisturbed()) adapterCheck.changes = "done";
  }

  /** Many servers listen before they join. A node that returns what the first node has stored has joined. */
  async awaitJoin(): Promise<void> {
    const step = this.shared.adapterCheck.stepOfJoin;
    await this.retry(async () => isExpected(step, (await this.executeForCheck(step.operation, GRACE)).reply), GRACE);
  }

  /** Returns whether an attempt has succeeded in time. */
  async retry(attempt: () => boolean | Promise<boolean>, timeout: Duration = Infinity): Promise<boolean> {
    const { clock } = this.host;
    const deadline = clock.monotonic() + timeout;
    for (let pause = FIRST_RETRY; !(await attempt()); pause = Math.min(2 * pause, LONGEST_RETRY)) {
      if (clock.monotonic() >= deadline) return false;
      await clock.sleep(pause);
    }
    return true;
  }

  /** A call on the standard streams has no timeout, so this ends a first start in which one is never answered. */
  private watchReply(method: string, call: CallRecord): { cancel(): void } | undefined {
    if (!this.node.takesInput) return undefined;
    const { host, shared } = this;
    return host.clock.timer(STAGE_TIMEOUT, () => {
      if (!this.node.isUndisturbed() || shared.hasShownBug) return;
      const remedy = "let it print a reply to each request, end the reply with a newline, and flush standard output";
      shared.stop(
        host.name,
        `did not answer a '${method}' within ${STAGE_TIMEOUT / SECOND} s (${call.describe()}); ${remedy}`,
      );
    });
  }

  /** A request may fail while the database starts, but an error of a statement will come again. */
  private warnOfSqlError(method: string, call: CallRecord, error: string): void {
    if (!this.node.isUntested()) return;
    const known = [call.describe(), excerpt(error)];
    warnings.add({ kind: "adapter-check-sql-error", where: this.node.programName, key: method, known });
  }

  /** Repeats an attempt until it succeeds. There is no timeout after a fault, which may delay a start indefinitely. */
  private async completeStage(attempt: () => boolean | Promise<boolean>, createError: () => Error): Promise<void> {
    if (await this.retry(attempt, STAGE_TIMEOUT)) return;
    if (this.node.isUntested()) {
      const error = createError();
      if (!(error instanceof ProgramStopped)) throw error;
      throw new ProgramStopped(error.message + this.node.describeStart());
    }
    await this.retry(attempt);
  }

  private async executeForCheck(operation: ClientOperation, timeout = REQUEST_TIMEOUT): Promise<Exchange> {
    const { clients } = this.shared;
    if (clients !== undefined) return clients.executeForCheck(this.host, operation);
    const call = this.node.createOperationCall(timeout);
    const watch = this.watchReply(operation.op, call);
    const reply = await this.node.execute(operation, call);
    watch?.cancel();
    return { reply, call };
  }
}
