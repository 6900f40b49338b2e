import * as v from "valibot";
import type { DiskFault } from "../../../sim/fs/disk-fault.ts";
import { natural, perMillion } from "../../plans/basic-schemas.ts";
import { crashServer, failCalls, fill, loseLocks, rot, slow, stall } from "../disk-effects.ts";
import { fault, setting, type FaultDefinition, type SomeFaults } from "../fault-definition.ts";

/** A disk that does everything a million times slower would not finish one call within a run. */
const SLOWEST = 1_000_000;
const SYNC_FAILURES = ["stays-dirty", "marked-clean", "reported-once"] as const;

/** Of a million calls of the disk that the fault can hit, how many it does hit. */
const someCalls = setting(perMillion, [20_000, 200_000, 1_000_000], 1_000_000);
/** The most calls that the fault hits on each disk. Default: no limit. */
const mostCalls = setting(v.optional(v.pipe(natural, v.minValue(1))), []);

/** Defines a fault that lets some calls succeed although their data does not reach its place on the disk. */
function silentFault(injected: DiskFault): FaultDefinition<"disk", { perMillion: typeof someCalls }> {
  return fault({
    injections: "disk",
    delay: undefined,
    losesRecentChanges: false,
    isCleanFailure: () => false,
    damage: "possible",
    failsCalls: false,
    settings: { perMillion: someCalls },
    inject: (disk, { perMillion }) => failCalls(disk, injected, perMillion),
  });
}

/** The kinds of faults that hit a disk in use, or the server of a shared disk. */
export const DISK_KINDS = {
  "disk-error": fault({
    injections: "disk",
    delay: undefined,
    losesRecentChanges: false,
    isCleanFailure: () => true,
    damage: undefined,
    failsCalls: true,
    settings: {
      code: setting(v.picklist(["EIO", "ENOSPC"]), ["EIO"], "EIO"),
      when: setting(v.picklist(["before", "after"]), ["before", "after"], "before"),
      perMillion: someCalls,
      calls: setting(v.optional(v.picklist(["all", "reads"])), ["all", "reads"]),
      times: mostCalls,
    },
    inject: (disk, { code, when, perMillion, calls, times }) =>
      failCalls(disk, { kind: "error", code, when, followsLinux: true }, perMillion, {
        calls: calls === "reads" ? ["pread"] : undefined,
        times,
      }),
  }),
  "sync-failure": fault({
    injections: "disk",
    delay: undefined,
    losesRecentChanges: false,
    damage: "possible",
    failsCalls: true,
    settings: {
      mode: setting(v.picklist(SYNC_FAILURES), SYNC_FAILURES, "stays-dirty"),
      perMillion: someCalls,
      times: mostCalls,
      // Whether the pages that were marked clean stay in the cache when the process ends. Linux may keep or evict them.
      keepsPages: setting(v.optional(v.boolean()), []),
    },
    // In the other modes, reads go on returning pages that the disk will never get.
    isCleanFailure: ({ mode }) => mode === "stays-dirty",
    inject(disk, { mode, perMillion, times, keepsPages }, { testsOnlyData }) {
      const effects = {
        evictsAtExit: keepsPages === undefined ? testsOnlyData : !keepsPages,
        sparesDirectories: testsOnlyData,
      };
      return failCalls(disk, { kind: "sync-failure", mode, ...effects }, perMillion, { times });
    },
  }),
  "short-transfer": fault({
    injections: "disk",
    delay: undefined,
    losesRecentChanges: false,
    isCleanFailure: () => true,
    damage: undefined,
    failsCalls: false,
    // Without `followsLinux`, the fault does what only POSIX allows; see `ShortTransferFault`. A drawn fault has the
    // field without a value, which leaves it to the design; see plans/linux-transfers.ts. No plan keeps such a field.
    settings: { perMillion: someCalls, followsLinux: setting(v.optional(v.boolean()), [undefined]) },
    inject: (disk, { perMillion, followsLinux = false }) =>
      failCalls(disk, { kind: "short", followsLinux }, perMillion),
  }),
  "lying-sync": silentFault({ kind: "lying-sync" }),
  "lost-write": silentFault({ kind: "lost-write" }),
  "misdirected-write": silentFault({ kind: "misdirected-write" }),
  "device-lost": fault({
    injections: "disk",
    delay: undefined,
    losesRecentChanges: true,
    isCleanFailure: () => true,
    damage: undefined,
    failsCalls: true,
    settings: { perMillion: someCalls },
    inject: (disk, { perMillion }) => failCalls(disk, { kind: "device-lost" }, perMillion),
  }),
  "disk-full": fault({
    injections: "disk",
    disablesNode: true,
    delay: undefined,
    losesRecentChanges: false,
    isCleanFailure: () => true,
    damage: undefined,
    failsCalls: true,
    settings: { untilRefused: setting(v.optional(v.boolean()), []) },
    inject: (disk, { untilRefused = false }, { conditions }) => ({
      ...fill(disk, conditions),
      lastsUntilFired: untilRefused,
    }),
  }),
  "disk-slow": fault({
    injections: "disk",
    delay: "slows",
    losesRecentChanges: false,
    isCleanFailure: () => false,
    damage: undefined,
    failsCalls: false,
    settings: { factor: setting(v.pipe(natural, v.minValue(1), v.maxValue(SLOWEST)), [3, 10, 100], 3) },
    inject: (disk, { factor }, { conditions }) => slow(disk, factor, conditions),
  }),
  "disk-stall": fault({
    injections: "disk",
    disablesNode: true,
    delay: "stalls",
    losesRecentChanges: false,
    isCleanFailure: () => false,
    damage: undefined,
    failsCalls: false,
    inject: (disk, _values, { conditions }) => stall(disk, conditions),
  }),
  "bit-rot": fault({
    injections: "disk",
    delay: undefined,
    losesRecentChanges: false,
    isCleanFailure: () => false,
    damage: "hidden",
    failsCalls: false,
    // Draws a single bit twice as often as eight.
    settings: { bits: setting(v.pipe(natural, v.maxValue(10_000)), [1, 1, 8], 1) },
    inject: (disk, { bits }) => rot(disk, bits),
  }),

  "disk-server-crash": fault({
    injections: "disk-server",
    crash: true,
    delay: undefined,
    losesRecentChanges: true,
    isCleanFailure: () => false,
    damage: undefined,
    failsCalls: false,
    inject: crashServer,
  }),
  "lost-locks": fault({
    injections: "disk-server",
    delay: undefined,
    losesRecentChanges: false,
    isCleanFailure: () => false,
    damage: undefined,
    failsCalls: false,
    inject: loseLocks,
  }),
} satisfies SomeFaults;
