import type { SuspendedWallClock } from "../../sim/machine-clock.ts";
import type { Machine, PowerLossOptions } from "../../sim/machine.ts";
import type { SimulatedNetwork } from "../../sim/network/network.ts";
import type { Build } from "../../topologies/definition/topology.ts";
import type { Conditions } from "./conditions.ts";
import type { Effect } from "./effect.ts";
import type { InjectionContext } from "./fault-definition.ts";
import { Shutdown } from "./graceful-stop.ts";

/**
 * Ends a machine's process, and starts it again when the fault ends. Does nothing to a machine that is down.
 *
 * @param loss what a power loss leaves on the disks
 */
export function bringDown(machine: Machine, how: "kill" | "power-loss" | "wipe", loss?: PowerLossOptions): Effect {
  if (!machine.running) return NOTHING;
  if (how === "kill") machine.kill();
  else if (how === "power-loss") machine.powerLoss(loss);
  else machine.wipe();
  return {
    hosts: [machine.name],
    fired: () => true,
    end() {
      if (!machine.running) machine.restart();
    },
  };
}

/** Kills the processes of a client program. The client starts another for its next operation. */
export function killClientProgram(machine: Machine): Effect {
  return machine.killProcesses() ? { ...NOTHING, hosts: [machine.name], fired: () => true } : NOTHING;
}

/**
 * Stops a machine's process, and starts it again when the fault ends. The process is killed if its design has no graceful
 * stop. Does nothing to a machine that is down or is stopping already.
 */
export function stop(machine: Machine, { simulation, stopProcedure }: InjectionContext): Effect {
  if (stopProcedure === undefined) return bringDown(machine, "kill");
  if (!machine.running || machine.stopping) return NOTHING;
  const shutdown = new Shutdown(simulation, machine, stopProcedure);
  return {
    hosts: [machine.name],
    shutdown,
    fired: () => true,
    end() {
      // A fault that has interrupted the shutdown keeps the machine down for its own time.
      if (!machine.running && !shutdown.wasInterrupted) machine.restart();
    },
  };
}

/**
 * Stops a node's process, and starts its other build when the fault ends. That has made a difference only once the build
 * has served or crashed: a start that hangs, or that the end of the run cuts short, has tested nothing.
 */
export function changeBuild(machine: Machine, build: Build, context: InjectionContext): Effect {
  if (!machine.running) return NOTHING;
  const builds = context.buildsOf(machine.name);
  const before = machine.incarnation;
  builds.next = build;
  return {
    ...stop(machine, context),
    fired: () => builds.lastServed[build] > before || machine.crashes.some(({ incarnation }) => incarnation > before),
  };
}

/** Cuts a machine's power, and starts it with an older content of its disk when the fault ends. */
export function restore(machine: Machine, restoreDisk: (host: string) => void): Effect {
  const effect = bringDown(machine, "power-loss");
  if (effect.fired()) restoreDisk(machine.name);
  return effect;
}

/** Pauses a process, and resumes it when the fault ends. Does nothing if the process is already paused or down. */
export function pause(machine: Machine): Effect {
  if (!machine.running || machine.paused) return NOTHING;
  const { incarnation } = machine;
  machine.pause();
  return {
    hosts: [machine.name],
    fired: () => true,
    end() {
      // If the process was restarted since, a pause of the new one belongs to another fault.
      if (machine.incarnation === incarnation) machine.resume();
    },
  };
}

/**
 * Suspends a whole machine, as a hypervisor does: its process pauses, its clocks stop, and packets wait for it. Does
 * nothing if the process is already paused or down.
 */
export function suspend(machine: Machine, network: SimulatedNetwork, wallClock?: SuspendedWallClock): Effect {
  if (!machine.running || machine.paused) return NOTHING;
  const { incarnation, name } = machine;
  const clog = network.clog({ host: name });
  machine.suspend(wallClock);
  return {
    hosts: [name],
    fired: () => true,
    end() {
      if (machine.incarnation === incarnation) machine.resume();
      clog.remove();
    },
  };
}

const NOTHING: Effect = { hosts: [], fired: () => false, end: () => undefined };

/** Makes all clocks of a machine run too fast or too slow, in parts per million, until the fault ends. */
export function drift(machine: Machine, ppm: number, conditions: Conditions): Effect {
  return { hosts: [machine.name], fired: () => true, end: conditions.drift.hold(machine, ppm) };
}

/** Sets a machine's wall clock forward or back. */
export function stepClock({ clock, name }: Machine, microseconds: number, how: "for-good" | "until-the-end"): Effect {
  clock.stepWall(microseconds);
  return {
    hosts: [name],
    fired: () => true,
    end() {
      if (how === "until-the-end") clock.stepWall(-microseconds);
    },
  };
}
