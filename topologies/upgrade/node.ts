import { Codec } from "../../host/codec.ts";
import { Mutex } from "../../engine/index.ts";
import { removeDirectory } from "../../engine/base/file-io.ts";
import type { Host } from "../../host/host.ts";
import type { Service } from "../../host/network.ts";
import { MILLISECOND, SECOND, type Duration } from "../../host/time.ts";
import type { Reasons } from "../../host/trace.ts";
import { raftSettingsOf, type ModeSettings as RaftModeSettings } from "../raft/group/settings.ts";
import type { RaftNode } from "../raft/node.ts";
import { isFullDisk, isStorageError } from "../replication/disk-error.ts";
import { nodeNames } from "../replication/local-disks.ts";
import { samePosition } from "../replication/position.ts";
import type { ClusterConfig, NodeState, TopologyNode } from "../definition/topology.ts";
import { isDiskError } from "../wal-stream/disk-error.ts";
import { nextRound } from "../wal-stream/epoch-history.ts";
import { DATA as STREAM } from "../wal-stream/local-copy.ts";
import type { ModeSettings as StreamModeSettings } from "../wal-stream/settings.ts";
import {
  type ControlAnswer,
  UpgradeCaller,
  CONTROL_PORT,
  requestSchema,
  type ControlRequest,
  type UpgradeStatus,
} from "./control-protocol.ts";
import { ConversionError, type Conversion } from "./conversion.ts";
import { type BootstrapState, historyBehind, sameBootstrapState } from "./bootstrap-state.ts";
import { trace, type UpgradeFields } from "./events.ts";
import { defaultUpgradeParts, type UpgradeParts } from "./parts.ts";
import { ProgramHost } from "./program-host.ts";
import { UPGRADE_DIRECTORY, type NodeProtocol, type ProtocolFile } from "./protocol-file.ts";
import { type UpgradeFence, FencedNode } from "./upgrade-fence.ts";
import { decided, DescribedBootstrapState, streamStatus } from "./upgrade-statuses.ts";
import { decodeMessage } from "../replication/control-messages.ts";

/** The time between two questions to other nodes, or two checks of a full disk. */
const RETRY: Duration = 100 * MILLISECOND;
/** How often a frozen node asks whether other nodes already run Raft. */
const WATCH: Duration = 500 * MILLISECOND;
/** How long WAL streaming may take to stop its current role. */
const TIMEOUT: Duration = 2 * SECOND;
/** The operator name that a node uses when it seals itself, by promising to follow no existing primary. */
const SEALER = "upgrade";

/** The modes of both protocols. */
export interface UpgradeModes {
  readonly stream: StreamModeSettings;
  readonly raft: RaftModeSettings;
}

/** The program that runs WAL streaming, and its host. */
interface Streaming {
  readonly host: ProgramHost;
  readonly node: FencedNode;
}

type Outcome = Pick<ControlAnswer, "done" | "code">;

/**
 * A node that runs WAL streaming until an operator switches it to Raft. A small file names the current protocol, so
 * after a crash the node has the complete data of either one or the other.
 *
 * The steps go in one direction: frozen, sealed, converted. Each is durable before it is reported.
 */
export class UpgradableNode implements TopologyNode {
  private readonly host: Host;
  private readonly config: ClusterConfig;
  private readonly modes: UpgradeModes;
  private readonly parts: UpgradeParts;
  private readonly file: ProtocolFile;
  private readonly conversion: Conversion;
  private readonly nodes: readonly string[];
  private readonly caller: UpgradeCaller;
  private readonly fence: UpgradeFence = { frozen: false, sealedBy: undefined };
  private readonly steps = new Mutex();
  private streaming: Streaming | undefined;
  private raft: RaftNode | undefined;
  /** The bootstrap state from which this incarnation has completely created Raft's data. */
  private preparedFor: BootstrapState | undefined;
  private failed = false;
  private readonly described = new DescribedBootstrapState();

  constructor(host: Host, config: ClusterConfig, modes: UpgradeModes, parts: UpgradeParts = defaultUpgradeParts) {
    this.host = host;
    this.config = config;
    this.modes = modes;
    this.parts = parts;
    this.file = new parts.ProtocolFile(host.fs("local"), UPGRADE_DIRECTORY.path);
    const settings = raftSettingsOf(config, modes.raft);
    this.conversion = new parts.Conversion({ host, config, settings, parts: parts.raft });
    this.nodes = nodeNames(config);
    this.caller = new UpgradeCaller(host, config);
  }

