/**
 * Runs Node programs on the machines of a plan. The processes are those of `simulate`. They run on the simulator's own
 * thread, between its events, and meet the network and the disks of the plan.
 */
import type { Host } from "../../../host/host.ts";
import type { Listener } from "../../../host/network.ts";
import { warnings } from "../../../host/warnings.ts";
import type { SimulatedConnection } from "../../../sim/network/connection.ts";
import { SimulatedListener } from "../../../sim/network/listener.ts";
import { StrictMode } from "../../../sim/strict-mode.ts";
import { ipOfHost } from "../../process/sockets/addresses.ts";
import { chooseSplit } from "../../process/sockets/tcp-stream.ts";
import type { Launcher, Placement, ProcessListener } from "../../program.ts";
import { isLoopback } from "../net/addresses.ts";
import { afterOtherPatches, installPatches } from "../patches/install.ts";
import { outside, setYielding } from "../process/current.ts";
import type { NodeProcess } from "../process/node-process.ts";
import type { NotSimulatedError } from "../process/refusal.ts";
import { endJob, type ProcessJournal, type ProcessTraffic, type ProcessWorld } from "../process/surroundings.ts";
import { GuardedDrain } from "./guarded-drain.ts";
import { HostedNode } from "./hosted-node.ts";
import type { ProgramCode } from "./program-code.ts";

/** Only one world at a time can replace Node's functions, so a second program of a run joins that of the first. */
const worldsOfRuns = new WeakMap<Placement, HostedWorld>();

export async function openLauncher(code: ProgramCode, placement: Placement): Promise<Launcher> {
  const world = worldsOfRuns.get(placement) ?? (await openWorld(placement));
  worldsOfRuns.set(placement, world);
  return {
    drain: world.drain,
    createProcess: (host, listener, slot = host.name) => world.createProcess(code, host, listener, slot),
    close: () => Promise.resolve(world.close()),
  };
}

async function openWorld(placement: Placement): Promise<HostedWorld> {
  const endTurn = await new Promise<() => void>((began) => void afterOtherPatches(() => new Promise<void>(began)));
  // The patches must lie on top of the functions that strict mode guards, or they would hide some from it.
  const strictMode = new StrictMode({ active: false });
  strictMode.install();
  const release = (): void => {
    strictMode.uninstall();
    endTurn();
  };
  try {
    const patches = installPatches();
    return new HostedWorld(placement, () => {
      patches.undo();
      release();
    });
  } catch (error) {
    release();
    throw error;
  }
}

/** What the Node programs of one run share. */
export class HostedWorld implements ProcessWorld {
  readonly placement: Placement;
  readonly hosts: readonly string[];
  readonly drain: GuardedDrain = new GuardedDrain();
  readonly modules = new Map<string, string | false>();
  readonly afterJob: (() => void)[] = [];
  readonly cleanUps: (() => void)[] = [];
  isWatched = false;
  isOver = false;
  /** The latest program of each slot. */
  private readonly nodes = new Map<string, HostedNode>();
  private readonly release: () => void;

  /** The trace of the plan has the connections already, so notes about them are dropped. */
  readonly journal: ProcessJournal = {
    output: (process, text, fd) => this.nodeOf(process)?.print(fd === 1 ? "stdout" : "stderr", text),
    note: () => undefined,
    show: () => undefined,
  };

  readonly traffic: ProcessTraffic = {
    mayWrite: ({ isAlive }) => isAlive,
    chooseSplit: ({ host }, length) => chooseSplit(host, length),
    wrote: (process, connection) => void (isRemote(connection) && this.nodeOf(process)?.listener.sent?.()),
    read: (process, connection, bytes) =>
      void (isRemote(connection) && this.nodeOf(process)?.listener.received?.(connection, bytes)),
  };

  /** @param release gives the thread back to Node's own functions */
  constructor(placement: Placement, release: () => void) {
    this.placement = placement;
    this.hosts = placement.nodes;
    this.release = release;
  }

  createProcess(code: ProgramCode, host: Host, listener: ProcessListener, slot: string): HostedNode {
    this.isWatched = host.recorder !== undefined;
    const node = new HostedNode(this, code, host, listener);
    this.nodes.set(slot, node);
    return node;
  }

  close(): void {
    if (this.isOver) return;
    this.isOver = true;
    setYielding(false);
    try {
      endJob(this);
      for (const cleanUp of this.cleanUps) cleanUp();
    } finally {
      this.release();
    }
  }

  addressOf(host: string): string {
    return ipOfHost(this.hosts, host);
  }

  listened(listener: Listener, address: string): void {
    if (!(listener instanceof SimulatedListener) || !isLoopback(address)) return;
    const { host, port } = listener.local;
    listener.isLoopbackOnly = true;
    // Only a node counts, because the fault foreign-messages also tries ports that are rightly private.
    listener.onRefused = (peer) => {
      if (this.hosts.includes(peer))
        outside(() => warnings.add({ kind: "loopback-only", where: address, key: String(port), known: [host] }));
    };
  }

  isHidden(): boolean {
    return false;
  }

  refused(error: NotSimulatedError): void {
    for (const node of this.nodes.values()) if (node.host.name === error.parts.node) node.stop(error);
  }

  escaped(error: NotSimulatedError): void {
    this.refused(error);
  }

  /** Returns undefined for a process that has ended, and whose code is still unwinding. */
  private nodeOf({ host, isAlive }: NodeProcess): HostedNode | undefined {
    if (isAlive) for (const node of this.nodes.values()) if (node.host === host) return node;
    return undefined;
  }
}

function isRemote({ local, peer }: SimulatedConnection): boolean {
  return local.host !== peer.host;
}
