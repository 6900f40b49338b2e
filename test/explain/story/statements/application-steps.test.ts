import { expect, test } from "vitest";
import type { StoryRecord } from "../../../../explain/facts/events.ts";
import { listChangeSteps } from "../../../../explain/story/statements/application-steps.ts";
import type { ToldRun } from "../../../../explain/story/told-run.ts";

const CHANGES = [
  "insert into bookings values ('k2')",
  "insert into bookings values ('k1')",
  "update bookings set status = 'issued' where id = 2",
];

test("the last change before a kill is a step, although it names its row only by a serial number", () => {
  const exchanges = CHANGES.flatMap((_, place) => [
    { host: "app", data: { kind: "message-sent", number: 2 * place } },
    { host: "db", data: { kind: "message-sent", number: 2 * place + 1 } },
  ]);
  const records = [
    { host: "writer", data: { kind: "client-invoked" } },
    ...exchanges,
    { host: "app", data: { kind: "host-killed" } },
  ].map((record, index) => ({ ...record, index, time: index }) as StoryRecord);
  const statements = CHANGES.map((text, place) => {
    const [request, reply] = [{ firstSent: 2 * place + 1 }, { firstSent: 2 * place + 2 }];
    return { text, request, reply, result: "1", transaction: place };
  });
  const run = {
    trace: { records },
    contentOf: () => undefined,
    askedNodes: ["app"],
    databaseConnections: [{ client: "app", server: "db", address: "app:1", statements }],
  } as unknown as ToldRun;
  const kill = records.at(-1) as StoryRecord;
  const steps = listChangeSteps(run, "k2", kill, [kill.time]);
  expect(steps.map(({ fact }) => fact)).toMatchObject([{ statement: CHANGES[2] }, { statement: CHANGES[0] }]);
});
