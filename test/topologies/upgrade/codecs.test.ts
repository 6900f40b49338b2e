import fc from "fast-check";
import { expect, test } from "vitest";
import * as v from "valibot";
import { Codec } from "../../../host/codec.ts";
import { decodeMessage } from "../../../topologies/replication/control-messages.ts";
import { MalformedBytesError } from "../../../engine/index.ts";
import {
  answerSchema,
  requestSchema,
  statusSchema,
  type UpgradeStatus,
} from "../../../topologies/upgrade/control-protocol.ts";
import {
  type BootstrapState,
  bootstrapStateSchema,
  historyBehind,
} from "../../../topologies/upgrade/bootstrap-state.ts";
import { commonFrozenState } from "../../../topologies/upgrade/common-frozen-state.ts";
import { decodeProtocol, encodeProtocol, type NodeProtocol } from "../../../topologies/upgrade/protocol-file.ts";

const natural = fc.nat({ max: Number.MAX_SAFE_INTEGER });
const text = fc.string({ unit: "grapheme-ascii", maxLength: 20 });
const epochs = fc
  .array(fc.tuple(fc.integer({ min: 1, max: 100 }), fc.nat({ max: 100 })), { maxLength: 6 })
  .map((steps) => {
    let [epoch, after] = [0, 0];
    return steps.map(([later, more]) => ({ epoch: (epoch += later), after: (after += more) }));
  });
const bootstrap: fc.Arbitrary<BootstrapState> = fc
  .record({ epochs, digest: text, copies: fc.array(natural, { maxLength: 5 }), more: fc.nat({ max: 100 }) })
  .map(({ more, ...rest }) => {
    const { epoch, after } = rest.epochs.at(-1) ?? { epoch: 0, after: 0 };
    return { ...rest, last: { epoch, lsn: after + more } };
  });
const optional = fc.option(bootstrap, { nil: undefined });
const content: fc.Arbitrary<NodeProtocol> = fc.oneof(
  fc.record({ protocol: fc.constant("wal-stream" as const), frozen: fc.boolean(), sealed: optional }),
  fc.record({ protocol: fc.constant("raft" as const), begunWith: bootstrap }),
);
const stream = fc.record({
  cluster: natural,
  copy: natural,
  epoch: natural,
  promised: natural,
  lastEpoch: natural,
  lastLsn: natural,
  applied: natural,
  digest: text,
  whole: fc.boolean(),
  epochs,
});
const status: fc.Arbitrary<UpgradeStatus> = fc.record({
  node: text,
  protocol: fc.constantFrom("undecided" as const, "wal-stream" as const, "raft" as const),
  frozen: fc.boolean(),
  foundation: optional,
  leads: fc.boolean(),
  stream: fc.option(stream, { nil: undefined }),
});

test("the protocol file is unchanged after encoding and decoding, and damage is detected", () => {
  fc.assert(
    fc.property(content, fc.nat(), fc.integer({ min: 1, max: 255 }), (written, at, flip) => {
      const bytes = encodeProtocol(written);
      expect(decodeProtocol(bytes)).toEqual(written);
      const damaged = bytes.slice();
      damaged[at % damaged.length] = (damaged[at % damaged.length] as number) ^ flip;
      expect(() => decodeProtocol(damaged)).toThrow(MalformedBytesError);
    }),
  );
});

test("reports and requests are unchanged after encoding and decoding", { tags: ["slow"] }, () => {
  const codec = new Codec();
  fc.assert(
    fc.property(status, bootstrap, fc.boolean(), (outcome, wanted, decided) => {
      expect(decodeMessage(codec, statusSchema, codec.encode(outcome))).toEqual(outcome);
      const answer = { done: decided, code: "not-level", standing: outcome };
      expect(decodeMessage(codec, answerSchema, codec.encode(answer))).toEqual(answer);
      const seal = { ask: "seal", foundation: wanted } as const;
      expect(decodeMessage(codec, requestSchema, codec.encode(seal))).toEqual(seal);
      const convert = { ask: "convert", foundation: wanted, decided } as const;
      expect(decodeMessage(codec, requestSchema, codec.encode(convert))).toEqual(convert);
    }),
  );
});

test("arbitrary bytes are refused without an error", () => {
  const codec = new Codec();
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 60 }), (bytes) => {
      expect(decodeMessage(codec, requestSchema, bytes)).toBeUndefined();
      expect(decodeMessage(codec, statusSchema, bytes)).toBeUndefined();
      expect(decodeMessage(codec, answerSchema, bytes)).toBeUndefined();
    }),
  );
});

test("a foundation with an invalid history is refused", () => {
  const healthy = { last: { epoch: 4, lsn: 9 }, digest: "", copies: [1], epochs: [{ epoch: 4, after: 7 }] };
  expect(v.parse(bootstrapStateSchema, healthy)).toEqual(healthy);
  expect(historyBehind(healthy).contains(4, 9)).toBe(true);
  expect(historyBehind(healthy).contains(4, 10)).toBe(false);
  for (const wrong of [
    [{ epoch: 4, after: 10 }],
    [{ epoch: 8_191, after: 7 }],
    [
      { epoch: 4, after: 7 },
      { epoch: 4, after: 8 },
    ],
    [
      { epoch: 4, after: 7 },
      { epoch: 5, after: 6 },
    ],
  ])
    expect(v.is(bootstrapStateSchema, { ...healthy, epochs: wrong })).toBe(false);
});

const NODES = ["node-1", "node-2"] as const;

function level(node: string, copy: number): UpgradeStatus {
  const own = { cluster: 7, copy, epoch: 4, promised: 4, lastEpoch: 4, lastLsn: 9, applied: 9, digest: "d" };
  const epochs = [{ epoch: 4, after: 7 }];
  const stream = { ...own, whole: true, epochs };
  return { node, protocol: "wal-stream", frozen: true, foundation: undefined, leads: false, stream };
}

test("nodes are level only if all are known to be frozen with the same data", () => {
  const [first, second] = [level("node-1", 1), level("node-2", 2)];
  expect(commonFrozenState([second, first], NODES)).toEqual({
    last: { epoch: 4, lsn: 9 },
    digest: "d",
    copies: [1, 2],
    epochs: [{ epoch: 4, after: 7 }],
  });
  expect(commonFrozenState([first], NODES)).toBeUndefined();
  expect(commonFrozenState([first, { ...second, frozen: false }], NODES)).toBeUndefined();
  for (const differs of [
    { cluster: 8 },
    { copy: 0 },
    { epoch: 5 },
    { lastEpoch: 3 },
    { lastLsn: 10 },
    { applied: 8 },
    { digest: "e" },
    { whole: false },
  ]) {
    const other = { ...second, stream: { ...(second.stream as NonNullable<UpgradeStatus["stream"]>), ...differs } };
    expect(commonFrozenState([first, other], NODES), JSON.stringify(differs)).toBeUndefined();
  }
});
