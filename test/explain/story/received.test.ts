import { expect, test } from "vitest";
import { toChange } from "../../../explain/story/clues.ts";
import { machinesIn, type Content, type Received } from "../../../explain/story/fact.ts";
import { word } from "../../../explain/story/words/word.ts";
import { render } from "../../../messages/render.ts";

const names = [
  { of: "key", real: "a", plain: "x" },
  { of: "value", real: "node-3", plain: "1" },
] as const;

function received(name: string, body: Content["body"], carries: Content["carries"] = []): Received {
  const data = { kind: "message-delivered", from: "node-1", name, aboutType: name.split(" ")[0] };
  const content = { kind: "content", data, body, carries } as Content;
  return { kind: "received", host: "node-2", from: "node-1", content, manner: undefined, age: 1 };
}

const write = { key: "a", value: "node-3" };

test("a message reads as its type and its writes, and then as the fields that add something", () => {
  const messages = [
    received("{key,value} a", write, [toChange(write)]),
    received("{key,value,version} a", { ...write, version: 7 }, [toChange(write)]),
    received("Append", { term: 2, entries: [{ ...write, index: 5 }] }, [toChange(write)]),
    received("Vote", { type: "Vote", term: 2, granted: true }),
    received("{round}", { round: 3 }),
    received("Done", null),
    received("POST /append", 'POST /append HTTP/1.1\r\n\r\n{"key":"text/a","from":17}', [toChange(write)]),
  ];
  expect(messages.map((fact) => render(word(fact, { names })))).toMatchInlineSnapshot(`
    [
      "node-2 got x = 1 from node-1",
      "node-2 got x = 1 from node-1 (version 7)",
      "node-2 got Append with x = 1 from node-1 (term 2, index 5)",
      "node-2 got Vote from node-1 (term 2, granted true)",
      "node-2 got a message from node-1 (round 3)",
      "node-2 got Done from node-1",
      "node-2 got POST /append with x = 1 from node-1 (from 17)",
    ]
  `);
});

test("a name that is both a key and a value gets the plain name of its role", () => {
  const both = [
    { of: "key", real: "a", plain: "x" },
    { of: "value", real: "a", plain: "1" },
  ] as const;
  expect(word(toChange({ key: "a", value: "a" }), { names: both }).params).toEqual({ key: "x", value: "1" });
});

test("a value that looks like a machine gets no lane", () => {
  const fact = received("{key,value} a", write, [toChange(write)]);
  expect(machinesIn(fact, ["node-1", "node-2", "node-3"])).toEqual(["node-2", "node-1"]);
});