  async run(): Promise<void> {
    const { host } = this;
    const control = this.serveControl();
    await this.begin();
    host.spawn("watch the others", () => this.watchOthers());
    while (!host.stop.requested && !this.failed) {
      const current = this.file.current as NodeProtocol;
      if (current.protocol === "raft") await this.runRaft(current.begunWith);
      else await this.runStreaming(current);
    }
    await host.stop.whenRequested;
    control.close();
  }

  inspect(): NodeState<UpgradeFields> {
    if (this.failed) return { ready: false, role: "none", fields: { failed: true } };
    const { raft, streaming } = this;
    const program = raft ?? streaming?.node;
    if (program === undefined) return { ready: false, role: "none", fields: {} };
    const state = program.inspect();
    const protocol = raft === undefined ? "wal-stream" : "raft";
    const { current } = this.file;
    const bootstrap = current?.protocol === "raft" ? current.begunWith : current?.sealed;
    return {
      ...state,
      fields: { ...state.fields, protocol, frozen: this.fence.frozen, ...this.described.of(bootstrap) },
    };
  }

  /** Determines the protocol that the node runs. */
  private async begin(): Promise<void> {
    const { host } = this;
    while (!host.stop.requested) {
      try {
        await UPGRADE_DIRECTORY.make(host.fs("local"));
        if ((await this.file.recover()) === undefined) {
          const found = await this.protocolOfOthers();
          if (found === undefined) return;
          await this.file.replace(found);
        }
        return;
      } catch (error) {
        if (!isStorageError(error)) throw error;
        if (!isFullDisk(error)) {
          this.failed = true;
          trace(host, { kind: "node-failed", reason: (error as Error).message });
          return;
        }
      }
      await host.clock.sleep(RETRY);
    }
  }

  /**
   * Determines the protocol of a node with an empty disk. The cluster is new only if every other node is empty too.
   * Otherwise the disk was lost, and the node adopts the state of the others. If they are frozen, it must be as well:
   * as a primary it could otherwise accept changes after the data that the others have agreed to convert.
   */
  private async protocolOfOthers(): Promise<NodeProtocol | undefined> {
    const { host, nodes, caller } = this;
    const peers = nodes.filter((name) => name !== host.name);
    while (!host.stop.requested) {
      const others = await caller.statuses(peers);
      const begunWith = decided(others);
      if (begunWith !== undefined) return { protocol: "raft", begunWith };
      const streaming = others.filter(({ protocol }) => protocol === "wal-stream");
      if (streaming.length > 0 || others.length === peers.length) {
        return { protocol: "wal-stream", frozen: streaming.some(({ frozen }) => frozen), sealed: undefined };
      }
      await host.clock.sleep(RETRY);
    }
    return undefined;
  }

  private async runStreaming({ frozen, sealed }: Extract<NodeProtocol, { protocol: "wal-stream" }>): Promise<void> {
    const { config, modes, parts, fence } = this;
    const host = new ProgramHost(this.host);
    fence.frozen = frozen;
    fence.sealedBy = sealed === undefined ? undefined : SEALER;
    const node = new FencedNode(host, config, modes.stream, parts.walStream, fence);
    this.streaming = { host, node };
    await node.run();
    this.streaming = undefined;
  }

  private async runRaft(begunWith: BootstrapState): Promise<void> {
    const { host, config, modes, parts, fence } = this;
    fence.frozen = false;
    const raft = new parts.RaftMember(host, config, modes.raft, parts.raft, historyBehind(begunWith));
    this.raft = raft;
    host.spawn("remove what was streamed", () => this.removeStreamed());
    await raft.run();
  }

  /** Removes the data of WAL streaming. This must not happen before the protocol file durably names Raft. */
  private async removeStreamed(): Promise<void> {
    const fs = this.host.fs("local");
    try {
      if (!(await fs.readdir("/")).includes(STREAM.path.slice(1))) return;
      await STREAM.removeUnused(fs, 0);
      await removeDirectory(fs, STREAM.path);
    } catch (error) {
      if (!isStorageError(error)) throw error;
      trace(this.host, { kind: "old-data-kept", reason: (error as Error).message });
    }
  }

  private serveControl(): Service {
    const codec = new Codec();
    return this.host.net.serve(CONTROL_PORT, async (bytes) => {
      const request = decodeMessage(codec, requestSchema, bytes);
      if (request?.ask === "status") return codec.encode(this.status());
      if (request === undefined)
        trace(this.host, { kind: "control-refused", reason: "not a request of this protocol" });
      const outcome = request === undefined ? refused("bad-request") : await this.carryOut(request);
      return codec.encode({ ...outcome, standing: this.status() });
    });
  }

