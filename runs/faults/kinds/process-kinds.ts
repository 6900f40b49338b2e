import * as v from "valibot";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { KEPT_PARTS } from "../../../sim/fs/power-loss/kept-part.ts";
import { name, natural } from "../../plans/basic-schemas.ts";
import { crashServer, restoreServer, stall, wipeServer } from "../disk-effects.ts";
import { fault, setting, type SomeFaults } from "../fault-definition.ts";
import { bringDown, killClientProgram, pause, restore, suspend } from "../machine-faults.ts";
import { strikeProgram } from "../program-faults.ts";

const WALL_CLOCKS = ["jumps", "stops"] as const;

/** The kinds of faults that end or halt a process without warning. */
export const PROCESS_KINDS = {
  kill: fault({
    strikes: "process",
    crash: true,
    causesOutage: true,
    disablesNode: true,
    isTracedByMachine: true,
    delay: undefined,
    losesRecentChanges: true,
    isCleanFailure: () => false,
    shutsDown: false,
    freezes: false,
    strike: (machine) => bringDown(machine, "kill"),
    strikeClientProgram: killClientProgram,
    strikeDiskServer: crashServer,
  }),
  "power-loss": fault({
    strikes: "process",
    crash: true,
    causesOutage: true,
    disablesNode: true,
    takesDiskData: true,
    isTracedByMachine: true,
    delay: undefined,
    losesRecentChanges: true,
    isCleanFailure: () => false,
    shutsDown: false,
    freezes: false,
    settings: {
      keeps: setting(v.optional(v.picklist(KEPT_PARTS)), []),
      keepsNothing: setting(v.optional(v.boolean()), []),
    },
    strike: (machine, loss) => bringDown(machine, "power-loss", loss),
    strikeDiskServer: crashServer,
  }),
  wipe: fault({
    strikes: "own-disk",
    crash: true,
    causesOutage: true,
    takesDiskData: true,
    delay: undefined,
    losesRecentChanges: true,
    isCleanFailure: () => false,
    damage: "erased",
    failsCalls: false,
    strike: (machine) => bringDown(machine, "wipe"),
    strikeDiskServer: wipeServer,
  }),
  restore: fault({
    strikes: "own-disk",
    crash: true,
    causesOutage: true,
    takesDiskData: true,
    delay: undefined,
    losesRecentChanges: true,
    isCleanFailure: () => false,
    damage: "erased",
    failsCalls: false,
    settings: { age: setting(natural, [10 * MILLISECOND, 100 * MILLISECOND, SECOND], SECOND) },
    snapshotAge: ({ age }) => age,
    strike: (machine, _values, { restoreDisk }) => restore(machine, restoreDisk),
    strikeDiskServer: (disk, { restoreDisk }) => restoreServer(disk, restoreDisk),
  }),
  pause: fault({
    strikes: "process",
    causesOutage: true,
    disablesNode: true,
    isTracedByMachine: true,
    delay: "stalls",
    losesRecentChanges: false,
    isCleanFailure: () => false,
    shutsDown: false,
    freezes: true,
    strike: pause,
    strikeDiskServer: (disk, { conditions }) => stall({ host: disk.server.host, disk }, conditions),
  }),
  suspend: fault({
    strikes: "clock",
    causesOutage: true,
    disablesNode: true,
    delay: undefined,
    losesRecentChanges: false,
    isCleanFailure: () => false,
    shutsDown: false,
    freezes: true,
    settings: { wallClock: { ...setting(v.optional(v.picklist(WALL_CLOCKS)), WALL_CLOCKS), isLeftToSeed: true } },
    strike: (machine, { wallClock }, { simulation }) => suspend(machine, simulation.network, wallClock),
  }),
  "kill-process": fault({
    strikes: "program",
    causesOutage: true,
    delay: undefined,
    // Judges take it for a kill of the node.
    losesRecentChanges: false,
    isCleanFailure: () => false,
    settings: { program: setting(name, []) },
    strike: (node, { program }, { simulation }) => strikeProgram(node, program, "kill", simulation),
  }),
  "pause-process": fault({
    strikes: "program",
    causesOutage: true,
    delay: "stalls",
    losesRecentChanges: false,
    isCleanFailure: () => false,
    settings: { program: setting(name, []) },
    strike: (node, { program }, { simulation }) => strikeProgram(node, program, "pause", simulation),
  }),
} satisfies SomeFaults;
