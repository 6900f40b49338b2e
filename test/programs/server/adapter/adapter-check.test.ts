import { describe, expect, test } from "vitest";
import { toldRunOf } from "../../../../explain/story/story-of-run.ts";
import { tellFinding } from "../../../../explain/story/tell.ts";
import { NodeDrain } from "../../../../host/nodejs/drain.ts";
import type { ServerOptions } from "../../../../programs/server/index.ts";
import { findMissedGoals } from "../../../../runs/results/tested.ts";
import { textOf } from "../../../explain/story/told.ts";
import { pattern, saying } from "../../../support/saying.ts";
import { acknowledge, runServer, type Handler } from "./fake-server.ts";

type Row = [string, Handler, Partial<ServerOptions>];

const correct: Handler = () => undefined;
const isOfClient = (key: string): boolean => key.length === 1;
const elseMissing: ServerOptions["read"] = async ({ key }, { http }) => {
  const { status, text } = await http("GET", `/${key}`);
  return { ok: true, value: status === 200 ? text : null };
};
const failingReads =
  (reply: string): Handler =>
  ({ method, key }) =>
    method === "GET" && isOfClient(key) ? reply : undefined;

async function tell(run: Awaited<ReturnType<typeof runServer>>): Promise<string> {
  const story = await tellFinding(toldRunOf(run, { drain: new NodeDrain() }), run.report.findings[0], undefined, true);
  return textOf(story).replaceAll(/\s+/g, " ");
}

describe("the mistake is named of an adapter that", () => {
  test.each<[...Row, RegExp]>([
    [
      "knows only the status for a new key",
      correct,
      { write: async ({ key, value }, { http }) => acknowledge(await http("PUT", `/${key}`, value), 201) },
      /'write' gave no result for a key that exists.*→ 200.*although the change was made/,
    ],
    [
      "knows only the status for a key that exists",
      correct,
      { write: async ({ key, value }, { http }) => acknowledge(await http("PUT", `/${key}`, value), 200) },
      /'write' gave no result for a new key.*→ 201/,
    ],
    [
      "knows only the status for deleting a missing key",
      correct,
      { delete: async ({ key }, { http }) => acknowledge(await http("DELETE", `/${key}`), 404) },
      /'delete' gave no result for a key that exists.*→ 204/,
    ],
    [
      "deletes at a wrong path",
      correct,
      { delete: async ({ key }, { http }) => acknowledge(await http("DELETE", `/keys/${key}`), 204, 404) },
      /'delete' gave .*→ 404.*the change was not made/,
    ],
    [
      "cuts a long value off",
      correct,
      {
        async read({ key }, { http }) {
          const { status, text } = await http("GET", `/${key}`);
          return { ok: true, value: status === 200 ? text.slice(0, 1024) : null };
        },
      },
      /'read' gave .* 2000 bytes, although the reply has all of the value/,
    ],
    ["takes 503 for a missing key", failingReads("503 loading"), { read: elseMissing }, /took an error.*503 loading/],
    ["takes 500 for a missing key", failingReads("500 oops"), { read: elseMissing }, /took an error.*500 oops/],
    [
      "takes an error page for a missing key",
      failingReads(`500 <!DOCTYPE HTML>\n<html><head><style>${"p {} ".repeat(50)}</style></head><p>No space left</p>`),
      { read: elseMissing },
      /took an error.*500 No space left/,
    ],
    [
      "takes a broken connection for a missing key",
      failingReads(""),
      { read: (read, client) => elseMissing(read, client).catch(() => ({ ok: true, value: null })) },
      /'read' took an error/,
    ],
    [
      "takes 503 for a deletion",
      ({ method, key }) => (method === "DELETE" && isOfClient(key) ? "503 loading" : undefined),
      { delete: async ({ key }, { http }) => acknowledge(await http("DELETE", `/${key}`), 204, 404, 503) },
      /'delete' took an error/,
    ],
    ["draws a random id", correct, { write: () => Promise.resolve({ failed: `${Math.random()}` }) }, /random.*callId/],
  ])("%s", async (_, handler, adapter, words) => {
    expect((await runServer(handler, adapter)).refusal).toMatch(words);
  });
});

