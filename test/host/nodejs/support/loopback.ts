import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createNetworkedNodeHost, type NetworkedNodeHost, type NodeCrash } from "../../../../host/nodejs/node-host.ts";
import type { NodeAddress } from "../../../../host/nodejs/node-network.ts";
import { SystemPorts } from "../../../../host/nodejs/system-ports.ts";
import type { TraceEvent } from "../../../../host/trace.ts";

/** Hosts with real disks and real connections on this machine. Tests that run side by side never meet. */
export class Loopback {
  readonly crashes: NodeCrash[] = [];
  /** What the hosts have traced. */
  readonly events: TraceEvent[] = [];
  private readonly directory = mkdtempSync(join(tmpdir(), "faultline-loopback-"));
  private readonly hosts: NetworkedNodeHost[] = [];
  private readonly addresses: Readonly<Record<string, NodeAddress>>;

  constructor(names: readonly string[]) {
    const ports = new SystemPorts();
    this.addresses = Object.fromEntries(names.map((name) => [name, { address: "127.0.0.1", ports }]));
  }

  /** Starts a host. Each incarnation finds the files of the one before. */
  host(name: string, { hasDisk = true } = {}): NetworkedNodeHost {
    const local = this.folder(name);
    mkdirSync(local, { recursive: true });
    const host = createNetworkedNodeHost(
      {
        name,
        mounts: hasDisk ? { local } : {},
        onTrace: (event) => this.events.push({ ...event, host: name }),
        onFatal: (crash) => this.crashes.push(crash),
      },
      this.addresses,
    );
    this.hosts.push(host);
    return host;
  }

  /** The directory with a host's files. */
  folder(name: string): string {
    return join(this.directory, name);
  }

  async end(): Promise<void> {
    await Promise.all(this.hosts.map((host) => host.end()));
    rmSync(this.directory, { recursive: true });
  }
}
