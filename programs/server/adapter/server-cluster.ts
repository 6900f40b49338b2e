import type { Host } from "../../../host/host.ts";
import type { Duration } from "../../../host/time.ts";
import { isFlattened } from "../../../topologies/operations/custom-operation.ts";
import { splitPauses, type ClientOperation } from "../../../topologies/operations/operation.ts";
import type { ClientReply } from "../../../topologies/serving/protocol.ts";
import { failed } from "../../../topologies/operations/refusal.ts";
import { ADAPTER_CHECK_KEYS } from "../../../topologies/definition/real-program.ts";
import type { ClusterConfig } from "../../../topologies/definition/topology.ts";
import { ProgramCluster, type ClusterSettings } from "../program-cluster.ts";
import type { SettingsOfRun } from "../program-design.ts";
import type { ServerAccess } from "./adapter-call.ts";
import type { StartOptions } from "./adapter.ts";
import { resolveClientProgram } from "./client/client-options.ts";
import { ClientPrograms } from "./client/client-programs.ts";
import { NodeConfiguration, type SavedConfiguration } from "./node-configuration.ts";
import { needsOperator } from "./operator/operator-options.ts";
import { ServerOperator } from "./operator/server-operator.ts";
import { ServerNode } from "./server-node.ts";
import { ShortValues } from "./short-values.ts";
import { AdapterCheck } from "./adapter-check.ts";
import type { BoundMethods, FoundMethods } from "./adapter-methods.ts";
import { UnknownOutcomes } from "./unknown-outcomes.ts";
import { READ_BACK } from "./adapted-operations.ts";

/** The calls of the adapter's methods and those of the client program are numbered separately. */
type Callee = "adapter" | "client";

/** What a run that begins from prepared disks takes over from their set-up. */
interface SavedMemory {
  readonly configurations: ReadonlyMap<string, SavedConfiguration>;
  readonly changes: AdapterCheck["changes"];
  readonly meaningfulErrors: readonly string[];
  /** A server may have stored the ids of these calls, and would take a call with the same id for a repetition. */
  readonly calls: Readonly<Record<Callee, number>>;
}

/** A run of a server that is reached through an adapter. */
export class ServerCluster extends ProgramCluster {
  /** The options of the adapter, without the methods that are named like options. */
  readonly adapter: StartOptions;
  /** The entry of each operation that the adapter has a method for. */
  readonly methods: BoundMethods;
  readonly readsLines: boolean;
  readonly settingValues: SettingsOfRun;
  readonly keepsConnections: boolean;
  readonly hangsUp: boolean;
  readonly adapterCheck: AdapterCheck;
  readonly unknownOutcomes = new UnknownOutcomes();
  readonly shortValues: ShortValues | undefined;
  /** The nodes that have completed their first start of this run. */
  readonly started = new Set<string>();
  /** Whether the run has begun from prepared disks, whose set-up has passed the adapter check. */
  beganPrepared = false;
  readonly configurations: ReadonlyMap<string, NodeConfiguration>;
  readonly operator: ServerOperator | undefined;
  readonly clients: ClientPrograms | undefined;
  private readonly latestNodes = new Map<string, ServerNode>();
  /** The number of calls so far. */
  private calls = { adapter: 0, client: 0 };

  constructor(
    settings: ClusterSettings,
    adapter: StartOptions,
    { methods, readsLines }: FoundMethods,
    settingValues: SettingsOfRun,
    { keepsConnections = false, hangsUp = false }: ClusterConfig,
  ) {
    super(settings);
    this.adapter = adapter;
    settings.secrets.addFrom({ env: { password: adapter.postgres?.password } });
    this.methods = methods;
    this.readsLines = readsLines;
    this.settingValues = settingValues;
    this.keepsConnections = keepsConnections && adapter.keepsConnections !== false;
    this.hangsUp = hangsUp;
    this.configurations = new Map(
      settings.nodes.map((node) => [node, new NodeConfiguration(this.adapter, settings.mountPoint)]),
    );
    this.operator = needsOperator(this.adapter) ? new ServerOperator(this) : undefined;
    const client = resolveClientProgram(adapter);
    this.clients = client && new ClientPrograms(this, client);
    this.adapterCheck = new AdapterCheck(methods);
    // The further changes of the adapter check are those of registers.
    if (this.adapterCheck.stepOfJoin !== READ_BACK) this.adapterCheck.changes = "skipped";
    this.shortValues = adapter.shortValues === true ? new ShortValues() : undefined;
  }

  /** Returns what a new call of the adapter needs. */
  createAccess(route: Pick<ServerAccess, "host" | "node" | "port" | "pool" | "streams">): ServerAccess {
    return { ...route, nodes: this.settings.nodes, callId: this.takeCallId(), login: this.adapter.postgres };
  }

  takeCallId(callee: Callee = "adapter"): number {
    return ++this.calls[callee];
  }

  /** Carries out the operation of a client by means of `execute`. */
  async answer(
    request: ClientOperation,
    execute: (operation: ClientOperation, pauses: readonly Duration[]) => Promise<ClientReply>,
  ): Promise<ClientReply> {
    const [operation, pauses] = splitPauses(request);
    if (!this.methods.has(operation.op)) return failed("unsupported", `the adapter has no '${operation.op}'`);
    if (operation.op !== "scan" || isFlattened(operation)) return execute(operation, pauses);
    // No client has written the adapter check's keys, so no client may see them. Further pairs take their places.
    const reply = await execute({ ...operation, limit: operation.limit + ADAPTER_CHECK_KEYS.length }, pauses);
    if (!reply.ok) return reply;
    const pairs = reply.value as readonly (readonly [string, string])[];
    const count = Math.max(operation.limit, pairs.length - ADAPTER_CHECK_KEYS.length);
    return { ...reply, value: pairs.filter(([key]) => ADAPTER_CHECK_KEYS.every((own) => own !== key)).slice(0, count) };
  }

  saveMemory(): SavedMemory | undefined {
    if (this.hasShownBug) return undefined;
    const { changes, meaningfulErrors } = this.adapterCheck;
    const configurations = new Map([...this.configurations].map(([node, each]) => [node, each.save()]));
    return { configurations, changes, meaningfulErrors: [...meaningfulErrors], calls: { ...this.calls } };
  }

  restoreMemory({ configurations, changes, meaningfulErrors, calls }: SavedMemory): void {
    this.calls = { ...calls };
    this.beganPrepared = true;
    for (const [node, saved] of configurations) this.configurations.get(node)?.restore(saved);
    this.adapterCheck.changes = changes;
    for (const name of meaningfulErrors) this.adapterCheck.meaningfulErrors.add(name);
  }

  judgeUnknownOutcomes(): ReadonlyMap<string, boolean> {
    return this.unknownOutcomes.judge();
  }

  traceHangs(isRunning: (node: string) => boolean): void {
    for (const [name, node] of this.latestNodes) if (isRunning(name)) node.traceHang();
  }

  override close(): Promise<void> {
    this.unknownOutcomes.warn(this.settings.name);
    return super.close();
  }

  protected createNode(host: Host): ServerNode {
    const node = new ServerNode(host, this);
    this.latestNodes.set(host.name, node);
    return node;
  }
}