describe("an adapter is neither refused nor warned of if its server", () => {
  test.each<Row>([
    ["is ordinary", correct, {}],
    ["refuses long values", ({ body }) => (body.length > 100 ? "413 too long" : undefined), {}],
    ["closes the connection at a long value", ({ body }) => (body.length > 100 ? "" : undefined), {}],
    [
      "refuses long values with a reply at which the adapter throws",
      ({ body, serve }) => (body.length > 100 ? "413 too long" : serve().replace(/^(20\d) $/, "$1 true")),
      {
        write: async ({ key, value }, { http }) =>
          JSON.parse((await http("PUT", `/${key}`, value)).text) === true ? { ok: true } : undefined,
      },
    ],
    [
      "has no such key, and is busy when the adapter looks in a second place",
      ({ key }) => (key.startsWith("old/") && isOfClient(key.slice(4)) ? "503 loading" : undefined),
      {
        async read(read, client) {
          const first = await client.http("GET", `/${read.key}`);
          if (first.status === 200) return { ok: true, value: first.text };
          return elseMissing({ ...read, key: `old/${read.key}` }, client);
        },
      },
    ],
    ["refuses to overwrite", ({ method, key, data }) => (method === "PUT" && data.has(key) ? "409 " : undefined), {}],
    [
      "says 500 for a missing key",
      ({ serve }) => serve().replace(/^404/, "500"),
      { read: elseMissing, delete: undefined },
    ],
  ])("%s", async (_, handler, adapter) => {
    const { refusal, warned, report } = await runServer(handler, adapter);
    expect({ refusal, warned, findings: report.findings }).toEqual({ refusal: undefined, warned: [], findings: [] });
  });

  test("says 500 only for a deleted key", async () => {
    const written = new Set<string>();
    const handler: Handler = ({ method, key, data }) => {
      if (method === "PUT") written.add(key);
      return method === "GET" && written.has(key) && !data.has(key) ? "500 deleted" : undefined;
    };
    expect((await runServer(handler, { read: elseMissing })).report.verdict).toBe("holds");
  });
});

test(
  "a server that deletes nothing is blamed, and the story has its replies beside the adapter's results",
  { tags: ["slow"] },
  async () => {
    const run = await runServer(({ method }) => (method === "DELETE" ? "204 " : undefined));
    expect(run.warned).toEqual([expect.stringMatching(/^change-not-shown delete DELETE .* → 204; GET .* → 200 trial/)]);
    const story = await tell(run);
    const deleted = saying("event-client-changed", { op: "delete", key: /\w/, node: /\w+/ });
    expect(story).toMatch(pattern`${deleted} \(DELETE /\w → 204\)`);
    const read = saying("event-client-found", { op: "read", key: /\w/, value: /(\w1)/, node: /\w+/ });
    expect(story).toMatch(pattern`${read} \(GET /\w → 200 \1`);
  },
);

test("many unknown outcomes without a fault get a warning with an example, and limit the verdict", async () => {
  const { warned, refusal, report } = await runServer(({ method, key, serve }) =>
    method === "PUT" && isOfClient(key) ? serve().replace(/^\d+/, "202") : undefined,
  );
  expect(refusal).toBeUndefined();
  expect(warned).toEqual([expect.stringMatching(/^unknown-outcomes write PUT .* → 202/)]);
  expect(findMissedGoals(report.tested, "results")).toEqual(["write"]);
  expect(findMissedGoals((await runServer(correct)).report.tested, "results")).toEqual([]);
});

test.each(["~trial-1", "~trial-2", "c"])("a handler's panic at the key %s is a finding with its stack", async (at) => {
  const run = await runServer(({ method, key, listener }) => {
    if (method !== "DELETE" || key !== at) return undefined;
    listener.recovered({ part: "handler", error: "nil map", frames: ["main.commit", "main.serve"] });
    return "";
  });
  expect(run.report.findings.map(({ kind }) => kind)).toEqual(["handler-panicked"]);
  expect(await tell(run)).toMatch(`DELETE /${at}`);
  expect(await tell(run)).toMatch(
    saying("event-handler-panicked", { error: "nil map", frames: "main.commit ← main.serve" }),
  );
});

test(
  "clients skip the nodes that are not listed, and each call has its own id and each node its files",
  { tags: ["slow"] },
  async () => {
    const asked = new Set<string>();
    const ids: number[] = [];
    const { report } = await runServer(
      ({ node, given }) => void asked.add(`${node} ${Buffer.from(given.files.get("/data/name")).toString()}`),
      {
        nodes: 3,
        clients: ["n1", "n2"],
        env: ({ index }) => ({ PORT: index === 0 ? "81" : "80" }),
        files: ({ id }) => ({ name: `of ${id}` }),
        read(read, client) {
          ids.push(client.callId);
          return elseMissing(read, client);
        },
      },
    );
    expect(report.verdict).toBe("holds");
    expect([...asked].sort()).toEqual(["n1 of n1", "n2 of n2"]);
    expect(ids).toEqual([...new Set(ids)]);
  },
);

test("a server that needs some seconds before it passes the adapter check gets no warning", async () => {
  let attempts = 0;
  const { warned, refusal } = await runServer(() => (++attempts <= 40 ? "400 bad key" : undefined));
  expect(warned).toEqual([]);
  expect(refusal).toBeUndefined();
});
