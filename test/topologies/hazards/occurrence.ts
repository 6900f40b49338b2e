/** Tells from a run whether the hazard that its scenario is named after has really occurred. */
import type { RunReport } from "../../../runs/run.ts";
import type { HazardId } from "../../../scenarios/hazards/all.ts";
import type { TraceRecord } from "../../../sim/trace.ts";

type Occurs = (report: RunReport, records: readonly TraceRecord[], isShared: boolean) => boolean;

const ofKind = (records: readonly TraceRecord[], kind: string) => records.filter(({ data }) => data.kind === kind);

/** A compaction replaces tables on the disk of a node while that node answers a read. */
const tablesReplacedUnderRead: Occurs = ({ operations }, records, isShared) =>
  ofKind(records, "version-installed").some(
    ({ host, time, data }) =>
      data["removed"] !== "" &&
      operations.some(
        ({ readOnly, node, invoked, returned }) =>
          readOnly && (isShared || node === host) && invoked < time && time < (returned?.time ?? 0),
      ),
  );

/** A replica reads from a version, or installs a copy of one, after the node that wrote it has installed a newer one. */
const outdatedVersionUsed: Occurs = (_report, records, isShared) => {
  const installed = ofKind(records, "version-installed");
  if (isShared) {
    return ofKind(records, "get-served").some(({ host, time, data }) => {
      const newest = installed.findLast((each) => each.time < time);
      return newest !== undefined && newest.host !== host && Number(newest.data["version"]) > Number(data["version"]);
    });
  }
  return ofKind(records, "full-sync-installed").some((arrival) => {
    const copy = ofKind(records, "checkpoint-created").findLast(({ time }) => time < arrival.time);
    return installed.some(
      ({ host, time, data }) =>
        host === copy?.host && data["database"] === copy.data["database"] && copy.time < time && time < arrival.time,
    );
  });
};

const TAKEOVERS: ReadonlySet<string> = new Set(["became-leader", "became-primary", "epoch-began"]);

/** A fault hits the primary, and another node takes over. */
const primaryReplaced =
  (kind: string): Occurs =>
  ({ faults }, records) =>
    faults.some(
      ({ planned, injection }) =>
        planned.fault.kind === kind &&
        injection?.primary === true &&
        records.some(
          ({ host, time, data }) =>
            TAKEOVERS.has(data.kind) && time > injection.from && !injection.hosts.includes(host),
        ),
    );

/** No node can take over from a shared disk that is destroyed, so there it is enough that the data is gone. */
const diskDestroyed: Occurs = (report, records, isShared) =>
  isShared
    ? report.data.harms.some(({ harm }) => harm === "lost-writes")
    : primaryReplaced("wipe")(report, records, isShared);

export const OCCURS: Readonly<Record<Exclude<HazardId, "lag">, Occurs>> = {
  compaction: tablesReplacedUnderRead,
  manifest: outdatedVersionUsed,
  partition: primaryReplaced("partition"),
  crash: primaryReplaced("power-loss"),
  "disk-lost": diskDestroyed,
};

/** A node traces a fitting event while clients are still reading. */
const duringReads =
  (kind: string, fits: (data: TraceRecord["data"]) => boolean = () => true): Occurs =>
  ({ operations }, records) =>
    ofKind(records, kind).some(
      ({ time, data }) =>
        fits(data) && operations.some(({ by, readOnly, invoked }) => by === "client" && readOnly && invoked > time),
    );

/** A fault hits the only node, which later traces an event that shows how it has recovered. */
const recoveredFrom =
  (kind: string, event: string): Occurs =>
  ({ faults }, records) =>
    faults.some(
      ({ planned, injection }) =>
        planned.fault.kind === kind &&
        injection?.primary === true &&
        ofKind(records, event).some(({ time }) => time > injection.from),
    );

/**
 * On the object store, no node reads files that another writes, so the first two hazards cannot occur as they do
 * elsewhere. There it is enough that tables are replaced, and the manifest in the store, while clients read.
 */
export const OCCURS_IN_WRITER: typeof OCCURS = {
  ...OCCURS,
  compaction: duringReads("version-installed", ({ removed }) => removed !== ""),
  manifest: duringReads("checkpoint-published"),
};

export const OCCURS_IN_BACKUP: typeof OCCURS = {
  compaction: OCCURS_IN_WRITER.compaction,
  // These runs end before the backup has a checkpoint, so only the engine's manifest changes. The scenario
  // restored-backup restores checkpoints.
  manifest: duringReads("version-installed"),
  partition: recoveredFrom("partition", "log-uploaded"),
  crash: recoveredFrom("power-loss", "log-uploaded"),
  "disk-lost": recoveredFrom("wipe", "epoch-began"),
};
