import type { Host } from "../../../host/host.ts";
import { warnings } from "../../../host/warnings.ts";
import type { ProgramArguments } from "../../program.ts";
import { ProgramCluster, type ClusterSettings } from "../program-cluster.ts";
import { MaelstromNode } from "./maelstrom-node.ts";
import { LinKv } from "./protocol.ts";

/** What each start of a node passes on to the next. */
type KeptState = Pick<ProgramArguments, "keptRoot" | "processIds">;

/** A run of a program that speaks Maelstrom's protocol. */
export class MaelstromCluster extends ProgramCluster {
  readonly given: Omit<ProgramArguments, "files">;
  readonly strings: boolean;
  readonly workload: LinKv;
  readonly nodeOfClient = new Map<string, string>();
  unknownNode: string | undefined;
  /** The first error reply that neither an election nor the disk explains. */
  firstError: string | undefined;
  private readonly keptStates = new Map<string, KeptState>();
  private lastId = 0;

  constructor(settings: ClusterSettings, given: MaelstromCluster["given"], strings: boolean) {
    super(settings);
    this.given = given;
    this.strings = strings;
    this.workload = new LinKv(strings);
  }

  /** Ids are unique in a run, so that a reply to a request from before a restart matches no later one. */
  nextId(): number {
    return ++this.lastId;
  }

  findKeptState(node: string): KeptState {
    const kept = this.keptStates.get(node) ?? { keptRoot: {}, processIds: { used: new Set() } };
    this.keptStates.set(node, kept);
    return kept;
  }

  addClient(node: string): string {
    const client = `c${this.nodeOfClient.size + 1}`;
    this.nodeOfClient.set(client, node);
    return client;
  }

  override close(): Promise<void> {
    const { name, nodes: known } = this.settings;
    if (this.unknownNode !== undefined)
      warnings.add({ kind: "unknown-host", where: `${name}: dest`, key: this.unknownNode, known });
    if (this.firstError !== undefined && this.answered.size === 0 && !this.hasRestarted && !this.strings)
      warnings.add({ kind: "integers-refused", where: name, key: this.firstError });
    return super.close();
  }

  protected createNode(host: Host): MaelstromNode {
    return new MaelstromNode(host, this);
  }
}
