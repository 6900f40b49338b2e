import { describe, expect } from "vitest";
import { type Connection, MAX_DATAGRAM_BYTES, MAX_MESSAGE_BYTES } from "../../../host/network.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { codeOf, type Machines, onBothHosts } from "./hosts.ts";

const PORT = 7000;
const SERVER = { host: "server", port: PORT };
/** More than any system's buffers take, in messages of 1 MiB. */
const FLOOD = 48;

const bytes = (length: number, fill: number): Uint8Array => new Uint8Array(length).fill(fill);
const isSame = (a: Uint8Array | undefined, b: Uint8Array): boolean => a !== undefined && Buffer.compare(a, b) === 0;

async function connect({ server, client }: Machines): Promise<{ near: Connection; far: Connection }> {
  const listener = server.net.listen(PORT);
  const near = await client.net.connect(SERVER);
  return { near, far: await listener.accept() };
}

/** Sends {@link FLOOD} messages, and returns once sending has made no progress for a while. */
async function flood(connection: Connection, { sleep }: Machines): Promise<{ sent: number; end: Promise<string> }> {
  let sent = 0;
  const end = codeOf(async () => {
    for (; sent < FLOOD; sent++) await connection.send(bytes(1 << 20, sent));
  });
  for (let before = -1; before !== sent; await sleep(100 * MILLISECOND)) before = sent;
  return { sent, end };
}

/** Sends until that fails. Before the peer's machine has answered, a send may still succeed. */
function keepSending(connection: Connection, { sleep }: Machines): Promise<string> {
  return codeOf(async () => {
    for (;;) await connection.send(bytes(1, 1)).then(() => sleep(MILLISECOND));
  });
}

describe("a connection", () => {
  onBothHosts("delivers copies of messages, complete and in order, whatever their size", async (machines) => {
    const { near, far } = await connect(machines);
    expect([near.peer, far.local, far.peer]).toEqual([SERVER, SERVER, near.local]);
    const sizes = [0, 1, 3, 4, 5, 65_536, 5_000_000, 2];
    const sent = sizes.map((size, index) => {
      const message = bytes(size, index);
      const sending = near.send(message);
      message.fill(99);
      return sending;
    });
    for (const [index, size] of sizes.entries()) expect(isSame(await far.receive(), bytes(size, index))).toBe(true);
    await Promise.all(sent);
    expect(await codeOf(far.send(new Uint8Array(MAX_MESSAGE_BYTES + 1)))).toBe("EMSGSIZE");
    await far.send(bytes(1, 9));
    expect(await near.receive()).toEqual(bytes(1, 9));
  });

  onBothHosts("holds a sender back until the peer receives", async (machines) => {
    const { near, far } = await connect(machines);
    const { sent, end } = await flood(near, machines);
    expect(sent).toBeLessThan(FLOOD);
    for (let index = 0; index < FLOOD; index++) expect((await far.receive())?.at(-1)).toBe(index);
    expect(await end).toBe("none");
  });

  onBothHosts("fails a send that waits when the peer resets", async (machines) => {
    const { near, far } = await connect(machines);
    const sends = Array.from({ length: FLOOD }, () => codeOf(near.send(bytes(1 << 20, 1))));
    await far.receive();
    far.reset();
    expect(await sends.at(-1)).toBe("ECONNRESET");
  });

  onBothHosts(
    "delivers what was sent before close(), then its end, although the peer keeps sending",
    async (machines) => {
      const { near, far } = await connect(machines);
      const chatter = keepSending(far, machines);
      const sends = Array.from({ length: 8 }, (_, index) => near.send(bytes(1 << 20, index)));
      near.close();
      expect(await codeOf(near.send(bytes(1, 2)))).toBe("EPIPE");
      for (let index = 0; index < 8; index++) expect((await far.receive())?.[0]).toBe(index);
      expect([await far.receive(), await far.receive()]).toEqual([undefined, undefined]);
      await Promise.all(sends);
      expect(await chatter).toBe("ECONNRESET");
    },
  );

  onBothHosts("ends the calls of receive() at its own close(), whatever the peer does", async (machines) => {
    const { near, far } = await connect(machines);
    // The peer's window is full, so it does not even learn of the close.
    await flood(near, machines);
    const waiting = near.receive();
    near.close();
    expect([await waiting, await near.receive()]).toEqual([undefined, undefined]);
    far.close();
    expect(await far.receive()).toBeUndefined();
  });

  onBothHosts("fails on both ends after reset()", async (machines) => {
    const { near, far } = await connect(machines);
    const waiting = [codeOf(near.receive()), codeOf(far.receive())];
    near.reset();
    const codes = await Promise.all(waiting);
    codes.push(await codeOf(near.send(bytes(1, 1))), await codeOf(far.send(bytes(1, 1))), await codeOf(near.receive()));
    expect(codes).toEqual(Array(5).fill("ECONNRESET"));
  });

  onBothHosts("may be reset after close(), which ends it for a peer that waits", async (machines) => {
    const { near, far } = await connect(machines);
    const { end } = await flood(near, machines);
    near.close();
    near.reset();
    near.close();
    expect(await end).toBe("ECONNRESET");
    expect(await keepSending(far, machines)).toBe("ECONNRESET");
  });

  onBothHosts("delivers what a killed process has sent, then its end", async (machines) => {
    const { near, far } = await connect(machines);
    await far.send(bytes(1, 1));
    await machines.restart("server");
    expect([await near.receive(), await near.receive()]).toEqual([bytes(1, 1), undefined]);
    expect(await keepSending(near, machines)).toBe("ECONNRESET");
  });
});

