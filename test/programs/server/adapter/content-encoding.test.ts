import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { brotliCompressSync, deflateRawSync, deflateSync, gzipSync } from "node:zlib";
import { expect, onTestFinished, test } from "vitest";
import { NoReplyError } from "../../../../programs/server/adapter/byte-stream.ts";
import { decodeBody } from "../../../../programs/server/adapter/content-encoding.ts";
import { designOf, run, storeSource } from "../../node/hosted/support.ts";

const TEXT = Buffer.from("né ".repeat(100));
const GZIP = gzipSync(TEXT);

const SOUND: readonly [name: string, header: string, body: Buffer, decoded: Buffer][] = [
  ["gzip", "gzip", GZIP, TEXT],
  ["x-gzip in capitals", "X-GZip", GZIP, TEXT],
  ["deflate", "deflate", deflateSync(TEXT), TEXT],
  ["deflate without a header", "deflate", deflateRawSync(TEXT), TEXT],
  ["brotli", "br", brotliCompressSync(TEXT), TEXT],
  ["several codings", "deflate , gzip,br", brotliCompressSync(gzipSync(deflateSync(TEXT))), TEXT],
  ["two members of gzip", "gzip", Buffer.concat([GZIP, GZIP]), Buffer.concat([TEXT, TEXT])],
  ["gzip without its checksum", "gzip", GZIP.subarray(0, -8), TEXT],
  ["an empty body", "deflate", Buffer.alloc(0), Buffer.alloc(0)],
  ["identity", "identity", TEXT, TEXT],
  ["an unknown coding among known ones", "compress, gzip", GZIP, GZIP],
];

test.each(SOUND)("a body is decoded: %s", (_, header, body, decoded) => {
  expect(decodeBody(body, header)).toEqual(decoded);
});

test("Node's fetch makes the same of all these bodies", { tags: ["slow"] }, async () => {
  const server = createServer(({ url = "" }, response) => {
    const [, header, body] = SOUND[Number(url.slice(1))] ?? [];
    response.writeHead(200, { "content-encoding": header, connection: "close" }).end(body);
  }).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  for (const [place, [name, , , decoded]] of SOUND.entries()) {
    const reply = await fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}/${place}`);
    expect([name, Buffer.from(await reply.arrayBuffer())]).toEqual([name, decoded]);
  }
});

test.each([
  ["gzip", TEXT, "is damaged"],
  ["gzip", Buffer.concat([GZIP.subarray(0, -8), Buffer.alloc(8)]), "is damaged"],
  ["deflate", Buffer.from([0x78, 0x9c, 0xff]), "is damaged"],
  ["br", Buffer.alloc(9, 0xff), "is damaged"],
  ["br,br,br,br,br,br", TEXT, "has more than 5 codings"],
])("a body that is not valid %s counts as no reply", (header, body, problem) => {
  expect(() => decodeBody(body, header)).toThrow(NoReplyError);
  expect(() => decodeBody(body, header)).toThrow(
    `the body of the reply, with Content-Encoding "${header}", ${problem}`,
  );
});

/** Returns a store that declares each value that it returns as gzip, and sends what `encode` makes of it. */
function storeWith(encode: string) {
  const start = `const { prototype } = require("node:http").ServerResponse, { writeHead, end } = prototype;
    prototype.writeHead = function (status) { return writeHead.call(this, status, { "content-encoding": "gzip" }); };
    prototype.end = function (body) { return end.call(this, body && ${encode}(body)); }`;
  return designOf(storeSource({ start }));
}

test("an adapter reads the values of a server that compresses them", { tags: ["slow"] }, async () => {
  const { verdict, failure } = await run(storeWith(`require("node:zlib").gzipSync`));
  expect([verdict, failure]).toEqual(["holds", undefined]);
});

test("the adapter check of a server that sends damaged bodies says so", { tags: ["slow"] }, async () => {
  const { failure } = await run(storeWith("String"));
  expect(failure?.message).toContain('with Content-Encoding "gzip", is damaged');
});
