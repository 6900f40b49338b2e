import { expect, test } from "vitest";
import { MILLISECOND } from "../../host/time.ts";
import { describeFault } from "../../explain/describe-fault.ts";
import { say } from "../../messages/render.ts";
import type { Trigger } from "../../runs/faults/trigger.ts";
import { planned } from "../runs/support/faulty-cluster.ts";

test("a fault is described with the kind of message that it holds", () => {
  const fault = planned({ kind: "held-messages", message: "add: ok", only: "sent" });
  expect(describeFault(fault, "en")).toBe(say("en", "planned-held-sent", { kind: "add: ok" }));
});

const synced = say("en", "planned-step-ends", {
  call: say("en", "planned-call-on", { call: "fsync", file: "MANIFEST" }),
});

test.each<[Trigger, string, string]>([
  [
    { step: { message: "vote", edge: "delivered" }, nth: 1 },
    say("en", "planned-at-once", { step: say("en", "planned-step-delivered", { kind: "vote" }) }),
    "收到“vote”消息后立即发生",
  ],
  [
    { step: { call: "fsync", edge: "ends", file: "MANIFEST" }, nth: 3, delay: 20 * MILLISECOND },
    say("en", "planned-delayed", {
      delay: 20 * MILLISECOND,
      step: say("en", "planned-times", { step: synced, nth: 3 }),
    }),
    "第 3 次完成“MANIFEST”上的 fsync 调用后再过 20.000 ms 发生",
  ],
  [
    { step: { event: "role-changed", with: { role: "leader" } }, nth: 1 },
    say("en", "planned-at-once", { step: say("en", "planned-step-event", { event: "role-changed role=leader" }) }),
    "记录“role-changed role=leader”事件后立即发生",
  ],
])("a fault is described with the step that it waits for: %#", (trigger, when, chinese) => {
  const fault = { ...planned({ kind: "pause" }), trigger };
  const words = (["en", "zh-CN"] as const).map((language) => describeFault(fault, language).replaceAll("\u00a0", " "));
  expect(words).toEqual([say("en", "planned-after", { name: "pause", when }), `暂停（${chinese}）`]);
});
