import { fieldsOf } from "../../../host/message-name.ts";
import { MILLISECOND, MINUTE, SECOND, type Duration, type MonotonicTime } from "../../../host/time.ts";
import { warnings } from "../../../host/warnings.ts";
import { REQUEST_TIMEOUT } from "../../../topologies/cluster-client.ts";
import type { ProgramControl } from "../../../topologies/compiled-program.ts";
import { trace, type CommonEvent } from "../../../topologies/events.ts";
import { isReadOnly, type ClientOperation } from "../../../topologies/operation.ts";
import { previewValue } from "../../../topologies/preview-value.ts";
import { CLIENT_PORT, type ClientReply } from "../../../topologies/protocol.ts";
import { failed } from "../../../topologies/refusal.ts";
import { ProgramStopped, type ProgramArguments } from "../../program.ts";
import type { GracefulStop } from "../graceful-stop.ts";
import { excerpt } from "../maelstrom/protocol.ts";
import type { Stream } from "../program-log.ts";
import { ProgramNode } from "../program-node.ts";
import { describeWaits, keepRepeated, listFailureEvents, listWaitEvents } from "../program-waits.ts";
import type { BoundMethod } from "./adapter-methods.ts";
import { AdapterCall } from "./adapter-call.ts";
import { decodeResult } from "./adapter-result.ts";
import type { StartingNode } from "./adapter.ts";
import { blameAdapter, callOption } from "./blame-adapter.ts";
import type { CallRecord, Exchange } from "./call-record.ts";
import { ConnectionPool } from "./connection-pool.ts";
import { takesInput } from "./input/input-options.ts";
import { LineCall, OperationLines } from "./input/operation-lines.ts";
import { blameStrayOutput, StandardStreams } from "./input/standard-streams.ts";
import type { NodeConfiguration } from "./node-configuration.ts";
import { findStatementError } from "./postgres.ts";
import { prepareDisk } from "./prepare-disk.ts";
import type { ServerCluster } from "./server-cluster.ts";
import { evaluateOption, listStaleFiles } from "./start-options.ts";
import { CheckOfChanges } from "./check-of-changes.ts";
import { describeReply, isExpected } from "./adapter-check.ts";
import type { MethodDefinition } from "./adapted-operations.ts";

/** The time for each stage of a first start: to listen, to be set up, and to pass the adapter check. */
const STAGE_TIMEOUT = 30 * SECOND;
/** A slow server may need minutes of real time for that, so a step is named once it has failed for this long. */
const WARN_AFTER = 5 * SECOND;
/** How long the cluster waits for a node that may rightly never answer, such as a follower or a standby. */
const GRACE = 2 * SECOND;
/** Clients give up much earlier. This timeout only frees the connections of a server that never answers. */
const OPERATION_TIMEOUT = MINUTE;
/** A program that has made its node wait for less time at the end of a run may only be slow. */
const HANG = 5 * SECOND;
const FIRST_RETRY = MILLISECOND;
const LONGEST_RETRY = 200 * MILLISECOND;
const TURN_POLL = 10 * MILLISECOND;

/** One incarnation of a node that runs an ordinary server, and the adapter that passes it the operations of clients. */
export class ServerNode extends ProgramNode<ServerCluster> {
  private readonly configuration = this.shared.configurations.get(this.host.name) as NodeConfiguration;
  private readonly pool = new ConnectionPool(this.host.clock, (port) => this.process.connect(port));
  /** Defined if clients ask this node, and its program takes their operations on standard input. */
  private readonly streams =
    takesInput(this.shared.adapter) && this.shared.settings.clientNodes.includes(this.host.name)
      ? new StandardStreams(this.process)
      : undefined;
  /** Defined if the adapter has no methods for that program. */
  private readonly lines =
    this.streams && this.shared.readsLines ? new OperationLines(this.host, this.streams) : undefined;
  /** Defined until the program listens on its port, or reads its input. */
  private notListening: { readonly port: number | undefined; readonly since: MonotonicTime } | undefined;
  /** The beginning of the first call that the program has got since its last answer. */
  private silentSince: MonotonicTime | undefined;

