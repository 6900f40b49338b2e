import { describe, expect, test } from "vitest";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { ALL_NODES, type Fault, type PlannedFault } from "../../../runs/faults/fault.ts";
import { parsePlan } from "../../../runs/plans/plan-schema.ts";
import { itemizeFaults } from "../../../runs/shrink/single-messages.ts";
import { completeTopology, type Design } from "../../../topologies/definition/design.ts";
import { COMMON_FAULTS, serveCalls, serveMessages, tolerates } from "../../../topologies/index.ts";
import { clientDoing, planOf, read, runOn } from "../support/scripted.ts";

const COUNT = 60;
const ALL = Array.from({ length: COUNT }, (_, number) => number);
const EVERY_FATE: Fault = { kind: "unreliable-messages", lost: 100_000, late: 400_000, repeated: 400_000 };

type Transport = "messages" | "calls" | "quorums" | "connection";

const lasting = (fault: Fault): PlannedFault => ({
  at: 0,
  lasts: 9 * SECOND,
  duringWrite: false,
  on: ALL_NODES,
  fault,
});

/** The first node sends rising numbers to the second, as "Even" and "Odd". Returns them in their order of arrival. */
async function send(transport: Transport, faults: readonly PlannedFault[], declared: Partial<Design> = {}) {
  const arrived: number[] = [];
  const note = (number: number): void => void arrived.push(number);
  const design = completeTopology({
    ...declared,
    async serve(host) {
      const handlers = { Even: note, Odd: note };
      const [post, call] = [serveMessages(host, handlers), serveCalls(host, handlers)];
      const listener = host.net.listen(6000);
      host.spawn("receive", async () => {
        const connection = await listener.accept();
        for (let bytes; (bytes = await connection.receive().catch(() => undefined));) note(bytes[0]);
      });
      host.spawn("send", async () => {
        if (host.name !== "node-1") return;
        await host.clock.sleep(100 * MILLISECOND);
        const connection = await host.net.connect({ host: "node-2", port: 6000 });
        if (transport === "quorums")
          return void (await Promise.all(ALL.map((each) => call.quorum(["node-2"], 1, "Odd", each))));
        for (const number of ALL) {
          const name = number % 2 === 0 ? "Even" : "Odd";
          if (transport === "messages") post("node-2", name, number);
          else if (transport === "calls") host.spawn("call", async () => void (await call("node-2", name, number)));
          else await connection.send(Uint8Array.of(number)).catch(() => undefined);
          await host.clock.sleep(50 * MILLISECOND);
        }
      });
      return async () => ({ ok: true });
    },
  });
  const cluster = { replicas: 1, engine: {} };
  const plan = parsePlan(planOf([clientDoing("c", [read("k")], { wait: 30 * SECOND })], { cluster, faults }));
  const report = await runOn(design, plan);
  expect([report.failure, report.findings.filter(({ kind }) => kind === "node-crashed")]).toEqual([undefined, []]);
  const hasCopies = new Set(arrived).size < arrived.length;
  const isInOrder = arrived.every((number, place) => place === 0 || number >= arrived[place - 1]);
  return { report, arrived, seen: { hasGaps: new Set(arrived).size < COUNT, hasCopies, isInOrder } };
}

describe("the fault does what the transport allows", () => {
  test("messages are lost, repeated and overtaken", async () => {
    const { seen } = await send("messages", [lasting(EVERY_FATE)]);
    expect(seen).toEqual({ hasGaps: true, hasCopies: true, isInOrder: false });
  });

  test("calls are lost and overtaken, but never repeated", async () => {
    const { seen } = await send("calls", [lasting(EVERY_FATE)]);
    expect(seen).toEqual({ hasGaps: true, hasCopies: false, isInOrder: false });
  });

  test("a late call is carried out although its caller has given up", async () => {
    const only = { from: "node-1", to: "node-2", nth: 2, delay: 5 * SECOND };
    const { arrived } = await send("calls", [lasting({ kind: "unreliable-messages", message: "Odd", only })]);
    expect(arrived).toEqual([...ALL.filter((number) => number !== 3), 3]);
  });

  test("a connection delivers everything in order and once, however late its messages are", async () => {
    const { arrived, report } = await send("connection", [lasting({ ...EVERY_FATE, lost: 0 })]);
    expect(report.faults[0].fate).toBe("fired");
    expect(arrived).toEqual(ALL);
  });

  test("a connection that loses a message breaks there", async () => {
    const only = { from: "node-1", to: "node-2", nth: 6, lost: true };
    const { arrived } = await send("connection", [lasting({ kind: "unreliable-messages", only })]);
    expect(arrived).toEqual([0, 1, 2, 3, 4]);
  });
});

