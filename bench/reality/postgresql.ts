import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { chownSync, cpSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { join } from "node:path";
import { freePorts, LOOPBACK, type Program, type Testbed } from "./programs.ts";
import type { RealVariant, RunningPeer } from "./real-peers.ts";
import { keyOf, VALUE } from "./yardstick.ts";

const USER = "faultline";
/** PostgreSQL refuses to run as root, so under root it runs as the user "nobody". */
const OWNER = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : undefined;
const STANDBYS = ["standby1", "standby2"];
const UPSERT = "INSERT INTO pairs VALUES ($1, $2) ON CONFLICT (key) DO UPDATE SET value = $2";

/**
 * Starts real PostgreSQL with default settings: a server alone, and a primary that streams its log to two standbys.
 * There, a commit waits either for the primary's disk only, or also until one standby has it on its disk.
 */
export async function startPostgreSql(place: Testbed, programs: string): Promise<RunningPeer> {
  const [port, alonePort, ...standbyPorts] = (await freePorts(2 + STANDBYS.length)) as [number, number, ...number[]];
  const sources = new Map(STANDBYS.map((name) => [name, port]));
  const { password, run } = await createServers(place, programs, sources, ["alone"]);
  const primary = run("primary", port, `synchronous_standby_names=ANY 1 (${STANDBYS.join()})`);
  const alone = run("alone", alonePort);
  for (const [server, itsPort] of [
    [primary, port],
    [alone, alonePort],
  ] as const) {
    const session = await server.until(() => Session.open(itsPort, password));
    await session.query("SET synchronous_commit = local; CREATE TABLE pairs (key text PRIMARY KEY, value text)");
    session.close();
  }
  const observer = await Session.open(port, password);
  for (const [at, name] of STANDBYS.entries()) {
    await run(name, standbyPorts[at] as number).until(async () => {
      const state = `application_name = '${name}' AND state = 'streaming' AND sync_state = 'quorum'`;
      if ((await observer.query(`SELECT pid FROM pg_stat_replication WHERE ${state}`)) === null)
        throw new Error("it does not stream");
    });
  }
  const variant = (server: Program, itsPort: number, commit: "local" | "on"): RealVariant => ({
    leaderTime: () => server.cpuTime(),
    async connect() {
      const session = await Session.open(itsPort, password);
      await session.query(`SET synchronous_commit = ${commit}; PREPARE put AS ${UPSERT}`);
      return session;
    },
  });
  return {
    variants: [variant(alone, alonePort, "local"), variant(primary, port, "local"), variant(primary, port, "on")],
    close: () => observer.close(),
  };
}

/** Servers whose data is ready. */
interface Servers {
  readonly password: string;
  readonly run: (name: string, port: number, ...settings: string[]) => Program;
}

/**
 * Creates the data of a server named "primary", and copies it for the others.
 *
 * @param standbys the name of each, and the port at which it reaches the primary
 * @param independent the names of servers that follow nobody
 */
export async function createServers(
  place: Testbed,
  programs: string,
  standbys: ReadonlyMap<string, number>,
  independent: readonly string[] = [],
): Promise<Servers> {
  const password = randomUUID();
  const passwordFile = join(place.folder, "password");
  writeFileSync(passwordFile, password);
  const handOver = (): void => {
    if (OWNER === undefined) return;
    for (const name of ["", ...readdirSync(place.folder, { recursive: true, encoding: "utf8" })]) {
      chownSync(join(place.folder, name), OWNER.uid, OWNER.gid);
    }
  };
  handOver();
  const primaryData = join(place.folder, "primary");
  const creation = ["-D", primaryData, "-U", USER, "--auth=password", `--pwfile=${passwordFile}`, "--no-sync"];
  await place.start(join(programs, "initdb"), creation, { ...OWNER }).result();
  // The copy of a server that was shut down is as good as a base backup.
  for (const name of [...independent, ...standbys.keys()]) {
    mkdirSync(join(place.folder, name), { mode: 0o700 });
    cpSync(primaryData, join(place.folder, name), { recursive: true });
  }
  for (const [name, port] of standbys) {
    const data = join(place.folder, name);
    writeFileSync(join(data, "standby.signal"), "");
    const source = `host=${LOOPBACK} port=${port} user=${USER} password=${password} application_name=${name}`;
    writeFileSync(join(data, "postgresql.auto.conf"), `primary_conninfo = '${source}'\n`);
  }
  handOver();
  const run = (name: string, ownPort: number, ...more: string[]): Program => {
    const settings = [`listen_addresses=${LOOPBACK}`, `port=${ownPort}`, "unix_socket_directories=", ...more];
    const parameters = ["-D", join(place.folder, name), ...settings.flatMap((setting) => ["-c", setting])];
    return place.start(join(programs, "postgres"), parameters, { ...OWNER }, "SIGQUIT");
  };
  return { password, run };
}

/** As much of PostgreSQL's protocol as one query at a time needs ("Frontend/Backend Protocol" in its manual). */
export class Session {
  private readonly socket: Socket;
  private received = Buffer.alloc(0);

  private constructor(socket: Socket) {
    this.socket = socket.on("error", () => undefined);
  }

  static async open(port: number, password: string): Promise<Session> {
    const session = new Session(connect({ host: LOOPBACK, port, noDelay: true }));
    try {
      await once(session.socket, "connect");
      // Version 3.0, then the parameters. The server answers by asking for the password.
      session.send("", `\0\x03\0\0user\0${USER}\0database\0postgres\0`);
      await session.message();
      session.send("p", password);
      await session.untilReady();
      return session;
    } catch (error) {
      session.close();
      throw error;
    }
  }

  async write(number: number): Promise<void> {
    await this.query(`EXECUTE put('${keyOf(number)}', '${VALUE}')`);
  }

  /** @returns the first value of the last row; null if there is none */
  query(sql: string): Promise<string | null> {
    this.send("Q", sql);
    return this.untilReady();
  }

  close(): void {
    this.socket.destroy();
  }

  private send(type: string, text: string): void {
    const message = Buffer.from(`${type}\0\0\0\0${text}\0`);
    message.writeUInt32BE(message.length - type.length, type.length);
    this.socket.write(message);
  }

  private async untilReady(): Promise<string | null> {
    let value: string | null = null;
    for (;;) {
      const { type, body } = await this.message();
      if (type === "Z") return value;
      if (type !== "D") continue;
      // A row has the number of its values, and then each after its length, which is -1 for NULL.
      const length = body.readInt32BE(2);
      value = length < 0 ? null : body.toString("utf8", 6, 6 + length);
    }
  }

  private async message(): Promise<{ readonly type: string; readonly body: Buffer }> {
    const { socket } = this;
    while (this.received.length < 5 || this.received.length < 1 + this.received.readUInt32BE(1)) {
      const chunk = socket.read() as Buffer | null;
      if (chunk !== null) this.received = Buffer.concat([this.received, chunk]);
      else if (socket.readable) await once(socket, "readable");
      else throw new Error("PostgreSQL has closed the connection");
    }
    const end = 1 + this.received.readUInt32BE(1);
    const [type, body] = [this.received.toString("latin1", 0, 1), this.received.subarray(5, end)];
    this.received = this.received.subarray(end);
    if (type === "E") throw new Error(body.toString().replaceAll("\0", " "));
    return { type, body };
  }
}