  private status(): UpgradeStatus {
    const { host, file, raft, streaming } = this;
    const { current } = file;
    const node = host.name;
    if (current === undefined) {
      return { node, protocol: "undecided", frozen: false, foundation: undefined, leads: false, stream: undefined };
    }
    if (current.protocol === "raft") {
      const { role, ready } = raft?.inspect() ?? { role: "none", ready: false };
      const leads = role === "leader" && ready;
      return { node, protocol: "raft", frozen: false, foundation: current.begunWith, leads, stream: undefined };
    }
    const { frozen, sealed } = current;
    const status = streaming?.node.status();
    const leads = status?.role === "primary" && status.serving;
    const stream = streaming === undefined ? undefined : streamStatus(streaming.node);
    return { node, protocol: "wal-stream", frozen, foundation: sealed, leads, stream };
  }

  /** Runs one step at a time. Disk errors become refusals, after which the step can be requested again. */
  private carryOut(request: Exclude<ControlRequest, { readonly ask: "status" }>): Promise<Outcome> {
    return this.steps.run(async () => {
      try {
        const { recorder } = this.host;
        const reasons = recorder && this.reasonsFor(request);
        let outcome: Outcome;
        if (request.ask === "freeze") outcome = await this.freeze();
        else if (request.ask === "seal") outcome = await this.seal(request.foundation);
        else outcome = await this.convert(request.foundation, request.decided);
        recorder?.decided("upgrade-step", outcome.done ? "done" : "refused", {
          ...reasons,
          code: outcome.code || undefined,
        });
        return outcome;
      } catch (error) {
        if (!isDiskError(error) && !(error instanceof ConversionError)) throw error;
        trace(this.host, { kind: "step-failed", step: request.ask, reason: (error as Error).message });
        return refused("disk-failed");
      }
    });
  }

  private reasonsFor(request: Exclude<ControlRequest, { readonly ask: "status" }>): Reasons {
    const { current } = this.file;
    const own = this.streaming?.node.status();
    const last = request.ask === "freeze" ? undefined : request.foundation.last;
    return {
      step: request.ask,
      protocol: current?.protocol,
      ...(current === undefined || current.protocol === "raft"
        ? {}
        : { frozen: current.frozen, sealed: current.sealed !== undefined }),
      agreedLog: last && `${last.epoch}/${last.lsn}`,
      ownLog: own && `${own.lastEpoch}/${own.lastLsn}`,
    };
  }

  private async freeze(): Promise<Outcome> {
    const { file, fence } = this;
    const { current } = file;
    if (current === undefined) return refused("undecided");
    if (current.protocol === "raft" || current.frozen) return DONE;
    // Freeze before writing the file. A change accepted in between would come after the data that all nodes are found
    // to have.
    fence.frozen = true;
    try {
      // Make this durable before reporting it, for the same reason: after a crash the node would accept changes again.
      await file.replace({ ...current, frozen: true });
    } catch (error) {
      // The node reports failure, so nobody would complete the upgrade and unfreeze it.
      fence.frozen = false;
      throw error;
    }
    trace(this.host, { kind: "node-frozen" });
    return DONE;
  }

  private async seal(bootstrap: BootstrapState): Promise<Outcome> {
    const { file, fence, streaming, nodes, host } = this;
    const { current } = file;
    if (current === undefined) return refused("undecided");
    const bound = current.protocol === "raft" ? current.begunWith : current.sealed;
    if (bound !== undefined) return sameBootstrapState(bound, bootstrap) ? DONE : refused("sealed-otherwise");
    if (current.protocol === "raft" || !current.frozen) return refused("not-frozen");
    if (streaming === undefined || streaming.node.status().role === "none") return refused("not-ready");
    if (!this.isFounder(streaming, bootstrap)) return refused("not-level");
    fence.sealedBy = SEALER;
    const { promised, epoch } = streaming.node.status();
    const round = nextRound(Math.max(promised, epoch), nodes.length);
    // This ends the node's role. It answers no more reads as a primary, and nothing is appended to its log.
    const promise = await this.inTime(streaming.node.promise(round, SEALER));
    const isBound = promise?.done === true;
    if (!isBound || !this.isFounder(streaming, bootstrap)) {
      fence.sealedBy = undefined;
      return refused(isBound ? "not-level" : "not-ready");
    }
    try {
      // Make this durable before reporting it: the other nodes rely on this log not changing and on nobody leading this
      // node.
      await file.replace({ ...current, sealed: bootstrap });
    } catch (error) {
      fence.sealedBy = undefined;
      throw error;
    }
    trace(host, { kind: "node-sealed", epoch: bootstrap.last.epoch, lsn: bootstrap.last.lsn });
    return DONE;
  }

