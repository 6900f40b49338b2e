import fc from "fast-check";
import JSON5 from "json5";
import * as v from "valibot";
import { describe, expect, test } from "vitest";
import { listChangeable, readSystem, readWith } from "../../../evaluation/choice/read-system.ts";
import { fieldAt } from "../../../evaluation/choice/system-fields.ts";
import { placedMembersOf } from "../../../evaluation/sites/sites.ts";
import { systemSchema } from "../../../evaluation/system-schema.ts";
import { isMeasuredAlike } from "../../../evaluation/system.ts";
import { MICROSECOND, MILLISECOND, MINUTE, SECOND } from "../../../host/time.ts";
import { languages, render } from "../../../messages/render.ts";
import { systemFileOf } from "../../../report/choice/system-template.ts";

const APART = { "node-node": "20ms" };
const PAIR = { a: { machines: 2, to: { b: "12ms" } }, b: { machines: 1 } };

const sitesWith = (count: number, site: object) =>
  Object.fromEntries(Array.from({ length: count }, (_, index) => [`s${index}`, site]));

describe("a system file with sites", () => {
  test("states each round trip once, and its clients by weight", () => {
    const { system, defaults, mistakes } = readSystem({
      sites: {
        east: { machines: 2, clients: 3, to: { central: "30ms" } },
        central: { machines: 1, standbys: 1, clients: 1, to: { west: "40ms" } },
        west: { witnesses: 1 },
      },
      roundTrip: { "node-node": "60ms", "within-zone": "1ms" },
      leader: "central",
      needs: { siteLoss: { lost: "1min", of: ["west", ["central", "east"], ["east", "central"]] } },
    });
    expect(mistakes).toEqual([]);
    expect(system.sites?.map(({ clients }) => clients)).toEqual([0.75, 0.25, 0]);
    const trips = system.sites?.map(({ roundTrips }) => roundTrips.map((trip) => trip / MILLISECOND).join(" "));
    expect(trips).toEqual(["1 30 60", "30 1 40", "60 40 1"]);
    expect(system.machines).toMatchObject({ count: 5, copies: 5, shards: 5, zones: 3 });
    expect(system.needs.siteLoss).toEqual({ lostTime: MINUTE, of: [["west"], ["east", "central"]] });
    const members = placedMembersOf(system).map(({ site, role }) => `${site} ${role}`);
    expect(members).toEqual(["central voter", "east voter", "east voter", "central standby", "west witness"]);
    expect(defaults).not.toContain(fieldAt("machines.copies"));
  });

  test("needs no round trip between two offices", () => {
    const sites = { dc: { machines: 3, to: { x: "5ms", y: "9ms" } }, x: { clients: "33%" }, y: { clients: "66%" } };
    const { system, mistakes } = readSystem({ sites });
    expect(mistakes).toEqual([]);
    expect(system.machines.zones).toBe(1);
    expect(system.roundTrip).toMatchObject({ "client-primary": 9 * MILLISECOND, "node-node": 120 * MICROSECOND });
  });

  test("may ask for the loss of any two sites", () => {
    const file = { sites: sitesWith(5, { machines: 1 }), roundTrip: APART, needs: { siteLoss: { of: 2 } } };
    expect(readSystem(file).system.needs.siteLoss?.of?.map(({ length }) => length)).toEqual(Array(10).fill(2));
  });

  test("spreads a few copies over a large cluster", () => {
    const { system } = readSystem({ sites: sitesWith(3, { machines: 8 }), roundTrip: APART });
    expect(system.machines).toMatchObject({ count: 24, copies: 3, shards: 24 });
    expect(placedMembersOf(system).map(({ site }) => site)).toEqual(["s0", "s1", "s2"]);
  });

  test("gets a timeout for its farthest voter, but not for a standby, unless it states one", () => {
    const detection = (far: object, timeouts = {}) =>
      readSystem({ sites: { main: { machines: 3, to: { far: "70ms" } }, far }, timeouts }).system.timeouts.detection;
    expect([detection({ witnesses: 1 }), detection({ standbys: 1 })]).toEqual([4 * SECOND, SECOND]);
    expect(detection({ witnesses: 1 }, { detection: "1s" })).toBe(SECOND);
  });

  test("keeps its sites when another field changes, and takes new runs for another site", () => {
    const read = readSystem({ sites: PAIR, leader: "b" });
    expect(readWith(read, fieldAt("load.rate"), 7)).toMatchObject({
      mistakes: [],
      system: { ...read.system, load: { rate: 7 } },
    });
    const { sites: _sites, leader: _leader, ...without } = read.system;
    expect([isMeasuredAlike(without, read.system), isMeasuredAlike(read.system, without)]).toEqual([false, false]);
  });

  test("lets a sweep change one round trip, but no field that follows from the sites", () => {
    const read = readSystem({ sites: PAIR });
    const paths = ["sites.b.to.a", "machines.count", "roundTrip.node-node"];
    const fields = listChangeable(read.system).filter(({ path }) => paths.includes(path));
    const farther = readSystem({ sites: { ...PAIR, a: { machines: 2, to: { b: "70ms" } } } });
    expect(fields.map((field) => readWith(read, field, 70 * MILLISECOND).system)).toEqual([farther.system]);
  });

  test.each<[id: string, place: string, file: object]>([
    ["sites", "sites", { sites: ["a", "b"] }],
    ["sites", "sites", { sites: sitesWith(13, { machines: 1 }) }],
    ["site-name", "sites", { sites: { "a\nb": { machines: 1 } } }],
    ["group", "sites.a", { sites: { a: 3 } }],
    ["group", "sites.b.to", { sites: { ...PAIR, b: { machines: 1, to: "12ms" } } }],
    ["unknown", "sites.b.witness", { sites: { ...PAIR, b: { witness: 1 } } }],
    ["whole", "sites.a.machines", { sites: { a: { machines: 1e9 } } }],
    ["clients", "sites.a.clients", { sites: { a: { machines: 1, clients: true } } }],
    ["duration", "sites.a.to.b", { sites: { ...PAIR, a: { machines: 1, to: { b: 12 } } } }],
    ["unknown-site", "sites.a.to", { sites: { ...PAIR, a: { machines: 1, to: { constructor: "1ms" } } } }],
    ["own-trip", "sites.b.to.b", { sites: { ...PAIR, b: { machines: 1, to: { b: "1ms" } } } }],
    ["no-trip", "sites.a.to.b", { sites: { ...PAIR, a: { clients: 1 } } }],
    ["two-trips", "sites.a.to.b", { sites: { ...PAIR, b: { machines: 1, to: { a: "13ms" } } } }],
    ["shares", "sites", { sites: { ...PAIR, b: { machines: 1, clients: "70%" } } }],
    ["no-machines", "sites", { sites: { a: { standbys: 2 } } }],
    ["empty-site", "sites.b", { sites: { ...PAIR, b: {} } }],
    ["many-sites", "sites", { sites: sitesWith(10, { machines: 1 }), roundTrip: APART }],
    ["many-machines", "sites", { sites: sitesWith(2, { machines: 600 }), roundTrip: APART }],
    ["many-members", "sites", { sites: sitesWith(3, { machines: 4, standbys: 1 }), roundTrip: APART }],
    ["beside-sites", "machines.count", { sites: PAIR, machines: { count: 3 } }],
    ["beside-sites", "roundTrip.client-primary", { sites: PAIR, roundTrip: { "client-primary": "1ms" } }],
    ["more-than-machines", "machines.copies", { sites: PAIR, machines: { copies: 4 } }],
    ["copies-with-roles", "machines.copies", { sites: { ...PAIR, b: { witnesses: 1 } }, machines: { copies: 2 } }],
    ["unknown-site", "leader", { sites: PAIR, leader: ["a", "c"] }],
    ["cannot-lead", "leader", { sites: { ...PAIR, b: { standbys: 1 } }, leader: "b" }],
    ["needs-sites", "leader", { leader: "a" }],
    ["needs-sites", "needs.siteLoss.lost", { needs: { siteLoss: { lost: 0 } } }],
    ["unknown-site", "needs.siteLoss.of", { sites: PAIR, needs: { siteLoss: { of: [["a", null]] } } }],
    ["whole", "needs.siteLoss.of", { sites: PAIR, needs: { siteLoss: { of: 3 } } }],
    ["many-losses", "needs.siteLoss.of", { sites: PAIR, needs: { siteLoss: { of: Array(37).fill("a") } } }],
    [
      "nothing-to-lose",
      "needs.siteLoss.of",
      { sites: { ...PAIR, b: { clients: 1 } }, needs: { siteLoss: { of: "b" } } },
    ],
    ["lost-twice", "needs.siteLoss.lostTime", { sites: PAIR, needs: { siteLoss: { lost: "1s", lostTime: "2s" } } }],
  ])("is refused in one line for the mistake %s at %s", (id, place, file) => {
    const { mistakes } = readSystem(file);
    expect(mistakes).toMatchObject([{ id: `system-file-${id}`, params: { place } }]);
    const lines = languages.flatMap((language) => mistakes.map((mistake) => render(mistake, language)));
    expect(lines.filter((line) => /[{\n]/.test(line))).toEqual([]);
  });
});

const NAMES = ["east", "us-east-1", "北京", "__proto__", "constructor", "a.b", '<b>"x"</b>', "1", "São Paulo"];

const files = fc
  .record({
    names: fc.shuffledSubarray(NAMES, { minLength: 1, maxLength: 5 }),
    kinds: fc.infiniteStream(fc.constantFrom("machines", "witnesses", "standbys", "clients")),
    counts: fc.infiniteStream(fc.integer({ min: 1, max: 2 })),
    weights: fc.infiniteStream(fc.constantFrom(0, 1, 7, 0.123_456)),
    trips: fc.infiniteStream(fc.constantFrom("20ms", "1.234ms", "282.8ms")),
    rest: fc.record(
      {
        timeouts: fc.constant({ detection: "1s" }),
        machines: fc.constantFrom({ shards: 3 }, { cores: 4 }),
        roundTrip: fc.constant({ "within-zone": "0.3ms" }),
        needs: fc.constantFrom({ writeP99: "300ms" }, { siteLoss: { lost: 0, of: 1 } }, { siteLoss: { lost: "1min" } }),
      },
      { requiredKeys: [] },
    ),
    hasLeader: fc.boolean(),
  })
  .map(({ names, kinds, counts, weights, trips, rest, hasLeader }) => {
    const sites = names.map((name, index) => {
      const to = Object.fromEntries(names.slice(0, index).map((other) => [other, trips.next().value]));
      const kind = index === 0 ? "machines" : String(kinds.next().value);
      return [name, { clients: Number(weights.next().value), [kind]: Number(counts.next().value), to }] as const;
    });
    return { sites: Object.fromEntries(sites), ...rest, ...(hasLeader && { leader: names[0] }) };
  });

test(
  "a system reads back the same from the file that it is written to, and from stored measurements",
  { tags: ["slow"] },
  () => {
    fc.assert(
      fc.property(files, (file) => {
        const { system, mistakes } = readSystem(file);
        expect(mistakes).toEqual([]);
        const written = systemFileOf(system);
        expect(readSystem(JSON5.parse(written))).toMatchObject({ mistakes: [] });
        expect(readSystem(JSON5.parse(written)).system).toEqual(system);
        expect(v.parse(systemSchema, JSON.parse(JSON.stringify(system)))).toEqual(system);
      }),
      { seed: 1, numRuns: 50 },
    );
  },
);
