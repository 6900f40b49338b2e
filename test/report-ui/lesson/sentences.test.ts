// @module-tag slow
import { describe, expect, test } from "vitest";
import type { FoundRuns } from "../../../report-ui/lesson/hunt.ts";
import { parseLessons, type Lesson } from "../../../report-ui/lesson/lesson.ts";
import { slidesOf } from "../../../report-ui/lesson/slides.ts";
import { readLessons } from "../../../tooling/build-page.js";
import { find } from "./node-engine.ts";
import { factsOf, type Facts } from "./slide-facts.ts";

/** What a slide says, as pairs of what the run shows and what the sentences need. */
type Said = (facts: Facts) => readonly (readonly [shown: unknown, said: unknown])[];

const [CUT, ELECTED, VOTER, OLD, NEW] = [
  "{cut.host}",
  "{elected.host}",
  "{refused.from}",
  "{frozen.host}",
  "{filled.host}",
];
const [FIRST, SECOND, MERGED] = ["L0 a=1 b=1 c=1", "L0 a=2 d=1 e=1", "L1 a=2 b=1 c=1 d=1 e=1"];
const TABLE = "{table.path}";

/** For each lesson, the state of its data that the explanation relies on, and what each of its steps says. */
const SAID: Readonly<Record<string, { readonly data: string; readonly steps: Readonly<Record<string, Said>> }>> = {
  "lsm-tree": {
    data: "safe",
    steps: {
      first: (f) => [
        [
          [f.log(), f.memory()],
          ["c=1", "c=1"],
        ],
      ],
      sorted: (f) => [
        [
          [f.log(), f.memory()],
          ["c=1 a=1 b=1", "a=1 b=1 c=1"],
        ],
      ],
      flushing: (f) => [
        [
          [f.store("primary").frozen.length, f.memory(), f.tables("writing").length],
          [3, "", 1],
        ],
      ],
      table: (f) => [
        [
          [f.tables("live"), f.log()],
          [[FIRST], "e=1"],
        ],
      ],
      twice: (f) => [
        [
          [f.tables("live"), f.log(), f.memory()],
          [[FIRST], "e=1 a=2", "a=2 e=1"],
        ],
      ],
      newest: (f) => [
        [
          [f.client("alice"), f.events("table-opened")],
          ["read a=2 ok", []],
        ],
      ],
      older: (f) => [
        [
          [f.client("alice"), f.events("table-opened").length],
          ["read b=1 ok", 1],
        ],
      ],
      merging: (f) => [
        [
          [f.tables("merging"), f.tables("writing")],
          [[FIRST, SECOND], ["L1"]],
        ],
      ],
      done: (f) => [
        [
          [f.tables("live"), f.tables("deleted").length],
          [[MERGED], 2],
        ],
      ],
    },
  },
  "write-path": {
    data: "safe",
    steps: {
      cached: (f) => [
        [
          [f.cell("primary", "x=1")?.state, f.client("alice")],
          ["unsynced", "write x=1 waiting"],
        ],
      ],
      answered: (f) => {
        const arrived = f.events("message-delivered", "primary").at(-1)?.time ?? NaN;
        const forTheDisk = (f.stop("synced").time - arrived) / (f.stop("answered").time - f.stop("asked").time);
        return [
          [
            [f.cell("primary", "x=1")?.state, f.client("alice")],
            ["durable", "write x=1 ok"],
          ],
          [forTheDisk > 0.5, true],
        ];
      },
      second: (f) => [
        [
          [f.cell("primary", "y=2")?.state, f.client("alice")],
          ["unsynced", "write y=2 waiting"],
        ],
      ],
      dark: (f) => [
        [
          [f.roles, f.memory(), f.log()],
          [["off"], "", "x=1"],
        ],
      ],
      kept: (f) => [
        [
          [f.tables("live"), f.client("bob")],
          [["L0 x=1"], "read x=1 ok"],
        ],
      ],
      missing: (f) => [
        [
          [f.client("alice"), f.client("bob")],
          ["write y=2 unknown", "read y ok"],
        ],
      ],
    },
  },
  "compaction-crash": {
    data: "safe",
    steps: {
      due: (f) => [
        [
          [f.tables("live"), f.log(), f.memory()],
          [[FIRST, SECOND], "f=1", "f=1"],
        ],
      ],
      writing: (f) => [
        [
          [f.tables("merging"), f.tables("writing")],
          [[FIRST, SECOND], ["L1"]],
        ],
      ],
      dark: (f) => [
        [
          [f.tables("live"), f.tables("unfinished").length, f.log()],
          [[FIRST, SECOND], 1, "f=1"],
        ],
        [f.events("file-synced").filter(({ data }) => data["path"] === f.named("{writing.path}")), []],
      ],
      opened: (f) => [
        [
          [f.tables("live"), f.tables("unfinished")],
          [[FIRST, SECOND, "L0 f=1"], []],
        ],
      ],
      rewriting: (f) => [
        [
          [f.tables("merging"), f.tables("live")],
          [[FIRST, SECOND], ["L1 f=1"]],
        ],
        [f.named("{rewriting.path}") === f.named("{writing.path}"), false],
      ],
      again: (f) => [
        [
          [f.tables("obsolete").length, f.tables("live")],
          [2, [MERGED, "L1 f=1"]],
        ],
      ],
      read: (f) => [
        [
          [f.tables("deleted").length, f.tables("live"), f.client("bob")],
          [2, [MERGED, "L1 f=1"], "read a=2 ok"],
        ],
      ],
    },
  },
  "vanishing-table": {
    data: "broken",
    steps: {
      flushed: (f) => [
        [
          [f.tables("live"), f.tables("live", "replica-1"), f.memory("replica-1")],
          [[FIRST], [], ""],
        ],
      ],
      listed: (f) => [
        [
          [f.file(TABLE)?.holders, f.events("table-opened", "replica-1")],
          [["primary", "replica-1"], []],
        ],
      ],
      merged: (f) => [
        [
          [f.tables("merging"), f.tables("live", "replica-1")],
          [[FIRST, SECOND], [FIRST]],
        ],
      ],
      deleted: (f) => [
        [
          [f.file(TABLE)?.state, f.file(TABLE)?.holders],
          ["gone", ["replica-1"]],
        ],
        // Two replies to wrong answers rely on these.
        [f.events("table-opened", "replica-1"), []],
        [f.events("message-delivered", "replica-1").filter(({ data }) => data["from"] === "primary"), []],
      ],
      failed: (f) => [
        [
          [f.client("reader"), f.named("{failed.code}"), f.tables("live")],
          ["read b failed", "table-missing", [MERGED]],
        ],
      ],
      "1.read": (f) => [
        [f.events("message-delivered", "primary").some(({ data }) => data["from"] === "replica-1"), true],
        [
          [f.client("reader"), f.tables("obsolete"), f.file("/db/{kept.file}")?.holders],
          ["read b=1 ok", [FIRST], ["replica-1"]],
        ],
      ],
    },
  },
  "shared-disk": {
    data: "allowed",
    steps: {
      first: (f) => [
        [
          [f.value("primary", "x"), f.value("replica-1", "x"), f.file("/db/{opened.file}")?.holders],
          ["old", "old", ["primary", "replica-1"]],
        ],
      ],
      written: (f) => [
        [
          [f.log(), f.memory(), f.client("writer")],
          ["c=1 x=new", "c=1 x=new", "write x=new ok"],
        ],
      ],
      outdated: (f) => [
        [
          [f.memory("replica-1"), f.memory(), f.client("reader")],
          ["", "c=1 x=new", "read x=old ok"],
        ],
      ],
      "1.read": (f) => [
        [
          [f.memory("replica-1"), f.client("reader"), f.scene.disks.length],
          ["c=1 x=new", "read x=new ok", 1],
        ],
      ],
    },
  },
  acknowledgement: {
    data: "allowed",
    steps: {
      copied: (f) => [[f.copies("x=1"), 3]],
      written: (f) => [
        [
          [f.sides, f.copies("x=2"), f.cell(CUT, "x=2")?.state, f.client("writer")],
          [[1, 2], 1, "durable", "write x=2 ok"],
        ],
      ],
      dark: (f) => [
        [
          [f.node(CUT).power, f.log(CUT)],
          ["off", "x=1 x=2"],
        ],
      ],
      promoted: (f) => [
        [
          [f.log("{promoted.host}"), f.node("{promoted.host}").role],
          ["x=1", "primary"],
        ],
        [Number(f.named("{promoted.epoch}")) > 2, true],
      ],
      rewound: (f) => [
        [
          [f.node(CUT).role, f.log(CUT)],
          ["replica", "x=1"],
        ],
      ],
      read: (f) => [
        [
          [f.copies("x=2"), f.client("writer"), f.client("reader")],
          [0, "write x=2 ok", "read x=1 ok"],
        ],
      ],
      "2.unconfirmed": (f) => [
        [
          [f.copies("x=2"), f.client("writer")],
          [1, "write x=2 waiting"],
        ],
        [
          f.run.recording.records.filter(({ host, data }) => host === "writer" && data.kind === "client-answered")
            .length,
          1,
        ],
      ],
    },
  },
  election: {
    data: "safe",
    steps: {
      heartbeat: (f) => [
        [
          [f.roles, f.node("{heartbeat.from}").role],
          [["follower", "follower", "leader"], "leader"],
        ],
      ],
      written: (f) => [
        [
          [f.sides, f.copies("x=2"), f.log(CUT), f.client("alice")],
          [[1, 2], 2, "x=1", "write x=2 ok"],
        ],
      ],
      silent: (f) => [
        [
          [f.sides, f.roles, f.log(CUT)],
          [[3], ["follower", "follower", "off"], "x=1"],
        ],
      ],
      timeout: (f) => [
        [
          [f.node(CUT).role, f.node(VOTER).role],
          ["pre-candidate", "follower"],
        ],
      ],
      refused: (f) => [
        [
          [f.log(CUT), f.log(VOTER), f.node(VOTER).role],
          ["x=1", "x=1 x=2", "follower"],
        ],
      ],
      candidate: (f) => [
        [
          [f.store(VOTER).term, f.store(VOTER).ballots],
          [(f.store(CUT).term ?? NaN) + 1, { cast: 1, voters: 3 }],
        ],
      ],
      elected: (f) => [
        [
          [f.node(VOTER).role, f.store(VOTER).ballots],
          ["leader", { cast: 2, voters: 3 }],
        ],
      ],
      read: (f) => [
        [
          [f.log(CUT), f.client("bob")],
          ["x=1 x=2", "read x=2 ok"],
        ],
      ],
    },
  },
  "minority-partition": {
    data: "safe",
    steps: {
      copied: (f) => [
        [
          [f.copies("x=1"), f.cell(CUT, "x=1")?.committed],
          [5, true],
        ],
      ],
      cut: (f) => [
        [
          [f.sides, f.node(CUT).role],
          [[2, 3], "leader"],
        ],
        [f.scene.sides.find(({ hosts }) => hosts.includes(f.named(CUT)))?.hosts.length, 2],
      ],
      refused: (f) => [
        [
          [f.copies("x=2"), f.cell(CUT, "x=2")?.committed, f.client("alice")],
          [2, false, "write x=2 unknown"],
        ],
      ],
      resigned: (f) => [[f.roles.includes("leader"), false]],
      elected: (f) => [
        [
          [f.node(ELECTED).role, f.store(ELECTED).ballots],
          ["leader", { cast: 3, voters: 5 }],
        ],
      ],
      answered: (f) => {
        const termAt = (host: string): string =>
          String(f.store(host).log?.find(({ index }) => String(index) === f.named("{resigned.last}"))?.term);
        return [
          [
            [f.copies("x=3"), f.cell(ELECTED, "x=3")?.committed, f.client("bob")],
            [3, true, "write x=3 ok"],
          ],
          [
            [termAt(CUT), termAt(ELECTED)],
            [f.named("{resigned.term}"), f.named("{elected.term}")],
          ],
          [String(f.cell(CUT, "x=2")?.index), f.named("{resigned.last}")],
        ];
      },
      heard: (f) => [
        [
          [f.sides, f.store(CUT).term, f.log(CUT)],
          [[5], f.store(ELECTED).term, "x=1 x=2"],
        ],
      ],
      truncated: (f) => [
        [
          [f.log(CUT), f.client("alice")],
          ["x=1", "write x=2 unknown"],
        ],
        [f.events("mark-reached", CUT).at(-1)?.data["mark"], "conflicting-suffix-truncated"],
      ],
      read: (f) => [
        [
          [f.scene.nodes.map(({ host }) => f.log(host)), f.client("bob")],
          [f.scene.nodes.map(() => "x=1 x=3"), "read x=3 ok"],
        ],
      ],
    },
  },
  "local-read": {
    data: "broken",
    steps: {
      copied: (f) => [[f.scene.nodes.map(({ host }) => f.value(host, "x")), ["old", "old", "old"]]],
      cut: (f) => [
        [
          [f.sides, f.node(CUT).role],
          [[1, 2], "follower"],
        ],
      ],
      applied: (f) => [
        [
          [f.copies("x=new"), f.cell("{written.node}", "x=new")?.committed, f.client("writer")],
          [2, true, "write x=new ok"],
        ],
      ],
      read: (f) => [
        [
          [f.log(CUT), f.client("reader")],
          ["x=old", "read x=old ok"],
        ],
      ],
      "2.waiting": (f) => [
        [
          [f.named("{waiting.name}"), f.client("reader")],
          [expect.stringContaining("ReadIndex"), "read x waiting"],
        ],
      ],
      "2.read": (f) => [
        [
          [f.sides, f.value(CUT, "x"), f.client("reader")],
          [[3], "new", "read x=new ok"],
        ],
      ],
    },
  },
  choose: {
    data: "safe",
    steps: {
      copied: (f) => [
        [
          [f.copies("order=tea"), f.client("shop")],
          [3, "write order=tea ok"],
        ],
      ],
      dark: (f) => [
        [
          [f.roles, f.copies("order=tea")],
          [["off", "replica", "replica"], 3],
        ],
      ],
      refused: (f) => [
        [
          [f.roles, f.client("shop")],
          [["off", "replica", "replica"], "write order=cake unknown"],
        ],
      ],
      promoted: (f) => [
        [
          [f.roles, f.events("epoch-promised").at(-1)?.data["by"]],
          [["off", "primary", "replica"], expect.stringContaining("operator")],
        ],
      ],
      resumed: (f) => [
        [
          [f.log("{promoted.host}"), f.client("shop")],
          ["order=tea order=soup", "write order=soup ok"],
        ],
      ],
      "3.elected": (f) => [[f.store(ELECTED).ballots, { cast: 2, voters: 3 }]],
      "3.resumed": (f) => [
        [
          [f.client("shop"), f.events("client-refused")],
          ["write order=cake ok", []],
        ],
      ],
    },
  },
  "shard-move": {
    data: "safe",
    steps: {
      calm: (f) => [
        [
          [f.scene.ranges.map(({ from }) => from), f.value(OLD, "pear"), f.value(NEW, "pear"), f.value(NEW, "apple")],
          [["", "m"], "1", null, "1"],
        ],
        // Each node stands above the range of its group.
        [f.scene.nodes.map(({ host }) => f.store(host).group), f.scene.ranges.map(({ group }) => group)],
      ],
      copied: (f) => [
        [f.events("shard-freeze"), []],
        [Math.sign(Number(f.value(OLD, "pear")) - Number(f.value(NEW, "pear") ?? NaN)), 1],
      ],
      asked: (f) => [
        [
          [f.events("shard-freeze", OLD).length, f.client("alice")],
          [1, f.named("write pear={asked.value} waiting")],
        ],
      ],
      refused: (f) => [
        [
          [f.named("{refused.from}"), f.log(OLD).includes(f.named("pear={asked.value}"))],
          [f.named(OLD), false],
        ],
      ],
      switched: (f) => [
        [
          [f.value(NEW, "pear"), String(f.scene.ranges[1]?.group), f.client("alice")],
          [f.value(OLD, "pear"), f.named("{filled.group}"), f.named("write pear={asked.value} waiting")],
        ],
      ],
      settled: (f) => [
        [
          [f.value(OLD, "pear"), f.value(NEW, "pear"), f.named("{redirected.from}")],
          [null, f.named("{asked.value}"), f.named(OLD)],
        ],
      ],
    },
  },
};

