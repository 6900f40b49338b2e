import type { Host } from "../../host/host.ts";
import { warnings } from "../../host/warnings.ts";
import type { ProgramRun, TopologyNode } from "../../topologies/topology.ts";
import { LeaderGuess } from "./leader-guess.ts";
import { MaelstromNode } from "./maelstrom-node.ts";
import { LinKv } from "./maelstrom.ts";
import type { ProgramThread } from "./program-thread.ts";
import type { Command } from "./turns.ts";

interface RunSettings {
  readonly name: string;
  readonly command: Command;
  readonly nodes: readonly string[];
  /** The fixed primary, with `clients: "first"` or a single node. The program need not report this role. */
  readonly primary: string | undefined;
  readonly mount: "local" | "shared";
  readonly strings: boolean;
  /** Called if a node was restarted although the program has kept its data only in memory. */
  readonly onMemoryLost: () => void;
}

/** What the nodes of one run share, and what outlives their restarts. No program can see it. */
export class WasiRun implements ProgramRun {
  readonly settings: RunSettings;
  readonly workload: LinKv;
  readonly nodeOfClient = new Map<string, string>();
  stopped: ProgramRun["stopped"];
  /** The kinds of operations that have succeeded. */
  readonly answered = new Set<string>();
  /** Undefined if the roles are known. */
  guess: LeaderGuess | undefined;
  unknownNode: string | undefined;
  /** The first error reply that neither an election nor the disk explains. */
  firstError: string | undefined;
  hasWrittenFile = false;
  private hasRestarted = false;
  private readonly threads: readonly ProgramThread[];
  private lastId = 0;

  /** @param threads one for each node */
  constructor(settings: RunSettings, threads: readonly ProgramThread[]) {
    this.settings = settings;
    this.threads = threads;
    this.workload = new LinKv(settings.strings);
    this.guess = settings.primary === undefined ? new LeaderGuess() : undefined;
  }

  get likelyLeader(): string | undefined {
    return this.guess?.leader;
  }

  startNode(host: Host): TopologyNode {
    this.hasRestarted ||= host.incarnation > 1;
    return new MaelstromNode(host, this);
  }

  threadOf(node: string): ProgramThread {
    return this.threads[this.settings.nodes.indexOf(node)] as ProgramThread;
  }

  /** Ids are unique in a run, so that a reply to a request from before a restart matches no later one. */
  nextId(): number {
    return ++this.lastId;
  }

  addClient(node: string): string {
    const client = `c${this.nodeOfClient.size + 1}`;
    this.nodeOfClient.set(client, node);
    return client;
  }

  stop(host: string, words: string): void {
    this.stopped ??= { host, reason: `${this.settings.name} ${words}` };
  }

  async close(): Promise<void> {
    const { name, nodes: known, strings } = this.settings;
    if (this.unknownNode !== undefined)
      warnings.add({ kind: "unknown-host", where: `${name}: dest`, key: this.unknownNode, known });
    if (this.firstError !== undefined && this.answered.size === 0 && !this.hasRestarted && !strings)
      warnings.add({ kind: "integers-refused", where: name, key: this.firstError });
    if (this.hasRestarted && this.answered.has("write") && !this.hasWrittenFile) this.settings.onMemoryLost();
    await Promise.all(this.threads.map((thread) => thread.release()));
  }
}
