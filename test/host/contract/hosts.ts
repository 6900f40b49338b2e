import { expect, it } from "vitest";
import type { Host } from "../../../host/host.ts";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { MILLISECOND } from "../../../host/time.ts";
import { VirtualDisk } from "../../../sim/fs/virtual-disk.ts";
import { SimulatedNetwork } from "../../../sim/network/network.ts";
import { Simulation } from "../../../sim/simulation.ts";
import { Loopback } from "../nodejs/support/loopback.ts";

/** Two machines on one network. Only the server has a disk. */
export interface Machines {
  readonly server: Host;
  readonly client: Host;
  /** Kills the process of a machine and starts another. */
  readonly restart: (name: Name) => Promise<Host>;
  /** Lets time pass, also across a restart. */
  readonly sleep: (duration: number) => Promise<void>;
}

type Name = "server" | "client";
type Story = (machines: Machines) => Promise<void>;

/** Declares a test of the contract: the same story, once in the simulator and once on this machine. */
export function onBothHosts(title: string, story: Story): void {
  it(`${title} (simulated)`, () => simulated(story));
  it(`${title} (real)`, () => real(story));
}

async function simulated(story: Story): Promise<void> {
  const simulation = new Simulation({ seed: "1", network: (kernel) => new SimulatedNetwork(kernel) });
  const hosts = new Map<string, Host>();
  const start = async (host: Host): Promise<void> => void hosts.set(host.name, host);
  const machines = {
    server: simulation.host("server", start, { mounts: { local: new VirtualDisk(simulation.kernel, "disk") } }),
    client: simulation.host("client", start),
  };
  let isOver = false;
  simulation.host("narrator", async ({ clock }) => {
    const started = async (name: Name): Promise<Host> => {
      while (!hosts.has(name)) await clock.sleep(MILLISECOND);
      return hosts.get(name) as Host;
    };
    await story({
      server: await started("server"),
      client: await started("client"),
      restart: (name) => {
        hosts.delete(name);
        simulation.at(0, () => {
          machines[name].kill();
          machines[name].restart();
        });
        return started(name);
      },
      sleep: (duration) => clock.sleep(duration),
    });
    isOver = true;
  });
  const { failure, crashes } = await simulation.run({ drain: new NodeDrain(), until: () => isOver });
  for (const { error } of crashes) throw error;
  if (failure !== undefined) throw failure;
  expect(isOver).toBe(true);
}

async function real(story: Story): Promise<void> {
  const loopback = new Loopback(["server", "client"]);
  const start = (name: Name) => loopback.host(name, { hasDisk: name === "server" });
  const hosts = { server: start("server"), client: start("client") };
  try {
    await story({
      ...hosts,
      restart: async (name) => {
        await hosts[name].end();
        return (hosts[name] = start(name));
      },
      sleep: (duration) => new Promise((resolve) => setTimeout(resolve, duration / MILLISECOND)),
    });
  } finally {
    await loopback.end();
  }
  expect(loopback.crashes).toEqual([]);
}

/** Returns the code of the error with which a call fails, or "none". */
export async function codeOf(call: Promise<unknown> | (() => unknown)): Promise<string> {
  try {
    await (typeof call === "function" ? call() : call);
    return "none";
  } catch (error) {
    const { name, code } = error as Error & { readonly code?: string };
    return name === "FileSystemError" || name === "NetworkError" ? (code as string) : name;
  }
}
