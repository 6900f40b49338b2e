import * as v from "valibot";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { KEPT_PARTS } from "../../../sim/fs/power-loss/kept-part.ts";
import { name, natural } from "../../plans/basic-schemas.ts";
import { crashServer, restoreServer, stall, wipeServer } from "../disk-effects.ts";
import { fault, setting, type SomeFaults } from "../fault-definition.ts";
import { bringDown, killClientProgram, pause, restore, suspend } from "../machine-faults.ts";
import { injectIntoProgram } from "../program-faults.ts";

const WALL_CLOCKS = ["jumps", "stops"] as const;

/** The kinds of faults that end or halt a process without warning. */
export const PROCESS_KINDS = {
  kill: fault({
    injections: "process",
    crash: true,
    causesOutage: true,
    disablesNode: true,
    isTracedByMachine: true,
    delay: undefined,
    losesRecentChanges: true,
    isCleanFailure: () => false,
    shutsDown: false,
    freezes: false,
    inject: (machine) => bringDown(machine, "kill"),
    injectIntoClientProgram: killClientProgram,
    injectIntoDiskServer: crashServer,
  }),
  "power-loss": fault({
    injections: "process",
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
    inject: (machine, loss) => bringDown(machine, "power-loss", loss),
    injectIntoDiskServer: crashServer,
  }),
  wipe: fault({
    injections: "own-disk",
    crash: true,
    causesOutage: true,
    takesDiskData: true,
    delay: undefined,
    losesRecentChanges: true,
    isCleanFailure: () => false,
    damage: "erased",
    failsCalls: false,
    inject: (machine) => bringDown(machine, "wipe"),
    injectIntoDiskServer: wipeServer,
  }),
  restore: fault({
    injections: "own-disk",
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
    inject: (machine, _values, { restoreDisk }) => restore(machine, restoreDisk),
    injectIntoDiskServer: (disk, { restoreDisk }) => restoreServer(disk, restoreDisk),
  }),
  pause: fault({
    injections: "process",
    causesOutage: true,
    disablesNode: true,
    isTracedByMachine: true,
    delay: "stalls",
    losesRecentChanges: false,
    isCleanFailure: () => false,
    shutsDown: false,
    freezes: true,
    inject: pause,
    injectIntoDiskServer: (disk, { conditions }) => stall({ host: disk.server.host, disk }, conditions),
  }),
  suspend: fault({
    injections: "clock",
    causesOutage: true,
    disablesNode: true,
    delay: undefined,
    losesRecentChanges: false,
    isCleanFailure: () => false,
    shutsDown: false,
    freezes: true,
    settings: { wallClock: { ...setting(v.optional(v.picklist(WALL_CLOCKS)), WALL_CLOCKS), isLeftToSeed: true } },
    inject: (machine, { wallClock }, { simulation }) => suspend(machine, simulation.network, wallClock),
  }),
  "kill-process": fault({
    injections: "program",
    causesOutage: true,
    delay: undefined,
    // Judges take it for a kill of the node.
    losesRecentChanges: false,
    isCleanFailure: () => false,
    settings: { program: setting(name, []) },
    inject: (node, { program }, { simulation }) => injectIntoProgram(node, program, "kill", simulation),
  }),
  "pause-process": fault({
    injections: "program",
    causesOutage: true,
    delay: "stalls",
    losesRecentChanges: false,
    isCleanFailure: () => false,
    settings: { program: setting(name, []) },
    inject: (node, { program }, { simulation }) => injectIntoProgram(node, program, "pause", simulation),
  }),
} satisfies SomeFaults;
