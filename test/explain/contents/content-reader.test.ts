import fc from "fast-check";
import { expect, test } from "vitest";
import { ClientDataFinder } from "../../../explain/contents/client-data.ts";
import { ContentReader } from "../../../explain/contents/content-reader.ts";
import { contentText } from "../../../explain/contents/content-text.ts";
import { readFilePart } from "../../../explain/contents/formats/files.ts";
import { readMessage } from "../../../explain/contents/formats/messages.ts";
import { fitBody, MAX_BODIES, MAX_BODY, selectBodies } from "../../../explain/contents/limits.ts";
import { Codec } from "../../../host/codec.ts";
import { encodeUtf8 } from "../../../host/utf8.ts";
import { paddedValue } from "../../../runs/plans/plan.ts";
import { encodeFrame } from "../../../topologies/raft/group/frames.ts";

const padded = (value: string): string => paddedValue({ value, bytes: 40 });

/** Reads data after clients have written x = v1, y = old-v1, and "both" to either key, and have deleted y. */
function read(data: unknown, isCompiled = false) {
  const clients = new ClientDataFinder();
  for (const call of ["write x v1", "write y old-v1", "write x both", "write y both", "delete y"]) {
    const [op = "", key, value] = call.split(" ");
    clients.noteInvoked({ kind: "client-invoked", process: 0, op, key, value });
  }
  const operation = { key: "x", value: padded("v1") };
  clients.noteNumbering({ kind: "numbering", operation, request: { key: 2, value: 5 } });
  const reader = new ContentReader(clients, isCompiled);
  const body = reader.read(data);
  const writes = [...reader.writes.values()].map(({ key, value }) => `${key}=${value}`);
  return { body, text: contentText(body), writes, hasUndecoded: reader.hasUndecoded };
}

test.each([
  ["fields of any name", { k: "x", v: padded("v1") }, "{k:x v:v1}"],
  ["nested MessagePack", [new Codec().encode({ v: padded("v1") })], "[{v:v1}]"],
  ["JSON in a text", JSON.stringify([padded("v1")]), "[v1]"],
  ["lines with checksums", encodeUtf8(`ab12 {"v":"${padded("v1")}"}\tcd34\n`), "[ab12, {v:v1}, cd34]"],
  ["Base64", btoa(padded("v1")), "v1"],
  ["a text format of its own", `SET x ${padded("v1")};`, '"SET x v1;"'],
  ["a binary format of its own", encodeUtf8(`\0\u0001${padded("v1")}`), "<42 B>"],
])("a write is found in %s", (_, data, text) => {
  expect(read(data)).toMatchObject({ text, writes: ["x=v1"] });
});

test("a text that only looks like a value is no write", () => {
  expect(read({ key: "x", version: "v1" }).writes).toEqual([]);
  expect(read(encodeUtf8(`\0${padded("old-v1").slice(4)}`))).toMatchObject({ writes: [], hasUndecoded: true });
  expect(read({ op: "cas", key: "x", from: padded("v1"), to: padded("both") }).writes).toEqual(["x=both"]);
});

test("a value that two keys have belongs to the key next to it, and is unknown without one", () => {
  for (const data of [{ key: "y", a: [padded("both")] }, ["y", padded("both")], { y: padded("both") }])
    expect(read(data).writes).toEqual(["y=both"]);
  expect(read([padded("both")])).toMatchObject({ writes: [], hasUndecoded: true });
});

test("null is a deletion only for a key that a client has deleted", () => {
  expect(read(["x", "y"].map((key) => ({ key, value: null }))).writes).toEqual(["y=null"]);
});

test("a WASI program's numbers are named, even in JSON within Protocol Buffers within Base64", () => {
  const json = encodeUtf8('{"Key":2,"Value":5,"Term":5}');
  const payload = Buffer.from([0x08, 3, 0x22, json.length, ...json]).toString("base64");
  expect(read({ payload }, true)).toMatchObject({
    text: '{payload:{field1:3 field4:{Key:"2 (x)" Value:"5 (v1)" Term:5}}}',
    writes: ["x=v1"],
  });
  expect(read({ key: 3, value: 5, type: "RequestVoteReply" }, true).text).toBe("{key:3 value:5 type:RequestVoteReply}");
});

test("a user's data cannot pass for a marker, command a terminal, or loop", () => {
  const data: Record<string, unknown> = { $bytes: 1, text: "\u001b[2J\u009b\u202e" };
  data["self"] = data;
  expect(read(data).text).toBe(String.raw`{"$$bytes":1 text:"\u001b[2J\u009b\u202e" self:…+1}`);
});

test("any bytes give a body within the limit", () => {
  const property = fc.property(fc.uint8Array({ maxLength: 80 }), fc.boolean(), (bytes, isCompiled) => {
    const messages = [bytes, encodeFrame([bytes])].map((sent) =>
      readMessage({ from: "a", to: "b", port: 7400, bytes: sent, request: undefined }),
    );
    const files = ["/000001.log", "/MANIFEST-000002", "/STATE"].map((path) => readFilePart(path, 0, bytes));
    expect(fitBody(read([messages, files], isCompiled).body).json.length).toBeLessThanOrEqual(MAX_BODY);
  });
  fc.assert(property, { seed: 1, numRuns: 100 });
});

test("a long list keeps its ends and says how much is missing, and a write in its middle is still found", () => {
  const entries = Array.from({ length: 1000 }, (_, index) => (index === 500 ? padded("v1") : { index }));
  const { body, writes } = read({ entries, commit: 7 });
  const { json, isCut } = fitBody(body);
  expect(json).toMatch(/^{"entries":\[{"index":0}.*{"\$omitted":936}.*{"index":999}\],"commit":7}$/);
  expect({ isCut, writes }).toEqual({ isCut: true, writes: ["x=v1"] });
});

test("a run with too much content keeps what is nearest to the decisive times", () => {
  const bodies = Array.from({ length: 30 }, (_, time) => ({ time, json: String(time).padEnd(MAX_BODIES / 6) }));
  expect(new Set([...selectBodies(bodies, [10, 25])].map(Number))).toEqual(new Set([9, 10, 11, 24, 25, 26]));
});

test.each([
  ["SUBSCRIBE", [0x82, 6, 0, 1, 0, 1, 0x6b, 0]],
  ["SUBACK", [0x90, 3, 0xd8, 0x50, 0]],
  ["UNSUBACK", [0xb0, 2, 0xe3, 0x55]],
])("MQTT's %s passes neither for a frame of WebSocket nor for Protocol Buffers", (_, packet) => {
  const bytes = Uint8Array.from(packet);
  const message = readMessage({ from: "a", to: "b", port: 1883, bytes, request: undefined });
  expect(read(message, true).body).toMatchObject({ $bytes: packet.length });
});

test("a design decodes its own format, and a message that it cannot decode is shown as usual", () => {
  const decodeMessage = (bytes: Uint8Array) => {
    if (bytes[0] !== 0xc1) throw new Error("not a vote");
    return { vote: bytes[1] };
  };
  const read = (bytes: Uint8Array) =>
    readMessage({ from: "a", to: "b", port: 1, bytes, request: undefined }, { decodeMessage });
  expect(read(Uint8Array.of(0xc1, 7))).toEqual({ vote: 7 });
  expect(read(encodeUtf8('{"op":"get"}'))).toEqual({ op: "get" });
});