  /** A script that starts a killed program again passes on the same streams, on which the open call would wait forever. */
  override get programControl(): ProgramControl | undefined {
    return this.streams === undefined ? super.programControl : undefined;
  }

  async run(): Promise<void> {
    // PostgreSQL starts a process for each connection, which costs as much as dozens of queries.
    if (this.shared.adapter.keepsConnections !== false) this.pool.manage("postgres");
    await this.stopOnMisuse(this.start());
    this.shared.started.add(this.host.name);
    if (this.shared.keepsConnections) this.pool.manage("http", "redis", "raw");
    await this.serve((operation, client) =>
      this.shared.answer(operation, (given, pauses) =>
        this.execute(given, this.createOperationCall(OPERATION_TIMEOUT, pauses), client),
      ),
    );
  }

  override shutDown(): Promise<void> {
    // Some servers wait for their idle connections too, and would never reach the end of their shutdown.
    this.pool.stop();
    return super.shutDown();
  }

  /** Traces where the program waits, if it has long failed to listen or to answer. */
  traceHang(): void {
    const { recorder } = this.host;
    const hang = this.findHang();
    if (recorder === undefined || hang === undefined) return;
    const failures = listFailureEvents(keepRepeated(this.process.listFailedCalls?.() ?? []));
    for (const event of [hang, ...failures, ...listWaitEvents(this.process.listWaits?.() ?? [])]) recorder.trace(event);
  }

  protected takeOutput(line: string): void {
    if (this.streams?.isOpen !== true) return this.takeLog(line, "stdout");
    if (this.lines === undefined) throw blameStrayOutput(line);
    const note = this.lines.takeLine(line);
    if (note !== undefined) this.takeLog(note, "stdout");
  }

  protected override takeText(text: string): boolean {
    return this.streams?.takeText(text) === true;
  }

  protected override askToStop(stop: GracefulStop): string | undefined {
    if (this.streams === undefined || !stop.endsInput) return super.askToStop(stop);
    trace(this.host, { kind: "input-closing" });
    this.streams.close();
    return undefined;
  }

  protected override takeLog(line: string, stream?: Stream): void {
    super.takeLog(line, stream);
    const { adapter, settings } = this.shared;
    if (settings.primary !== undefined) return;
    const leads = callOption("leads", () => adapter.leads?.(line));
    const { epoch } = fieldsOf(leads);
    if (epoch !== undefined) {
      if (typeof epoch !== "number" || !Number.isSafeInteger(epoch))
        throw blameAdapter("leads", `returned ${previewValue(leads)}; its epoch must be a whole number`);
      this.configuration.epoch = epoch;
    }
    if (leads === false) this.takeRole("replica");
    else if (leads === true || epoch !== undefined) this.takeRole("leader", this.configuration.epoch);
    if (typeof epoch === "number") this.shared.epochLeaders.add(this.host, epoch);
  }

  protected suggestOption({ args }: ProgramArguments): string {
    if (this.isFailureFinding() || !this.log.blamesArguments(args)) return "";
    return ` (check the adapter's 'args'; the disk is at ${this.shared.settings.mountPoint})`;
  }

  /**
   * A fault on any node may keep this one from starting, because servers wait for each other. Once the adapter check makes its
   * further changes, the arguments have proved right, and a crash is the server's bug. So is a crash on prepared disks.
   */
  protected override isUntested(): boolean {
    const { beganPrepared, hasFaultStruck, adapterCheck } = this.shared;
    return super.isUntested() && !beganPrepared && !hasFaultStruck() && adapterCheck.changes !== "begun";
  }

