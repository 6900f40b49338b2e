/** Declares the `fields` of a node's state. Each may be missing, for example while the node starts. */
export type Reported<FieldTypes> = { readonly [Name in keyof FieldTypes]?: FieldTypes[Name] | undefined };

/**
 * The fields of the single node, and those that invariants and reports read whatever the design is. A user's design may
 * report values of other types under these names, so such readers check the type of a value before they use it.
 */
export type CommonFields = Reported<{
  /** The node has given up after an error, and serves again only after a restart. */
  failed: boolean;
  /** See `Topology.reportsRecovery`. */
  recovered: boolean;
  full: boolean;
  spare: boolean;
  /** Epochs can be compared only among nodes of the same cluster and group. */
  cluster: number;
  group: string;
  epoch: number;
  /** On a primary: the last entry before its epoch, the epoch before its own, and the last acknowledged entry. */
  start: number;
  follows: number;
  acknowledged: number;
  /** The sequence number of the engine's last write. */
  sequence: number;
  /** Changes when the node replaces its copy of the data. */
  copy: number;
  /** The last entry that the data contains, the epoch of that entry, and a digest of the data. */
  applied: number;
  appliedEpoch: number;
  digest: string;
}>;