describe("a port", () => {
  onBothHosts("has one listener and one datagram socket at a time", async ({ server, restart }) => {
    const [listener, socket] = [server.net.listen(PORT), server.net.bind(PORT)];
    expect(await codeOf(() => server.net.listen(PORT))).toBe("EADDRINUSE");
    expect(await codeOf(() => server.net.serve(PORT, async (request) => request))).toBe("EADDRINUSE");
    expect(await codeOf(() => server.net.bind(PORT))).toBe("EADDRINUSE");
    expect(await codeOf(() => server.net.listen(70_000))).toBe("RangeError");
    listener.close();
    socket.close();
    expect(await codeOf(() => [server.net.listen(PORT), server.net.bind(PORT)])).toBe("none");
    const next = await restart("server");
    expect(await codeOf(() => [next.net.listen(PORT), next.net.bind(PORT)])).toBe("none");
  });

  onBothHosts("is chosen if 0 is asked for", async ({ server, client }) => {
    const [first, second] = [server.net.listen(0), server.net.listen(0)];
    expect(first.local.port).not.toBe(second.local.port);
    await client.net.connect(second.local);
    expect((await second.accept()).peer.host).toBe("client");
  });

  onBothHosts("resets what was not accepted when it closes, and then refuses", async ({ server, client, sleep }) => {
    expect(await codeOf(client.net.connect({ host: "nobody", port: PORT }))).toBe("EHOSTUNREACH");
    const listener = server.net.listen(PORT);
    const connection = await client.net.connect(SERVER);
    await sleep(10 * MILLISECOND);
    listener.close();
    expect(await codeOf(listener.accept())).toBe("ECONNABORTED");
    expect(await codeOf(connection.receive())).toBe("ECONNRESET");
    expect(await codeOf(client.net.connect(SERVER))).toBe("ECONNREFUSED");
  });
});

onBothHosts(
  "requests get their own replies, and an error says whether they may have been carried out",
  async (machines) => {
    const { server, client } = machines;
    let arrived = (): void => undefined;
    const service = server.net.serve(PORT, (request) => {
      if (request.length > 0) return Promise.resolve(bytes(request.length, 7));
      arrived();
      return new Promise(() => undefined);
    });
    const ask = (length: number, deadline = 100 * SECOND) => client.net.request(SERVER, bytes(length, 1), { deadline });
    expect((await Promise.all([1, 2, 3].map((length) => ask(length)))).map((reply) => reply.length)).toEqual([1, 2, 3]);
    const unanswered = codeOf(ask(0));
    await new Promise<void>((resolve) => (arrived = resolve));
    service.close();
    expect(await unanswered).toBe("ECONNRESET");
    expect(await codeOf(ask(1))).toBe("ECONNREFUSED");
    server.net.serve(PORT, () => new Promise(() => undefined));
    expect(await codeOf(ask(1, 20 * MILLISECOND))).toBe("ETIMEDOUT");
  },
);

describe("datagrams", () => {
  onBothHosts(
    "arrive complete up to 64 KiB, from an endpoint that can be answered",
    async ({ server, client, sleep }) => {
      const [there, here] = [server.net.bind(PORT), client.net.bind(0)];
      // A real port opens in the next turn of the event loop, and datagrams before that are lost.
      await sleep(10 * MILLISECOND);
      for (const size of [0, 3, MAX_DATAGRAM_BYTES]) {
        const sent = new Uint8Array(size).map((_, at) => at % 251);
        here.send(SERVER, sent);
        const { from, bytes: received } = await there.receive();
        expect([from, isSame(received, sent)]).toEqual([here.local, true]);
        there.send(from, bytes(1, 5));
        expect(await here.receive()).toEqual({ from: SERVER, bytes: bytes(1, 5) });
      }
      expect(await codeOf(() => here.send(SERVER, bytes(MAX_DATAGRAM_BYTES + 1, 1)))).toBe("EMSGSIZE");
    },
  );

  onBothHosts("to nobody are lost without an error, and a closed socket refuses all calls", async ({ client }) => {
    const socket = client.net.bind(PORT);
    for (const host of ["server", "nobody"])
      expect(await codeOf(() => socket.send({ host, port: 1 }, bytes(1, 1)))).toBe("none");
    const waiting = codeOf(socket.receive());
    socket.close();
    const codes = [await waiting, await codeOf(socket.receive()), await codeOf(() => socket.send(SERVER, bytes(1, 1)))];
    expect(codes).toEqual(Array(3).fill("ECONNABORTED"));
  });
});

onBothHosts("each start has a higher incarnation, with or without a disk", async ({ server, client, restart }) => {
  expect([server.incarnation, (await restart("server")).incarnation]).toEqual([1, 2]);
  expect((await restart("client")).incarnation).toBeGreaterThan(client.incarnation);
});