  private async start(): Promise<void> {
    const { adapter, settings, started, beganPrepared } = this.shared;
    const { configuration } = this;
    const id = this.host.name;
    const isFirst = !started.has(id);
    const node: StartingNode = {
      id,
      index: settings.nodes.indexOf(id),
      ids: [...settings.nodes],
      restarted: !isFirst || beganPrepared,
      build: this.program.build ?? "new",
      settings: { ...this.shared.settingValues },
    };
    const isAsked = settings.clientNodes.includes(id);
    const port = adapter.port === "stdin" ? undefined : evaluateOption("port", adapter.port, node, isAsked);
    configuration.port = port;
    const previous = adapter.joins === true && !beganPrepared ? node.ids[node.index - 1] : undefined;
    if (previous !== undefined) await this.retry(() => started.has(previous));
    const mayStart = (): boolean => this.shared.operator?.hasStopped(id) !== true;
    if (!mayStart()) {
      trace(this.host, { kind: "start-withheld" });
      await this.retry(mayStart);
    }
    const stale = listStaleFiles(adapter, node, settings.mountPoint);
    if (stale.length > 0 || configuration.unwritten.size > 0)
      await this.retry(() => prepareDisk(this.host.fs(settings.mount), stale, configuration.unwritten));
    const stopFollowing = isAsked && this.host.recorder !== undefined ? this.process.followWaits?.() : undefined;
    this.startProgram({ ...configuration.createArguments(node), serverPort: port });
    if (isAsked) this.notListening = { port, since: this.host.clock.monotonic() };
    if (this.streams !== undefined) await this.awaitReader(this.streams);
    else await (isAsked ? this.awaitListener(port as number) : this.retry(() => this.process.ports.length > 0, GRACE));
    this.notListening = undefined;
    stopFollowing?.();
    // Prepared disks lack what `setup` has changed only in the memory of a server.
    if (isFirst) await this.setUp(node);
    if (isFirst && isAsked) {
      await this.passAdapterCheck();
      if (this.shared.adapterCheck.writer === id) await this.tryChanges();
      if (previous !== undefined) await this.awaitJoin();
    }
    if (this.process.ports.includes(CLIENT_PORT))
      throw new ProgramStopped(`listens on port ${CLIENT_PORT}, which Faultline's clients use; give it another port`);
  }

  private findHang(): CommonEvent | undefined {
    const { notListening, silentSince } = this;
    // In a cluster, a healthy node may leave requests unanswered because it waits for the others.
    const since = notListening?.since ?? (this.shared.settings.nodes.length === 1 ? silentSince : undefined);
    const waitedNs = since === undefined ? 0 : this.host.clock.monotonic() - since;
    if (waitedNs < HANG) return undefined;
    return { kind: "program-hangs", waitedNs, ...(notListening?.port !== undefined && { port: notListening.port }) };
  }

