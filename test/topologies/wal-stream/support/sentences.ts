import type { TraceEvent } from "../../../../host/trace.ts";

/** How the nodes' events appear in a transcript. Events that are missing here are omitted. */
export type Sentences = Readonly<Record<string, (data: TraceEvent) => string | undefined>>;

export const NODE_SENTENCES: Sentences = {
  "became-primary": ({ epoch, last }) => `becomes the primary of epoch ${epoch} at ${last}`,
  "epoch-began": ({ epoch, after }) => `starts epoch ${epoch} after ${after}`,
  "epoch-promised": ({ epoch }) => `promises epoch ${epoch}`,
  "stepped-down": ({ epoch, later }) => `steps down from epoch ${epoch} for epoch ${later}`,
  "replica-streaming": ({ replica, flushed }) => `finds ${replica} up to date at ${flushed}`,
  "replica-diverged": ({ replica, last, ancestor }) =>
    `finds that ${replica}, which is at ${last}, diverged after ${ancestor}`,
  "replica-refused": ({ replica, code }) => `refuses ${replica}: ${code}`,
  "stream-refused": ({ from, code }) => `is refused by ${from}: ${code}`,
  "frame-refused": ({ from, fault }) => `refuses a frame from ${from}: ${fault}`,
  "full-sync-began": ({ replica, reason }) => `copies all data to ${replica}: ${reason}`,
  "full-sync-installed": ({ lsn }) => `installs the copy up to ${lsn}`,
  "full-sync-failed": () => `abandons the copy`,
  "rewind-refused": ({ reason }) => `cannot rewind: ${reason}`,
  rewound: ({ from, to, keys }) => `rewinds from ${from} to ${to} and restores ${keys} keys`,
  "slot-dropped": ({ replica }) => `no longer keeps the log for ${replica}`,
  "change-unknown": ({ lsn, code }) => `does not know the result of ${lsn}: ${code}`,
  "disk-full": () => `has a full disk`,
  "node-failed": () => `fails`,
  "digest-mismatch": ({ lsn }) => `differs from its primary at ${lsn}`,
  "copy-renewal-began": () => `asks for a new copy, and keeps its own until then`,
  "copy-distrusted": () => `marks its data as unusable`,
  "copy-unusable": () => `cannot use its data`,
  "cluster-founded": () => `founds the cluster`,
  applied: ({ lsn }) => `publishes ${lsn}`,
};
