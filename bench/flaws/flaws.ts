/** One-line flaws in correct designs. A language model wrote them. Keep those that no hunt finds too. */
import type { DesignName, Replacement } from "./designs.ts";

export interface Flaw {
  readonly design: DesignName;
  readonly name: string;
  /** The rule that the flaw breaks. */
  readonly rule: string;
  readonly change: Replacement;
}

export const FLAWS: readonly Flaw[] = [
  {
    design: "failover",
    name: "unsynced-copy",
    rule: "A replica syncs entries before it confirms them.",
    change: ["entries.slice(same) : []);", "entries.slice(same) : [], { sync: false });"],
  },
  {
    design: "failover",
    name: "local-read",
    rule: "A read of the primary proves that the node still leads.",
    change: ['"read" && !fromPrimary;', '"read" && (!fromPrimary || !!primary);'],
  },
  {
    design: "failover",
    name: "minority-commit",
    rule: "An entry counts only once a majority has it.",
    change: [".length >= majority;", ".length >= majority - 1;"],
  },
  {
    design: "failover",
    name: "minority-join",
    rule: "A new primary collects the logs of a majority.",
    change: ["logs.length < majority", "logs.length < 1"],
  },
  {
    design: "failover",
    name: "longest-log",
    rule: "The log with the latest epoch wins, not the longest one.",
    change: ["(b.at(-1)?.epoch ?? 0) - (a.at(-1)?.epoch ?? 0) || ", ""],
  },
  {
    design: "failover",
    name: "shortest-log",
    rule: "Among logs of the same epoch, the longest one wins.",
    change: ["b.length - a.length", "a.length - b.length"],
  },
  {
    design: "failover",
    name: "no-fencing",
    rule: "A node refuses messages of earlier epochs.",
    change: ['epoch === saved.get("epoch") && step()', "step()"],
  },
  {
    design: "failover",
    name: "own-log",
    rule: "A new primary adopts the most recent log.",
    change: ["await copy(0, logs[0]!);", "await copy(0, []);"],
  },
  {
    design: "failover",
    name: "kept-tail",
    rule: "A replica drops the entries that differ from the primary's.",
    change: ["if (same >= 0) await log.truncate(start + same);", ""],
  },
  {
    design: "failover",
    name: "off-by-one",
    rule: "A write waits for the copies of its own entry.",
    change: ["length >= end)", "length >= end - 1)"],
  },
  {
    design: "failover",
    name: "unanswered-append",
    rule: "Only a confirmed Append counts as a copy.",
    change: ["commit }))) return;", "commit }))) changed.notify();"],
  },
  {
    design: "kafka",
    name: "high-watermark",
    rule: "A follower truncates by the leader's epochs, not to its high watermark.",
    change: ['kafka("leader-epoch")', 'kafka("high-watermark")'],
  },
  {
    design: "kafka",
    name: "unclean-election",
    rule: "Only an in-sync replica becomes the leader.",
    change: ["partition.isr.includes(me) && (", "("],
  },
  {
    design: "kafka",
    name: "fastest-replica",
    rule: "The high watermark is that of the slowest in-sync replica.",
    change: ["Math.min(...ends)", "Math.max(...ends)"],
  },
  {
    design: "kafka",
    name: "unsynced-fetch",
    rule: "A follower syncs entries before it fetches the next ones.",
    change: ["log.append(reply.entries)", "log.append(reply.entries, { sync: false })"],
  },
  {
    design: "kafka",
    name: "no-truncation",
    rule: "A follower drops the entries that its new leader lacks.",
    change: ["followedEpoch !== epoch && (await truncate(partition))", "followedEpoch !== epoch"],
  },
  {
    design: "kafka",
    name: "local-read",
    rule: "A read of the leader proves that the broker still leads.",
    change: ['"read" && !fromPrimary)', '"read" && (!fromPrimary || leads()))'],
  },
  {
    design: "kafka",
    name: "early-rejoin",
    rule: "A replica joins the ISR only when it has all committed entries.",
    change: ["(hasAll && host", "(host"],
  },
  {
    design: "kafka",
    name: "timeout-succeeds",
    rule: "A write that the ISR has not confirmed in time is uncertain.",
    change: ["if (highWatermark < end || !leads(epoch))", "if (!leads(epoch))"],
  },
  {
    design: "kafka",
    name: "deposed-succeeds",
    rule: "A write whose leader was deposed meanwhile is uncertain.",
    change: ["if (highWatermark < end || !leads(epoch))", "if (highWatermark < end && leads(epoch))"],
  },
  {
    design: "kafka",
    name: "ignored-proposal",
    rule: "A proposed member of the ISR counts at once.",
    change: ["[...partition.isr, ...proposed]", "partition.isr"],
  },
  {
    design: "quorum",
    name: "wall-clock",
    rule: "A write's stamp is higher than any that a majority has.",
    change: ["{ usesWallClock: false,", "{ usesWallClock: true,"],
  },
  {
    design: "quorum",
    name: "no-write-back",
    rule: "A read stores its value on a majority before it answers.",
    change: ["writesBack: true }", "writesBack: false }"],
  },
  {
    design: "quorum",
    name: "write-one",
    rule: "A write waits for a majority.",
    change: ['majorityOf(nodes), "Store"', '1, "Store"'],
  },
  {
    design: "quorum",
    name: "read-one",
    rule: "A read asks a majority.",
    change: ['majorityOf(nodes), "Fetch"', '1, "Fetch"'],
  },
  {
    design: "quorum",
    name: "last-arrival",
    rule: "A replica ignores a version that is older than its own.",
    change: ["if (isNewer(offered, held))", "if (offered.writer !== held.writer)"],
  },
  {
    design: "quorum",
    name: "no-tie-break",
    rule: "Versions with the same stamp are ordered by their writer.",
    change: [" || (a.stamp === b.stamp && a.writer > b.writer)", ""],
  },
  {
    design: "chain",
    name: "unsynced-put",
    rule: "A node syncs a change before it passes it on.",
    change: ["{ sync: true }", "{ sync: false }"],
  },
  {
    design: "chain",
    name: "late-change",
    rule: "A change that arrives late does not undo a newer one.",
    change: ["version <= current.version", "version === current.version"],
  },
  {
    design: "chain",
    name: "ignored-error",
    rule: "A change that the next node has not confirmed is uncertain.",
    change: ["if (isNetworkError(error)) return false;", "if (isNetworkError(error)) return true;"],
  },
];
