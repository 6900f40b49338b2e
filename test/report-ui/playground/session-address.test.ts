import { expect, test } from "vitest";
import { sessionOf, settingsOf } from "../../../report-ui/playground/session-address.ts";
import { MODES, newSession, type Session } from "../../../report-ui/playground/session.ts";
import { formatRoute, parseRoute } from "../../../report-ui/shell/route.ts";

test("a session survives its address", () => {
  const session: Session = {
    ...newSession("wal-stream:semi", 5),
    acts: [
      { at: 1, kind: "read-replica", key: "y" },
      { at: 2, kind: "cut", host: "node-5", other: "node-1" },
      { at: 3, kind: "off", host: "node-1" },
      { at: 4, kind: "operate", host: "node-2", action: "promote-anyway" },
      { at: 5, kind: "repair" },
    ],
  };
  const route = parseRoute(formatRoute({ at: "playground", settings: settingsOf(session) as Record<string, string> }));
  expect(sessionOf(("settings" in route && route.settings) || {})).toEqual({ session });
});

test("an address names any mode on offer, or a design for its first mode", () => {
  for (const design of Object.values(MODES).flat())
    expect(sessionOf({ design })).toEqual({ session: newSession(design) });
  expect(sessionOf({ design: "sharded" }).session.design).toBe("sharded:read-index");
});

test.each([
  ["design", "paxos"],
  ["design", "constructor"],
  ["nodes", "1"],
  ["nodes", "1e9"],
  ["until", "601"],
  ["did", "5.off.node-4"],
  ["did", "5.cut.node-1.node-1"],
  ["did", "5.operate.node-1.promote"],
  ["did", "5.wri"],
  ["did", "99000000000.repair"],
])("%s=%s is named as invalid, and a fresh cluster runs instead", (name, value) => {
  expect(sessionOf({ [name]: value })).toEqual({ session: newSession(), invalid: { name, value } });
});