  private async awaitListener(port: number): Promise<void> {
    const { process, shared } = this;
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

  private async awaitReader(streams: StandardStreams): Promise<void> {
    const { process } = this;
    await this.completeStage(
      () => process.readsInput,
      () => {
        const waits = describeWaits(process.listWaits?.() ?? []);
        return new ProgramStopped(`does not read its standard input${waits}; check the adapter's 'port' and 'args'`);
      },
    );
    streams.open();
  }

  /** A call on the standard streams has no timeout, so this ends a first start in which one is never answered. */
  private watchReply(method: string, call: CallRecord): { cancel(): void } | undefined {
    if (this.streams === undefined) return undefined;
    const { host, shared } = this;
    return host.clock.timer(STAGE_TIMEOUT, () => {
      if (!super.isUntested() || shared.beganPrepared || shared.hasFaultStruck() || shared.hasShownBug) return;
      const remedy = "let it print a reply to each request, end the reply with a newline, and flush standard output";
      shared.stop(
        host.name,
        `did not answer a '${method}' within ${STAGE_TIMEOUT / SECOND} s (${call.describe()}); ${remedy}`,
      );
    });
  }

  private async setUp(node: StartingNode): Promise<void> {
    const { adapter } = this.shared;
    if (adapter.setup === undefined) return;
    let call: AdapterCall;
    const noteFailure = this.watchStep("setup");
    await this.completeStage(
      async () => {
        call = this.createCall(REQUEST_TIMEOUT);
        const watch = this.watchReply("setup", call);
        const isDone = (await call.run("setup", (client) => adapter.setup?.(node, client))) === true;
        watch?.cancel();
        if (!isDone) noteFailure(call);
        return isDone;
      },
      () => blameAdapter("setup", `did not return true within ${STAGE_TIMEOUT / SECOND} s (${call.describe()})`),
    );
  }

  private async passAdapterCheck(): Promise<void> {
    const { shared } = this;
    const { adapterCheck } = shared;
    // After a fault, a wrong result may be the store's. Then it is enough that the cluster has formed.
    const isCutShort = (): boolean => shared.hasShownBug || (!this.isUntested() && shared.hasTakenChange);
    for (let current = adapterCheck.step; current !== undefined && !isCutShort(); current = adapterCheck.step) {
      const step = current;
      const noteFailure = this.watchStep(step.operation.op);
      await this.completeStage(
        async () => {
          // The nodes take turns, because each further call at the same time would start a process.
          while (adapterCheck.step === step && shared.clients?.isInCheckCall === true)
            await this.host.clock.sleep(TURN_POLL);
          if (adapterCheck.step !== step) return true;
          let sqlError: string | undefined;
          this.onReply = (bytes) => void (sqlError ??= findStatementError(bytes));
          const { reply, call } = await this.executeForCheck(step.operation);
          this.onReply = undefined;
          adapterCheck.judge(step, this.host.name, reply, call);
          if (adapterCheck.step === step) noteFailure(call, sqlError);
          return adapterCheck.step !== step || isCutShort();
        },
        () => adapterCheck.problem as Error,
      );
    }
  }

  /** Returns the function to call after each failed attempt at a step of the first start. */
  private watchStep(method: string): (call: CallRecord, sqlError?: string) => void {
    const { clock } = this.host;
    const deadline = clock.monotonic() + WARN_AFTER;
    return (call, sqlError) => {
      if (!this.isUntested()) return;
      const about = { where: this.program.name, key: method };
      // A request may fail while the database starts, but an error of a statement will come again.
      if (sqlError !== undefined)
        warnings.add({ ...about, kind: "adapter-check-sql-error", known: [call.describe(), excerpt(sqlError)] });
      else if (clock.monotonic() >= deadline)
        warnings.add({ ...about, kind: "adapter-check-repeats", known: [call.describe()] });
    };
  }

  private async tryChanges(): Promise<void> {
    const { shared } = this;
    const { adapterCheck, methods } = shared;
    if (adapterCheck.changes !== "not-begun") return;
    const isDisturbed = (): boolean => shared.hasShownBug || shared.hasFaultStruck() || this.host.incarnation > 1;
    adapterCheck.changes = "begun";
    await new CheckOfChanges({
      operations: [...methods.keys()],
      isDisturbed,
      execute: (operation) => this.executeForCheck(operation),
      retry: (attempt) => this.retry(attempt, GRACE),
      learnError: (call) => adapterCheck.learnError(call),
      warn: (kind, key, exchange) => warnings.add({ kind, where: this.program.name, key, known: [exchange] }),
    }).run();
    if (!isDisturbed()) adapterCheck.changes = "done";
  }

  /** Many servers listen before they join. A node that returns what the first node has stored has joined. */
  private async awaitJoin(): Promise<void> {
    const step = this.shared.adapterCheck.stepOfJoin;
    await this.retry(async () => isExpected(step, (await this.executeForCheck(step.operation, GRACE)).reply), GRACE);
  }

  /** Repeats an attempt until it succeeds. There is no timeout after a fault, which may delay a start indefinitely. */
  private async completeStage(attempt: () => boolean | Promise<boolean>, createError: () => Error): Promise<void> {
    if (await this.retry(attempt, STAGE_TIMEOUT)) return;
    if (this.isUntested()) {
      const error = createError();
      if (!(error instanceof ProgramStopped)) throw error;
      throw new ProgramStopped(error.message + this.log.describeStart(this.process.listAddresses?.()));
    }
    await this.retry(attempt);
  }

  /** Returns whether an attempt has succeeded in time. */
  private async retry(attempt: () => boolean | Promise<boolean>, timeout: Duration = Infinity): Promise<boolean> {
    const { clock } = this.host;
    const deadline = clock.monotonic() + timeout;
    for (let pause = FIRST_RETRY; !(await attempt()); pause = Math.min(2 * pause, LONGEST_RETRY)) {
      if (clock.monotonic() >= deadline) return false;
      await clock.sleep(pause);
    }
    return true;
  }

  private async executeForCheck(operation: ClientOperation, timeout = REQUEST_TIMEOUT): Promise<Exchange> {
    const { clients } = this.shared;
    if (clients !== undefined) return clients.executeForCheck(this.host, operation);
    const call = this.createOperationCall(timeout);
    const watch = this.watchReply(operation.op, call);
    const reply = await this.execute(operation, call);
    watch?.cancel();
    return { reply, call };
  }

  /** @param askedBy the machine of the client; undefined for an operation of the adapter check */
  private async execute(
    operation: ClientOperation,
    call: AdapterCall | LineCall,
    askedBy?: string,
  ): Promise<ClientReply> {
    if (this.streams?.isClosing === true) return failed("unavailable", "the program is stopping");
    const { methods, shortValues } = this.shared;
    const { op } = operation;
    const method = methods.get(op) as BoundMethod;
    const noteReply = this.shared.watchOperation(this.host.name, operation, this.host.recorder);
    const isCheckChange = askedBy === undefined && !isReadOnly(operation);
    const noteChange = isCheckChange ? this.shared.roles.watchChange(this.host.name) : undefined;
    const given = { ...(shortValues?.shorten(operation) ?? operation) };
    this.silentSince ??= this.host.clock.monotonic();
    const result = await (call instanceof LineCall
      ? this.lines?.perform(call, given)
      : call.run(op, (client) => method.call(given, client)));
    if (call.lastReply !== "missing") this.silentSince = undefined;
    if (call instanceof AdapterCall && call.hasReuseFailed) {
      // A server may close each connection without saying so. A change may have happened, so only a read is repeated.
      this.pool.stop();
      if (isReadOnly(operation)) return this.execute(operation, this.createCall(OPERATION_TIMEOUT), askedBy);
    }
    const reply = decodeResult(op, method, result, call);
    noteReply(reply);
    if (reply.ok) noteChange?.();
    if (askedBy !== undefined) {
      if (call instanceof AdapterCall) call.traceResult(result, askedBy);
      this.checkReply(op, method, reply, call);
    }
    return reply.ok && shortValues ? { ...reply, value: shortValues.restore(reply.value) } : reply;
  }

  private checkReply(op: string, method: MethodDefinition, reply: ClientReply, call: CallRecord): void {
    const { adapterCheck, unknownOutcomes, hasFaultStruck } = this.shared;
    if (adapterCheck.isErrorTakenForAnswer(method, reply, call))
      throw blameAdapter(
        op,
        `took an error for an answer: it gave ${describeReply(reply)} (${call.describe()}); return nothing for such a reply, or { unavailable: text }`,
      );
    if (!hasFaultStruck()) unknownOutcomes.add(op, reply, call);
  }

  private createOperationCall(timeout: Duration, pauses?: readonly Duration[]): AdapterCall | LineCall {
    if (this.lines !== undefined) return new LineCall(this.shared.takeCallId());
    // The pauses let other transactions run between the requests of one, which is impossible while they take turns.
    return this.createCall(timeout, this.streams === undefined ? pauses : []);
  }

  private createCall(timeout: Duration, pauses?: readonly Duration[]): AdapterCall {
    const { host, configuration, pool, streams } = this;
    return new AdapterCall(
      this.shared.createAccess({ host, node: host.name, port: configuration.port, pool, streams }),
      timeout,
      pauses,
    );
  }
}
