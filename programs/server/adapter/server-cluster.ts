import type { Host } from "../../../host/host.ts";
import type { ClusterConfig } from "../../../topologies/topology.ts";
import { ProgramCluster, type ClusterSettings } from "../program-cluster.ts";
import type { SettingsOfRun } from "../program-design.ts";
import type { StartOptions } from "./adapter.ts";
import { GivenFiles } from "./given-files.ts";
import { ServerNode } from "./server-node.ts";
import { ShortValues } from "./short-values.ts";
import { CHANGED_KEYS } from "./trial-changes.ts";
import { AdapterTrial } from "./trial.ts";
import { UnknownOutcomes } from "./unknown-outcomes.ts";
import { READ_BACK, type MethodTable, TRIAL_KEY } from "./adapted-operations.ts";

/** A run of a server that is reached through an adapter. */
export class ServerCluster extends ProgramCluster {
  readonly adapter: StartOptions;
  /** The entry of each operation that the adapter has a method for. */
  readonly methods: MethodTable;
  readonly settingValues: SettingsOfRun;
  readonly keepsConnections: boolean;
  readonly trial: AdapterTrial;
  /** The keys that the trial of this run may write. */
  readonly trialKeys: readonly string[];
  readonly unknownOutcomes = new UnknownOutcomes();
  readonly shortValues: ShortValues | undefined;
  /** The nodes that have completed their first start. */
  readonly started = new Set<string>();
  readonly files: ReadonlyMap<string, GivenFiles>;
  /** The number of calls of the adapter's methods so far. */
  calls = 0;

  constructor(
    settings: ClusterSettings,
    adapter: StartOptions,
    methods: MethodTable,
    settingValues: SettingsOfRun,
    { trial: trialVersion, keepsConnections = false }: ClusterConfig,
  ) {
    super(settings);
    this.adapter = adapter;
    this.methods = methods;
    this.settingValues = settingValues;
    this.keepsConnections = keepsConnections && adapter.keepsConnections !== false;
    this.files = new Map(settings.nodes.map((node) => [node, new GivenFiles()]));
    this.trial = new AdapterTrial(methods);
    // The further changes of the trial are those of registers.
    if (trialVersion === 1 || this.trial.stepOfJoin !== READ_BACK) this.trial.changes = "skipped";
    this.trialKeys = trialVersion === 1 ? [TRIAL_KEY] : [TRIAL_KEY, ...CHANGED_KEYS];
    this.shortValues = adapter.shortValues === true ? new ShortValues() : undefined;
  }

  override close(): Promise<void> {
    this.unknownOutcomes.warn(this.settings.name);
    return super.close();
  }

  protected createNode(host: Host): ServerNode {
    return new ServerNode(host, this);
  }
}
