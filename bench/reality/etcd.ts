import { setMaxListeners } from "node:events";
import { type ClientHttp2Session, connect } from "node:http2";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { ByteReader, putVarint } from "../../engine/index.ts";
import { MILLISECOND, type Duration } from "../../host/time.ts";
import { machineTime } from "./machine-time.ts";
import { freePorts, LOOPBACK, type Program, type Testbed } from "./programs.ts";
import type { RealVariant, RunningPeer, Writer } from "./real-peers.ts";
import { ELECTION_TIMEOUT, HEARTBEAT, keyOf, PROBE_INTERVAL, VALUE } from "./yardstick.ts";

/** Milliseconds after which a call is given up. */
const CALL_TIMEOUT = 10_000;

interface Member {
  readonly name: string;
  readonly clientUrl: string;
  readonly peerUrl: string;
  program?: Program;
  session?: ClientHttp2Session;
}

export type Connection = Pick<Member, "session">;

/** Starts a cluster of one node and one of three. */
export async function startEtcd(place: Testbed, programs: string): Promise<RunningPeer> {
  const [one, three] = [await Etcd.start(place, programs, 1), await Etcd.start(place, programs, 3)];
  return {
    variants: [one, three],
    failOver: () => three.failOver(),
    close: () => [one, three].forEach((each) => each.close()),
  };
}

/**
 * A cluster of real etcd with its default settings, except the timeouts of Raft. Its client speaks gRPC, like etcd's
 * own.
 */
class Etcd implements RealVariant {
  private readonly place: Testbed;
  private readonly file: string;
  private readonly members: readonly Member[];
  private leader: Member;

  private constructor(place: Testbed, file: string, members: readonly Member[]) {
    this.place = place;
    this.file = file;
    this.members = members;
    this.leader = members[0] as Member;
  }

  static async start(place: Testbed, programs: string, size: number): Promise<Etcd> {
    const urls = (await freePorts(2 * size)).map((port) => `http://${LOOPBACK}:${port}`);
    const members = urls
      .slice(size)
      .map((peerUrl, at) => ({ name: `etcd-${at + 1}-of-${size}`, clientUrl: urls[at] as string, peerUrl }));
    const etcd = new Etcd(place, join(programs, "etcd"), members);
    await Promise.all(members.map((member) => etcd.run(member)));
    await etcd.findLeader();
    return etcd;
  }

  async connect(): Promise<Writer> {
    const leader = await this.findLeader();
    const session = connect(leader.clientUrl).on("error", () => undefined);
    return { write: (number) => put({ ...leader, session }, number), close: () => session.destroy() };
  }

  leaderTime(): Duration {
    return (this.leader.program as Program).cpuTime();
  }

  /** Kills the leader and starts it again. @returns the time from the kill until a survivor has acknowledged a write */
  async failOver(): Promise<Duration> {
    const victim = await this.findLeader();
    const survivors = this.members.filter((member) => member !== victim);
    // Kill the leader at a random point between two heartbeats.
    await sleep((Math.random() * HEARTBEAT) / MILLISECOND);
    const killed = machineTime();
    const stopped = victim.program?.stop();
    let answered: number | undefined;
    const over = new AbortController();
    setMaxListeners(0, over.signal);
    for (let number = 0; answered === undefined; number++) {
      if (machineTime() - killed > 100 * ELECTION_TIMEOUT) throw new Error("etcd has not elected another leader");
      await sleep(PROBE_INTERVAL / MILLISECOND);
      put(survivors[number % survivors.length] as Member, number, over.signal).then(
        () => (answered ??= machineTime()),
        () => undefined,
      );
    }
    over.abort();
    await stopped;
    await this.run(victim);
    return answered - killed;
  }

  close(): void {
    for (const { session } of this.members) session?.destroy();
  }

  /** Starts a member. Resolves when a write through it has succeeded. */
  private async run(member: Member): Promise<void> {
    member.program = startMember(this.place, this.file, member, this.members);
    await member.program.until(() => {
      member.session?.destroy();
      member.session = connect(member.clientUrl).on("error", () => undefined);
      return put(member, 0);
    });
  }

