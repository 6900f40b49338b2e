import { type ChildProcess, spawn, type SpawnOptions } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { delimiter, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Duration } from "../../host/time.ts";
import { cleaningUp } from "../../tooling/process-cluster/cleaning-up.ts";
import { treeTime } from "./process-times.ts";

export const LOOPBACK = "127.0.0.1";
/** How long a program may take to start serving requests, in milliseconds. */
const START_TIMEOUT = 60_000;
/** Debian keeps the programs of each version of PostgreSQL here, and not on the PATH. */
const DEBIAN_POSTGRESQL = "/usr/lib/postgresql";

/**
 * Finds the first folder that has all of these programs: among those given, then on the PATH, then where Debian has
 * them.
 */
export function findPrograms(names: readonly string[], given: readonly string[]): string | undefined {
  const versions = existsSync(DEBIAN_POSTGRESQL)
    ? readdirSync(DEBIAN_POSTGRESQL).sort((a, b) => Number(b) - Number(a))
    : [];
  const path = (process.env["PATH"] ?? "").split(delimiter).filter((folder) => folder !== "");
  const folders = [...given, ...path, ...versions.map((version) => join(DEBIAN_POSTGRESQL, version, "bin"))];
  return folders.find((folder) => names.every((name) => existsSync(join(folder, name))));
}

/** Returns ports on 127.0.0.1 that were free a moment ago, for programs that cannot let the system choose. */
export async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, LOOPBACK));
  await Promise.all(servers.map((server) => once(server, "listening")));
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  await Promise.all(servers.map((server) => once(server.close(), "close")));
  return ports;
}

/** A program that runs until it is stopped. */
export class Program {
  private readonly child: ChildProcess;
  private readonly ended: Promise<unknown>;
  private readonly signal: NodeJS.Signals;
  private output = "";
  private hasEnded = false;

  /** @param signal stops it at once, with the processes that it has started */
  constructor(file: string, parameters: readonly string[], options: SpawnOptions, signal: NodeJS.Signals) {
    this.signal = signal;
    this.child = spawn(file, parameters, { ...options, stdio: ["ignore", "pipe", "pipe"] });
    const keep = (text: unknown): void => void (this.output = (this.output + String(text)).slice(-2_000));
    this.child.stdout?.on("data", keep);
    this.child.stderr?.on("data", keep);
    this.child.on("error", keep);
    this.ended = new Promise((resolve) => this.child.on("close", resolve)).then(() => (this.hasEnded = true));
  }

  /** Waits for the end of a program that ends by itself. @returns what it has printed last */
  async result(): Promise<string> {
    await this.ended;
    if (this.child.exitCode !== 0) throw this.failure("failed");
    return this.output;
  }

  /** Repeats an attempt to use the program until it succeeds. */
  async until<T>(attempt: () => Promise<T>): Promise<T> {
    for (const deadline = performance.now() + START_TIMEOUT; ; await sleep(50)) {
      try {
        return await attempt();
      } catch (error) {
        if (this.hasEnded || performance.now() > deadline) throw this.failure(`does not serve (${String(error)})`);
      }
    }
  }

  /** Returns the CPU time that it has used so far, with the processes that it has started. */
  cpuTime(): Duration {
    return treeTime(this.child.pid as number);
  }

  async stop(): Promise<void> {
    this.child.kill(this.signal);
    await this.ended;
  }

  private failure(what: string): Error {
    return new Error(`${this.child.spawnfile} ${what}:\n${this.output}`);
  }
}

/** A temporary folder and the programs that work in it. */
export class Testbed {
  readonly folder: string;
  private readonly programs: Program[] = [];

  private constructor(parent: string) {
    this.folder = mkdtempSync(join(parent, "faultline-reality-"));
  }

  /** Lets `use` start programs, and removes them and their files afterwards, also if the benchmark is interrupted. */
  static with<T>(parent: string, use: (place: Testbed) => Promise<T>): Promise<T> {
    const place = new Testbed(parent);
    return cleaningUp(
      () => use(place),
      () => place.clear(),
    );
  }

  start(
    file: string,
    parameters: readonly string[],
    options: SpawnOptions = {},
    signal: NodeJS.Signals = "SIGKILL",
  ): Program {
    // Use an empty environment, because the user's ETCD_… or PG… variables could point to another server.
    const program = new Program(file, parameters, { cwd: this.folder, env: {}, ...options }, signal);
    this.programs.push(program);
    return program;
  }

  private async clear(): Promise<void> {
    await Promise.all(this.programs.map((program) => program.stop()));
    rmSync(this.folder, { recursive: true, force: true });
  }
}