/** Returns what the run of a lesson shows at its steps, and what they say. A step that nobody has checked makes them differ. */
function compare(lesson: Lesson, found: FoundRuns): { readonly shown: unknown; readonly said: unknown } {
  const { data, steps = {} } = SAID[lesson.id] ?? {};
  const slides = slidesOf(lesson, found).filter(({ kind }) => kind === "step");
  const pairs = slides.map((slide) => [slide.id, steps[slide.id]?.(factsOf(slide)) ?? []] as const);
  const side = (which: 0 | 1) => Object.fromEntries(pairs.map(([id, all]) => [id, all.map((pair) => pair[which])]));
  return {
    shown: { order: slides.map(({ id }) => id), data: found.own.outcome.data.state, ...side(0) },
    said: { order: Object.keys(steps), data, ...side(1) },
  };
}

describe.each(parseLessons(readLessons()))("the lesson $id", (lesson) => {
  test("says at each step what its run shows", async () => {
    const { shown, said } = compare(lesson, await find(lesson));
    expect(shown).toEqual(said);
  });

  test("still does when the reader asks for other seeds", async () => {
    let found = await find(lesson);
    for (let presses = 0; presses < 2; presses++) {
      found = await find(lesson, found.seed + 1);
      const { shown, said } = compare(lesson, found);
      expect(shown, `seed ${found.seed}`).toEqual(said);
    }
  });
});