  private findLeader(): Promise<Member> {
    return (this.leader.program as Program).until(async () => {
      for (const member of this.members) if (await isLeader(member)) return (this.leader = member);
      throw new Error("no member leads");
    });
  }
}

/** @param cluster all members, with the addresses by which they reach each other */
export function startMember(
  place: Testbed,
  file: string,
  member: Member,
  cluster: readonly Pick<Member, "name" | "peerUrl">[],
): Program {
  const settings = {
    name: member.name,
    "data-dir": join(place.folder, member.name),
    "listen-client-urls": member.clientUrl,
    "advertise-client-urls": member.clientUrl,
    "listen-peer-urls": member.peerUrl,
    "initial-advertise-peer-urls": cluster.find(({ name }) => name === member.name)?.peerUrl,
    "initial-cluster": cluster.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(),
    "heartbeat-interval": HEARTBEAT / MILLISECOND,
    "election-timeout": ELECTION_TIMEOUT / MILLISECOND,
    // Faultline's Raft has a pre-vote, which is etcd's default only from 3.5 on.
    "pre-vote": true,
  };
  return place.start(
    file,
    Object.entries(settings).map(([name, value]) => `--${name}=${value}`),
  );
}

export async function isLeader(member: Connection): Promise<boolean> {
  // StatusResponse: header (1), whose member_id is field 2, and leader (4); see rpc.proto of etcd.
  const status = fieldsOf(await call(member, "Maintenance/Status", []));
  const own = fieldsOf(status.get(1) ?? Buffer.of()).get(2);
  return own !== undefined && status.get(4)?.equals(own) === true;
}

function put(member: Member, number: number, signal?: AbortSignal): Promise<Buffer> {
  return call(member, "KV/Put", [field(1, keyOf(number)), field(2, VALUE)], signal);
}

/** Makes a call of gRPC. @returns the reply, in Protocol Buffers */
export function call(
  { session }: Connection,
  method: string,
  fields: readonly Uint8Array[],
  signal?: AbortSignal,
): Promise<Buffer> {
  // A message begins with a flag for compression and its length.
  const message = Buffer.concat([Buffer.alloc(5), ...fields]);
  message.writeUInt32BE(message.length - 5, 1);
  return new Promise((resolve, reject) => {
    const headers = {
      ":method": "POST",
      ":path": `/etcdserverpb.${method}`,
      "content-type": "application/grpc",
      te: "trailers",
    };
    const stream = (session as ClientHttp2Session).request(headers, signal === undefined ? {} : { signal });
    const chunks: Buffer[] = [];
    stream.setTimeout(CALL_TIMEOUT, () => stream.destroy());
    stream.on("data", (chunk: Buffer) => chunks.push(chunk));
    stream.on("trailers", (trailers: Readonly<Record<string, unknown>>) => {
      if (trailers["grpc-status"] === "0") stream.on("end", () => resolve(Buffer.concat(chunks).subarray(5)));
    });
    stream.on("error", reject);
    stream.on("close", () => reject(new Error(`${method} failed`)));
    stream.end(message);
  });
}

/** Encodes a field of bytes. */
export function field(number: number, text: string): Uint8Array {
  const head = Buffer.alloc(6, (number << 3) | 2);
  return Buffer.concat([head.subarray(0, putVarint(head, 1, Buffer.byteLength(text))), Buffer.from(text)]);
}

/**
 * Splits a Protocol Buffers message into its varint and length-delimited fields. Varints stay encoded, because 64-bit
 * ids do not fit into a number.
 */
export function fieldsOf(message: Buffer): Map<number, Buffer> {
  const fields = new Map<number, Buffer>();
  for (const reader = new ByteReader(message, 0, message.length); !reader.done;) {
    const tag = reader.varint();
    const isBytes = (tag & 7) === 2;
    // A varint ends with its first byte below 0x80. `skip(0)` returns the reader's offset.
    const length = isBytes ? reader.varint() : message.subarray(reader.skip(0)).findIndex((byte) => byte < 0x80) + 1;
    const start = reader.skip(length);
    fields.set(tag >>> 3, message.subarray(start, start + length));
  }
  return fields;
}
