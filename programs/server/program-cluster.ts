import type { Host, Recorder } from "../../host/host.ts";
import type { Secrets } from "../../host/text/secrets.ts";
import type { AssertionsOfRun } from "../../topologies/definition/assertion.ts";
import type { ProgramRun } from "../../topologies/definition/compiled-program.ts";
import type { CommonEvent } from "../../topologies/definition/events.ts";
import { isReadOnly, keysText, type ClientOperation } from "../../topologies/operations/operation.ts";
import type { ClientReply } from "../../topologies/serving/protocol.ts";
import type { TopologyNode } from "../../topologies/definition/topology.ts";
import type { Placement } from "../program.ts";
import { ApplicationRoles, type Tiers } from "./application-roles.ts";
import { RunAssertions } from "./assertions/run-assertions.ts";
import type { GracefulStop } from "./graceful-stop.ts";
import { LeaderGuess } from "./leader-guess.ts";
import { OutsideWatch } from "./outside-watch.ts";
import type { RunPrograms } from "./run-programs.ts";

export interface ClusterSettings extends Placement {
  /** The name of the main program. */
  readonly name: string;
  readonly programs: RunPrograms;
  readonly secrets: Secrets;
  /** The fixed primary, with `clients: "first"` or a single node. The program need not report this role. */
  readonly primary: string | undefined;
  /** The nodes that clients ask. */
  readonly clientNodes: readonly string[];
  /** What the options say about applications. Default: there are none. */
  readonly tiers?: Tiers | undefined;
  /** Called after a run with a change and a restart in which the program wrote no file. A longer run might show it saving. */
  readonly onMemoryLost: () => void;
  readonly gracefulStop?: GracefulStop | undefined;
}

/** What the nodes of one run share, and what outlives their restarts. No program can see it. */
export abstract class ProgramCluster implements ProgramRun {
  readonly settings: ClusterSettings;
  wasFaultInjected = (): boolean => false;
  stopped: ProgramRun["stopped"];
  /** The kinds of operations that have succeeded. */
  readonly answered = new Set<string>();
  /** Whether one of them was a change. */
  hasTakenChange = false;
  /** Undefined if the roles are known. */
  guess: LeaderGuess | undefined;
  readonly roles: ApplicationRoles;
  hasWrittenFile = false;
  /** Whether a node has been ready for clients. Until then, all operations are those of the adapter check. */
  hasServed = false;
  readonly outside = new OutsideWatch();
  /** Whether a handler of any node has panicked. */
  hasPanicked = false;
  /** The patterns of the errors that programs have logged, and of the calls that have failed, in starts that succeeded. */
  readonly survived = new Set<string>();
  readonly assertions = new RunAssertions();
  protected hasRestarted = false;

  constructor(settings: ClusterSettings) {
    this.settings = settings;
    this.guess = settings.primary === undefined ? new LeaderGuess() : undefined;
    this.roles = new ApplicationRoles(settings.nodes, settings.tiers);
  }

  get applications(): readonly string[] {
    return this.roles.applications;
  }

  get likelyLeader(): string | undefined {
    return this.guess?.leader;
  }

  get drain(): ProgramRun["drain"] {
    return this.settings.programs.drain;
  }

  get builds(): RunPrograms["builds"] {
    return this.settings.programs.builds;
  }

  /** Whether the program has shown a bug of its own. What goes wrong afterwards says nothing against its adapter. */
  get hasShownBug(): boolean {
    return this.hasPanicked || this.assertions.firstBroken !== undefined;
  }

  summarizeAssertions(): AssertionsOfRun {
    return this.assertions.summarize();
  }

  startNode(host: Host): TopologyNode {
    this.hasRestarted ||= host.incarnation > 1;
    return this.createNode(host);
  }

  watchFaults(wasInjected: () => boolean): void {
    this.wasFaultInjected = wasInjected;
  }

  /**
   * Call this before a node's program gets an operation. Call the returned function with the reply, and with
   * the node that has given it if that may be another one.
   */
  watchOperation(
    node: string,
    operation: ClientOperation,
    recorder?: Recorder,
  ): (reply: ClientReply, from?: string) => void {
    const guessLeader = this.guess?.watchOperation(node, this.applications);
    const noteEnd = this.hasServed ? this.outside.watchOperation(operation) : undefined;
    return (reply, from = node) => {
      noteEnd?.(reply.ok);
      // A follower may answer reads locally, so use reads to guess the leader only while there is no guess yet.
      if (reply.ok && (!isReadOnly(operation) || this.likelyLeader === undefined)) guessLeader?.(from);
      this.hasTakenChange ||= reply.ok && !isReadOnly(operation);
      if (reply.ok) this.answered.add(operation.op);
      else if (reply.code !== "mismatch" && reply.message !== "") {
        const { op } = operation;
        const event: CommonEvent = { kind: "program-erred", op, key: keysText(operation), text: reply.message };
        recorder?.trace(event);
      }
    };
  }

  stop(host: string, words: string): void {
    // The run has no verdict now, so nothing else would report the assertion.
    const broken = this.assertions.firstBroken;
    const before = broken === undefined ? "" : `; before that, the assertion “${broken.message}” broke`;
    this.stopped ??= { host, reason: `${this.settings.programs.choose(host).name} ${words}${before}` };
  }

  async close(): Promise<void> {
    const hasSaved = this.hasWrittenFile || this.outside.hasFoundData;
    if (this.hasRestarted && this.hasTakenChange && !hasSaved) this.settings.onMemoryLost();
    await this.settings.programs.close();
  }

  protected abstract createNode(host: Host): TopologyNode;
}
