import { withoutServices } from "../../wording/message-name.ts";
import { leads } from "../steps/follow-roles.ts";
import { anyOf, TAKEOVER, type Proofs } from "./evidence.ts";

/** Proves why the loss of one machine or disk stopped the writes or destroyed the data. */
export const OUTAGE_PROOFS: Proofs = {
  "story-why-only-node": (t) => t.that(withoutServices(t.sources.machines.nodes).join() === t.text("host")),
  "story-why-no-successor": (t) => {
    const struck = t.at.time - t.number("age");
    for (const host of t.sources.machines.nodes) {
      const roles = t.sources.fields.filter((each) => each.host === host && each.path === "role");
      const before = roles.filter(({ time }) => time < struck).slice(-1);
      const during = roles.filter(({ time }) => time >= struck && time <= t.at.time);
      t.that(host === t.text("host") ? before.some(leads) : ![...before, ...during].some(leads));
    }
  },
  "story-why-successor-unused": (t) => {
    const { host, index } = t.named("takeoverRecord", { host: t.text("successor"), ...TAKEOVER });
    t.that(t.named("attemptRecord", { from: t.text("client"), to: t.text("host") }).index > index);
    const arrival = { kind: "message-delivered", aboutType: t.text("op"), aboutKey: t.text("key") } as const;
    // That no request arrived can be said only if the trace names such requests at all.
    t.find(arrival);
    t.none({ ...arrival, host, from: t.text("client") }, index, t.at.index);
  },
  "story-why-only-disk": (t) => {
    const { host, index } = t.named("wipeRecord", { host: t.text("host"), kind: "disk-wiped" });
    const { nodes, disks } = t.sources.machines;
    t.that((disks.length > 0 ? disks : nodes).join() === host);
    t.find({ host, kind: anyOf("file-synced", "range-synced") }, 0, index);
    t.none({ host: (other) => other !== host, kind: anyOf("file-synced", "range-synced") }, 0, index);
  },
};