  private async convert(bootstrap: BootstrapState, isDecided: boolean): Promise<Outcome> {
    const { file, host } = this;
    const { current } = file;
    if (current === undefined) return refused("undecided");
    if (current.protocol === "raft") {
      return sameBootstrapState(current.begunWith, bootstrap) ? DONE : refused("begun-otherwise");
    }
    const sealed = await this.sealedFor(bootstrap, isDecided);
    if (!sealed.done && !(isDecided && sealed.code === "not-level")) return sealed;
    const { streaming } = this;
    if (streaming === undefined) return refused("not-ready");
    if (!sealed.done) await this.conversion.clear();
    else if (this.preparedFor === undefined || !sameBootstrapState(this.preparedFor, bootstrap)) {
      const { copy } = streaming.node;
      if (copy === undefined) return refused("not-ready");
      await this.conversion.run(copy, bootstrap, streaming.node.status().promised);
      // Remember the conversion, so that a retry does not delete and recreate Raft's data. The write below may reach
      // the disk although it reports an error, and a restart would then use that data.
      this.preparedFor = bootstrap;
    }
    // From this write on, Raft's data counts. It must be durable before Raft runs: a voter that forgets its role could
    // vote twice.
    await file.replace({ protocol: "raft", begunWith: bootstrap });
    const { epoch, lsn } = bootstrap.last;
    trace(host, { kind: "protocol-changed", epoch, lsn, joins: !sealed.done });
    if (sealed.done) {
      const { last, beforeLast } = historyBehind(bootstrap);
      trace(host, { kind: "epoch-began", epoch: last, after: lsn, follows: beforeLast });
    }
    streaming.host.end();
    return DONE;
  }

  /**
   * Checks that the node is committed to a bootstrap state, or commits it now. "not-level" means that its data does not
   * match and never will.
   */
  private async sealedFor(bootstrap: BootstrapState, isDecided: boolean): Promise<Outcome> {
    const { current } = this.file;
    if (current?.protocol !== "wal-stream") return refused("undecided");
    if (current.sealed !== undefined) {
      if (sameBootstrapState(current.sealed, bootstrap)) return DONE;
      return refused(isDecided ? "not-level" : "sealed-otherwise");
    }
    if (!isDecided) return refused("not-sealed");
    await this.freeze();
    return this.seal(bootstrap);
  }

  /** Reports whether the node still has the copy named in the bootstrap state, and its log ends there. */
  private isFounder({ node }: Streaming, { last, copies }: BootstrapState): boolean {
    const { copy, context } = node;
    const own = context.metadata.current?.copy;
    return (
      copy !== undefined && own === copies[this.nodes.indexOf(this.host.name)] && samePosition(copy.log.last, last)
    );
  }

  /** Switches this node to Raft if it missed the upgrade while it was down or partitioned. */
  private async watchOthers(): Promise<void> {
    const { host, file, nodes, caller } = this;
    const peers = nodes.filter((name) => name !== host.name);
    while (!host.stop.requested) {
      await host.clock.sleep(WATCH);
      const { current } = file;
      if (current?.protocol === "raft") return;
      const isEmpty = this.streaming?.node.status().cluster === 0;
      if (current === undefined || (!current.frozen && !isEmpty)) continue;
      const bootstrap = decided(await caller.statuses(peers));
      if (bootstrap !== undefined) await this.carryOut({ ask: "convert", foundation: bootstrap, decided: true });
    }
  }

  /** Waits with a time limit, because a node whose disk has failed never answers. @returns undefined after the limit */
  private inTime<T>(promise: Promise<T>): Promise<T | undefined> {
    return new Promise((resolve, reject) => {
      const timer = this.host.clock.timer(TIMEOUT, () => resolve(undefined));
      promise.then((value) => {
        timer.cancel();
        resolve(value);
      }, reject);
    });
  }
}

const DONE: Outcome = { done: true, code: "" };

function refused(code: string): Outcome {
  return { done: false, code };
}