test("only the named kind is hit", async () => {
  const { arrived } = await send("messages", [
    lasting({ kind: "unreliable-messages", message: "Odd", lost: 1_000_000 }),
  ]);
  expect(arrived).toEqual(ALL.filter((number) => number % 2 === 0));
});

test("without any rate, the fault has all its effects", async () => {
  const { seen } = await send("messages", [lasting({ kind: "unreliable-messages" })]);
  expect(seen).toEqual({ hasGaps: true, hasCopies: true, isInOrder: false });
});

test.each([
  ["packet-loss", { hasGaps: false, hasCopies: true, isInOrder: false }],
  ["duplication", { hasGaps: true, hasCopies: false, isInOrder: false }],
  ["reordering", { hasGaps: true, hasCopies: false, isInOrder: true }],
])("a design that does not tolerate %s is spared that part", async (kind, expected) => {
  const faultModel = tolerates(...COMMON_FAULTS.filter((each) => each !== kind));
  expect((await send("messages", [lasting(EVERY_FATE)], { faultModel })).seen).toEqual(expected);
});

describe.each(["messages", "calls"] as const)("ordered delivery of %s", (transport) => {
  const ordered = { orderedDelivery: true };

  test("lets everything wait for a late one", async () => {
    const late = lasting({
      kind: "unreliable-messages",
      late: 400_000,
      repeated: 400_000,
      maxDelay: 300 * MILLISECOND,
    });
    expect((await send(transport, [late], ordered)).arrived).toEqual(ALL);
  });

  test("holds under other faults, which otherwise break the order", async () => {
    // The caller gives up on the held connection after a second, and goes on with a new one.
    const held = { ...lasting({ kind: "held-messages", message: "Odd", only: "sent" }), at: 150 * MILLISECOND };
    const faults = [{ ...held, lasts: 2 * SECOND }, lasting({ kind: "duplication", perMillion: 400_000 })];
    expect((await send(transport, faults)).seen.isInOrder).toBe(false);
    const { arrived, seen } = await send(transport, faults, ordered);
    expect(seen).toMatchObject({ hasCopies: false, isInOrder: true });
    expect(arrived).toContain(COUNT - 2);
  });
});

test("with ordered delivery, calls to a quorum that begin in the same instant arrive in order", async () => {
  expect((await send("quorums", [])).seen.isInOrder).toBe(false);
  expect((await send("quorums", [], { orderedDelivery: true })).arrived).toEqual(ALL);
});

test.each(["messages", "calls"] as const)("one fault for each of the hit %s repeats the run", async (transport) => {
  const first = await send(transport, [lasting(EVERY_FATE)]);
  const faults = itemizeFaults(first.report);
  const second = await send(transport, faults);
  expect(faults.length).toBeGreaterThan(10);
  expect(second.arrived).toEqual(first.arrived);
  expect(second.report.faults.map(({ fate }) => fate)).toEqual(faults.map(() => "fired"));
});

test("faults with different salts lose different messages", async () => {
  const listArrivals = async (salt: number): Promise<number[]> =>
    (await send("messages", [lasting({ kind: "unreliable-messages", lost: 500_000, salt })])).arrived;
  expect(await listArrivals(1)).toEqual(await listArrivals(1));
  expect(await listArrivals(1)).not.toEqual(await listArrivals(2));
});
