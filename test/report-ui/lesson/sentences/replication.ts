import { expect } from "vitest";
import type { Sentences } from "../slide-facts.ts";

const CUT = "{cut.host}";
const ELECTED = "{elected.host}";
const VOTER = "{refused.from}";
const STOPPED = "{stopped.host}";

export const REPLICATION: Readonly<Record<string, Sentences>> = {
  acknowledgement: {
    data: "allowed",
    steps: {
      "copied: all nodes have the value": (slide) => expect(slide.copies("x=1")).toEqual(3),
      "written: a single copy is confirmed": (slide) => {
        expect(slide.sides).toEqual([1, 2]);
        expect(slide.copies("x=2")).toEqual(1);
        expect(slide.cell(CUT, "x=2")?.state).toEqual("durable");
        expect(slide.client("writer")).toEqual("write x=2 ok");
      },
      "dark: the only copy is offline": (slide) => {
        expect(slide.node(CUT).power).toEqual("off");
        expect(slide.log(CUT)).toEqual("x=1 x=2");
      },
      "promoted: the new primary lacks the write": (slide) => {
        expect(slide.log("{promoted.host}")).toEqual("x=1");
        expect(slide.node("{promoted.host}").role).toEqual("primary");
        expect(slide.events("became-primary")).toHaveLength(2);
      },
      "rewound: the old primary drops the write": (slide) => {
        expect(slide.node(CUT).role).toEqual("replica");
        expect(slide.log(CUT)).toEqual("x=1");
      },
      "read: the confirmed write is lost": (slide) => {
        expect(slide.copies("x=2")).toEqual(0);
        expect(slide.client("writer")).toEqual("write x=2 ok");
        expect(slide.client("reader")).toEqual("read x=1 ok");
      },
      "2.unconfirmed: a single copy is never confirmed": (slide) => {
        expect(slide.copies("x=2")).toEqual(1);
        expect(slide.client("writer")).toEqual("write x=2 waiting");
        expect(
          slide.run.recording.records.filter(({ host, data }) => host === "writer" && data.kind === "client-answered")
            .length,
        ).toEqual(1);
      },
    },
  },
  election: {
    data: "safe",
    steps: {
      "heartbeat: the leader sends heartbeats": (slide) => {
        expect(slide.roles).toEqual(["follower", "follower", "leader"]);
        expect(slide.node("{heartbeat.from}").role).toEqual("leader");
      },
      "written: one follower misses a write": (slide) => {
        expect(slide.sides).toEqual([1, 2]);
        expect(slide.copies("x=2")).toEqual(2);
        expect(slide.log(CUT)).toEqual("x=1");
        expect(slide.client("alice")).toEqual("write x=2 ok");
      },
      "silent: the leader is off": (slide) => {
        expect(slide.sides).toEqual([3]);
        expect(slide.roles).toEqual(["follower", "follower", "off"]);
        expect(slide.log(CUT)).toEqual("x=1");
      },
      "timeout: the node that is behind asks first": (slide) => {
        expect(slide.node(CUT).role).toEqual("pre-candidate");
        expect(slide.node(VOTER).role).toEqual("follower");
      },
      "refused: the voter has the longer log": (slide) => {
        expect(slide.log(CUT)).toEqual("x=1");
        expect(slide.log(VOTER)).toEqual("x=1 x=2");
        expect(slide.node(VOTER).role).toEqual("follower");
      },
      "candidate: the voter stands in a new term": (slide) => {
        expect(slide.store(VOTER).term).toEqual((slide.store(CUT).term ?? NaN) + 1);
        expect(slide.store(VOTER).ballots).toEqual({ cast: 1, voters: 3 });
      },
      "elected: two of three votes win": (slide) => {
        expect(slide.node(VOTER).role).toEqual("leader");
        expect(slide.store(VOTER).ballots).toEqual({ cast: 2, voters: 3 });
      },
      "read: the confirmed write survives": (slide) => {
        expect(slide.log(CUT)).toEqual("x=1 x=2");
        expect(slide.client("bob")).toEqual("read x=2 ok");
      },
    },
  },
  "minority-partition": {
    data: "safe",
    steps: {
      "copied: all five have the value": (slide) => {
        expect(slide.copies("x=1")).toEqual(5);
        expect(slide.cell(CUT, "x=1")?.committed).toEqual(true);
      },
      "cut: the leader is in the minority": (slide) => {
        expect(slide.sides).toEqual([2, 3]);
        expect(slide.node(CUT).role).toEqual("leader");
        expect(slide.scene.sides.find(({ hosts }) => hosts.includes(slide.named(CUT)))?.hosts.length).toEqual(2);
      },
      "refused: two copies do not commit": (slide) => {
        expect(slide.copies("x=2")).toEqual(2);
        expect(slide.cell(CUT, "x=2")?.committed).toEqual(false);
        expect(slide.client("alice")).toEqual("write x=2 unknown");
      },
      "resigned: nobody leads": (slide) => expect(slide.roles.includes("leader")).toEqual(false),
      "elected: three of five votes win": (slide) => {
        expect(slide.node(ELECTED).role).toEqual("leader");
        expect(slide.store(ELECTED).ballots).toEqual({ cast: 3, voters: 5 });
      },
      "answered: two terms have an entry at the same index": (slide) => {
        const termAt = (host: string): string =>
          String(slide.store(host).log?.find(({ index }) => String(index) === slide.named("{resigned.last}"))?.term);
        expect(slide.copies("x=3")).toEqual(3);
        expect(slide.cell(ELECTED, "x=3")?.committed).toEqual(true);
        expect(slide.client("bob")).toEqual("write x=3 ok");
        expect(termAt(CUT)).toEqual(slide.named("{resigned.term}"));
        expect(termAt(ELECTED)).toEqual(slide.named("{elected.term}"));
        expect(String(slide.cell(CUT, "x=2")?.index)).toEqual(slide.named("{resigned.last}"));
      },
      "heard: the old leader learns the new term": (slide) => {
        expect(slide.sides).toEqual([5]);
        expect(slide.store(CUT).term).toEqual(slide.store(ELECTED).term);
        expect(slide.log(CUT)).toEqual("x=1 x=2");
      },
      "truncated: the uncommitted entry is dropped": (slide) => {
        expect(slide.log(CUT)).toEqual("x=1");
        expect(slide.client("alice")).toEqual("write x=2 unknown");
        expect(slide.events("mark-reached", CUT).at(-1)?.data["mark"]).toEqual("conflicting-suffix-truncated");
      },
      "read: all logs agree": (slide) => {
        expect(slide.scene.nodes.map(({ host }) => slide.log(host))).toEqual(slide.scene.nodes.map(() => "x=1 x=3"));
        expect(slide.client("bob")).toEqual("read x=3 ok");
      },
    },
  },
  "local-read": {
    data: "broken",
    steps: {
      "copied: all nodes have the value": (slide) => expect(slide.values("x")).toEqual(["old", "old", "old"]),
      "cut: a follower is cut off": (slide) => {
        expect(slide.sides).toEqual([1, 2]);
        expect(slide.node(CUT).role).toEqual("follower");
      },
      "applied: the majority commits": (slide) => {
        expect(slide.copies("x=new")).toEqual(2);
        expect(slide.cell("{written.node}", "x=new")?.committed).toEqual(true);
        expect(slide.client("writer")).toEqual("write x=new ok");
      },
      "read: the follower returns the old value": (slide) => {
        expect(slide.log(CUT)).toEqual("x=old");
        expect(slide.client("reader")).toEqual("read x=old ok");
      },
      "2.waiting: the follower asks the leader": (slide) => {
        expect(slide.named("{waiting.name}")).toEqual(expect.stringContaining("ReadIndex"));
        expect(slide.client("reader")).toEqual("read x waiting");
      },
      "2.read: the read is late but right": (slide) => {
        expect(slide.sides).toEqual([3]);
        expect(slide.value(CUT, "x")).toEqual("new");
        expect(slide.client("reader")).toEqual("read x=new ok");
      },
    },
  },
  choose: {
    data: "safe",
    steps: {
      "copied: all nodes have the order": (slide) => {
        expect(slide.copies("order=tea")).toEqual(3);
        expect(slide.client("shop")).toEqual("write order=tea ok");
      },
      "dark: both replicas have every order": (slide) => {
        expect(slide.roles).toEqual(["off", "replica", "replica"]);
        expect(slide.copies("order=tea")).toEqual(3);
      },
      "refused: no replica takes over": (slide) => {
        expect(slide.roles).toEqual(["off", "replica", "replica"]);
        expect(slide.client("shop")).toEqual("write order=cake unknown");
      },
      "promoted: a person promotes a replica": (slide) => {
        expect(slide.roles).toEqual(["off", "primary", "replica"]);
        expect(slide.events("epoch-promised").at(-1)?.data["by"]).toEqual(expect.stringContaining("operator"));
      },
      "resumed: only the unconfirmed order is missing": (slide) => {
        expect(slide.log("{promoted.host}")).toEqual("order=tea order=soup");
        expect(slide.client("shop")).toEqual("write order=soup ok");
      },
      "3.elected: two of three votes win": (slide) =>
        expect(slide.store(ELECTED).ballots).toEqual({ cast: 2, voters: 3 }),
      "3.resumed: no order is refused": (slide) => {
        expect(slide.client("shop")).toEqual("write order=cake ok");
        expect(slide.events("client-refused")).toEqual([]);
      },
    },
  },
  lease: {
    data: "allowed",
    steps: {
      "leased: the leader answers without asking": (slide) => {
        expect(slide.client("bob")).toEqual("read x=old ok");
        expect(slide.decisions("read-index")).toEqual([]);
      },
      "stopped: the leader is cut off and suspended": (slide) => {
        expect(slide.sides).toEqual([1, 2]);
        expect(slide.node("{valid.host}").power).toEqual("paused");
      },
      "written: a new leader confirms a new value": (slide) => {
        expect(slide.node(ELECTED).role).toEqual("leader");
        expect(slide.client("bob")).toEqual("write x=new ok");
      },
      "read: a stopped clock keeps the lease valid": (slide) => {
        expect(slide.named("{woken.clock}")).toEqual("stopped");
        expect(slide.decisions("lease", STOPPED).map((data) => data["outcome"])).toEqual(["valid", "valid"]);
        expect(slide.sides).toEqual([1, 2]);
        expect(slide.log(STOPPED)).toEqual("x=old");
        expect(slide.client("alice")).toEqual("read x=old ok");
      },
      "fenced: the write of the older term gets no second copy": (slide) => {
        expect(slide.named("{fenced.from} {fenced.ownTerm}")).toEqual(slide.named("{stopped.host} {elected.term}"));
        expect(slide.log(STOPPED)).toEqual("x=old x=late");
        expect(slide.copies("x=late")).toEqual(1);
        expect(slide.fenced).toContainEqual({
          kind: "append-request",
          from: slide.named(STOPPED),
          to: slide.named("{fenced.host}"),
          term: slide.store(STOPPED).term,
          receiverTerm: slide.store(ELECTED).term,
        });
      },
      "repaired: the unconfirmed write is dropped": (slide) => {
        expect(slide.node(STOPPED).role).toEqual("follower");
        expect(slide.copies("x=late")).toEqual(0);
        expect(slide.fenced).toEqual([]);
        expect(slide.client("alice")).toEqual("write x=late unknown");
        expect(slide.values("x")).toEqual(["new", "new", "new"]);
      },
      "1.read: the old leader gets the read, and cannot answer": (slide) => {
        expect(
          slide
            .events("message-dropped")
            .some(
              ({ data, index }) => index > slide.stop("woken").index && data["from"] === slide.named("{woken.host}"),
            ),
        ).toEqual(true);
        expect(slide.node("{woken.host}").role).toEqual("leader");
        expect(slide.named("{read.code}")).toEqual("timeout");
      },
    },
  },
  retry: {
    data: "safe",
    steps: {
      "counted: all nodes count one payment": (slide) => expect(slide.values("paid")).toEqual(["1", "1", "1"]),
      "timeout: the payment counts, but the shop does not know": (slide) => {
        expect(slide.values("paid")).toEqual(["2", "2", "2"]);
        expect(slide.named("{timeout.outcome} {timeout.code}")).toEqual("unknown timeout");
      },
      "twice: a new ID counts again": (slide) => {
        expect(slide.named("{anew.change}")).not.toBe(slide.named("{applied.change}"));
        expect(slide.client("shop")).toEqual("read-counter paid=3 ok");
        expect(slide.requests.slice(1).join()).toEqual(slide.named("{applied.change} applied,{anew.change} applied"));
      },
      "waiting: the next payment counts without an answer": (slide) => {
        expect(slide.values("paid")).toEqual(["4", "4", "4"]);
        expect(slide.client("shop")).toEqual("increment paid=1 waiting");
      },
      "once: the same ID is confirmed, and adds nothing": (slide) => {
        expect(slide.values("paid")).toEqual(["4", "4", "4"]);
        expect(slide.client("shop")).toEqual("increment paid=1 ok");
        expect(slide.requests.slice(3).join()).toEqual(slide.named("{next.change} applied,{next.change} skipped"));
      },
    },
  },
};
