import { expect } from "vitest";
import type { Sentences } from "../slide-facts.ts";

const OLD = "{frozen.host}";
const NEW = "{filled.host}";

export const SHARDING: Readonly<Record<string, Sentences>> = {
  "why-shard": {
    data: "safe",
    steps: {
      "empty: three nodes form one group": (slide) => expect(slide.roles).toEqual(["follower", "follower", "leader"]),
      "first: every node stores the write": (slide) => expect(slide.values("a")).toEqual(["1", "1", "1"]),
      "full: every node stores all three writes": (slide) =>
        expect(slide.storedKeys()).toEqual(["a m z", "a m z", "a m z"]),
      "1.split: each node stores one write": (slide) => {
        expect(slide.scene.ranges.map(({ group }) => group)).toEqual([1, 2, 3]);
        expect(slide.storedKeys()).toEqual(["a", "m", "z"]);
      },
      "1.hot: one node stores all writes of a key": (slide) => {
        expect(slide.storedKeys()).toEqual(["a", "m", "z z z"]);
        expect(slide.value("{hot.node}", "z")).toEqual("3");
      },
    },
  },
  "shard-move": {
    data: "safe",
    steps: {
      "calm: each node stands above the range of its group": (slide) => {
        expect(slide.scene.ranges.map(({ from }) => from)).toEqual(["", "m"]);
        expect(slide.value(OLD, "pear")).toEqual("1");
        expect(slide.value(NEW, "pear")).toEqual(null);
        expect(slide.value(NEW, "apple")).toEqual("1");
        expect(slide.scene.nodes.map(({ host }) => slide.store(host).group)).toEqual(
          slide.scene.ranges.map(({ group }) => group),
        );
      },
      "copied: the copy is behind while writes go on": (slide) => {
        expect(slide.events("shard-freeze")).toEqual([]);
        expect(Math.sign(Number(slide.value(OLD, "pear")) - Number(slide.value(NEW, "pear") ?? NaN))).toEqual(1);
      },
      "asked: the old group closes": (slide) => {
        expect(slide.events("shard-freeze", OLD).length).toEqual(1);
        expect(slide.client("alice")).toEqual(slide.named("write pear={asked.value} waiting"));
      },
      "refused: the old group stores nothing": (slide) => {
        expect(slide.named("{refused.from}")).toEqual(slide.named(OLD));
        expect(slide.log(OLD).includes(slide.named("pear={asked.value}"))).toEqual(false);
      },
      "switched: the range changes its owner": (slide) => {
        expect(slide.value(NEW, "pear")).toEqual(slide.value(OLD, "pear"));
        expect(String(slide.scene.ranges[1]?.group)).toEqual(slide.named("{filled.group}"));
        expect(slide.client("alice")).toEqual(slide.named("write pear={asked.value} waiting"));
      },
      "settled: the new group takes the write": (slide) => {
        expect(slide.value(OLD, "pear")).toEqual(null);
        expect(slide.value(NEW, "pear")).toEqual(slide.named("{asked.value}"));
        expect(slide.named("{redirected.from}")).toEqual(slide.named(OLD));
      },
    },
  },
};
