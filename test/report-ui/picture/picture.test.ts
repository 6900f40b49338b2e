import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { networkOf } from "../../../report-ui/picture/network.ts";
import { stageOf } from "../../../report-ui/picture/stage.ts";
import { Words } from "../../../report-ui/picture/words.ts";
import { planOfSession } from "../../../report-ui/playground/session-plan.ts";
import {
  KEYS,
  MODES,
  serversOf,
  topologyOf,
  type Act,
  type UserAction,
  type Session,
} from "../../../report-ui/playground/session.ts";
import { Film } from "../../../explain/picture/film.ts";
import { addNews, emptyRun } from "../../../explain/picture/run-news.ts";
import type { PlannedFault } from "../../../runs/faults/fault.ts";
import { plansToTry } from "../../support/thorough.ts";
import {
  liesAboutNetwork,
  liesAboutNodes,
  liesAboutTimers,
  liesAboutVotes,
  unexplainedMarks,
  type Frame,
} from "./lies.ts";
import { watch, type WatchedRun } from "./true-state.ts";

const words = new Words("en");

/** A session of the playground, and faults that only plans can have. */
interface Play {
  readonly session: Session;
  readonly faults: readonly PlannedFault[];
}

function playsOn(design: string, acts: number): fc.Arbitrary<Play> {
  return fc.integer({ min: 3, max: 5 }).chain((nodes) => {
    const empty = { design, nodes, acts: [], until: 0 };
    const servers = serversOf(empty);
    const [host, node, key] = [servers.all, servers.nodes, KEYS].map((names) => fc.constantFrom(...names)) as [
      fc.Arbitrary<string>,
      fc.Arbitrary<string>,
      fc.Arbitrary<string>,
    ];
    const kind = <Kind extends string>(...kinds: Kind[]): fc.Arbitrary<Kind> => fc.constantFrom(...kinds);
    const actions = topologyOf(empty).actions.filter(({ name }) => /^(promote|transfer|move)/.test(name));
    const userAction = fc.oneof<fc.WeightedArbitrary<UserAction>[]>(
      { weight: 8, arbitrary: fc.record({ kind: kind("write"), key }) },
      { weight: 2, arbitrary: fc.record({ kind: kind("read"), key, from: node }, { requiredKeys: ["kind", "key"] }) },
      { weight: 5, arbitrary: fc.record({ kind: kind("off", "on", "isolate", "rejoin"), host }) },
      { weight: 2, arbitrary: fc.record({ kind: kind("repair") }) },
      {
        weight: servers.all.length > 1 ? 3 : 0,
        arbitrary: fc
          .record({ kind: kind("cut", "cut", "heal"), host, other: host })
          .filter((cut) => cut.host !== cut.other),
      },
      ...actions.map(({ name }) => ({
        weight: 1,
        arbitrary: fc.record({ kind: kind("operate"), host: node, action: kind(name) }),
      })),
    );
    const wait = fc.constantFrom(0.05, 0.3, 1, 40, 200, 900).map((milliseconds) => milliseconds * MILLISECOND);
    const fault = fc.record({
      at: fc.constantFrom(0.5, 1, 2, 3).map((seconds) => seconds * SECOND),
      lasts: fc.constant(SECOND),
      duringWrite: fc.constant(false),
      on: fc.record({ role: kind("node"), choice: fc.nat(nodes - 1) }),
      fault: fc.oneof(
        fc.record({ kind: kind("partition"), shape: kind("incoming", "outgoing", "halves", "bridge", "ring") }),
        fc.record({ kind: kind("kill") }),
      ),
    });
    const steps = fc.array(fc.tuple(wait, userAction), { minLength: acts, maxLength: acts });
    return fc.tuple(steps, fc.array(fault, { minLength: 1, maxLength: 2 })).map(([drawn, faults]) => {
      let at = 0;
      const done = drawn.map(([pause, each]): Act => ({ ...each, at: (at += pause) }));
      return { session: { ...empty, acts: done, until: at + SECOND }, faults };
    });
  });
}

function played({ session, faults }: Play): Promise<WatchedRun> {
  const plan = planOfSession(session);
  return watch({ ...plan, faults: [...plan.faults, ...faults].sort((one, other) => one.at - other.at) }, session.until);
}

/** Draws the run after each of its steps, and returns the first differences from its true state. */
function liesIn({ run, states, operations }: WatchedRun): string[] {
  const film = new Film(run, { keys: KEYS });
  const lies = new Map<string, number>();
  const votes = new Set<string>();
  const looks = new Set<string>();
  const places = new Set<string>();
  const shown: (readonly [time: number, frame: Frame])[] = [];
  let frame: Frame | undefined;
  let [still, content, checked] = [undefined as unknown, "", ""];
  for (const [place, truth] of states.entries()) {
    const scene = film.at(truth.moment);
    const found = [...liesAboutTimers(scene, truth, states[place + 1])];
    // Most steps change neither the picture nor the truth, and need not be compared again.
    const before = content;
    if (still !== scene.nodes)
      [still, content] = [scene.nodes, JSON.stringify({ ...scene, time: 0, messages: [], timers: [] })];
    if (frame === undefined || content !== before) {
      const drawing = { scene, keys: KEYS, words, shows: () => true };
      const room = { width: 830, height: Infinity };
      const stage = stageOf(drawing, room, undefined);
      frame = { scene, stage, words, network: networkOf(scene, stage, true) };
      const opened = stageOf(drawing, room, film.nodes[0]);
      found.push(...unexplainedMarks(frame, opened, looks));
      places.add(stage.cards.flatMap(({ kind, id, x, y }) => (kind === "node" ? `${id} at ${x}, ${y}` : [])).join());
    }
    shown.push([truth.time, frame]);
    if (content !== before || truth.summary !== checked) {
      checked = truth.summary;
      for (const [host, { members }] of truth.nodes) {
        const { term, vote } = members.get(undefined) ?? {};
        votes.add(`${String(term)} ${host} ${vote}`);
      }
      found.push(
        ...liesAboutNetwork(frame, truth),
        ...liesAboutNodes(frame, truth),
        ...liesAboutVotes(frame, truth, votes),
      );
    }
    for (const lie of found) if (!lies.has(lie)) lies.set(lie, truth.moment);
  }
  if (places.size > 1) lies.set(`nodes move: ${[...places].join(" | ")}`, 0);
  for (const { index, host, time } of run.records.filter(({ data }) => data.kind === "lease-read")) {
    const hasLease = film
      .at(index)
      .timers.some((timer) => timer.host === host && timer.kind === "lease" && timer.ends > time);
    if (!hasLease) lies.set(`${host} reads under a lease that is not drawn`, index);
  }
  for (const { op, outcome, key, value, node, invoked, completed } of operations) {
    if (op !== "read" || outcome !== "ok" || completed > (states.at(-1)?.time ?? 0)) continue;
    const stores = shown
      .filter(([time]) => time >= invoked && time <= completed)
      .flatMap(([, { scene }]) => scene.nodes.find(({ host }) => host === node)?.stores ?? []);
    if (!stores.some(({ values }) => values.some((each) => each.key === key && each.value === value)))
      lies.set(`${node} answers ${key} = ${value as string}, which it never shows meanwhile`, invoked);
  }
  return [...lies].slice(0, 5).map(([lie, moment]) => `${lie} (at ${moment})`);
}

/** Returns the film that a page has after it got the recording in parts. */
function grown({ run, parts }: WatchedRun): Film {
  const copy = emptyRun(run.machines);
  const film = new Film(copy, { keys: KEYS });
  for (const part of parts) {
    addNews(copy, part);
    film.extend();
  }
  return film;
}

function isTrueOn(design: string, acts: number): fc.IAsyncProperty<[Play]> {
  return fc.asyncProperty(playsOn(design, acts), async (play) => {
    const watched = await played(play);
    expect(watched.states.length).toBeGreaterThan(acts);
    expect(liesIn(watched)).toEqual([]);
    const [whole, inParts] = [new Film(watched.run, { keys: KEYS }), grown(watched)];
    // Until a node has opened its database, a growing film cannot know that it has one, and shows its other changes.
    const onceReady = ({ beats }: Film): number[] =>
      beats.filter((moment) => moment >= (watched.states[0]?.moment ?? 0));
    expect(onceReady(inParts)).toEqual(onceReady(whole));
    for (const moment of onceReady(whole).filter((_, beat) => beat % 23 === 22))
      expect(JSON.stringify(inParts.at(moment))).toBe(JSON.stringify(whole.at(moment)));
  });
}

/** Shrinking would play hundreds of sessions. */
const SETTINGS = { endOnFailure: true, unbiased: true };

describe("after random acts, each frame shows the true state of the run, also if it was recorded in parts", () => {
  test.each(Object.values(MODES).map(([first]) => first))("on %s", { tags: ["long"] }, async (design) => {
    await fc.assert(isTrueOn(design, 10), { ...SETTINGS, numRuns: 1 });
  });

  test.each(Object.values(MODES).flat())("at length on %s", { tags: ["long"] }, async (design) => {
    await fc.assert(isTrueOn(design, 30), { ...SETTINGS, numRuns: plansToTry(1, 1) });
  });
});

test(
  "a leader that is cut off with a write in its log is drawn truly, until the entry has been replaced",
  { tags: ["long"] },
  async () => {
    const userActions: UserAction[] = [
      { kind: "write", key: "x" },
      { kind: "isolate", host: await firstLeader() },
      { kind: "write", key: "x" },
      { kind: "read", key: "y" },
      { kind: "repair" },
    ];
    const acts = userActions.map((userAction, place): Act => ({
      ...userAction,
      at: ([100, 200, 210, 1_500, 2_000][place] ?? 0) * MILLISECOND,
    }));
    const watched = await played({ session: { ...THREE_OF_RAFT, acts, until: 2_500 * MILLISECOND }, faults: [] });
    const film = new Film(watched.run);
    const cells = film.beats.flatMap((moment) => film.at(moment).nodes.flatMap(({ stores }) => stores[0]?.log ?? []));
    expect(cells).toContainEqual(expect.objectContaining({ state: "stranded", acknowledged: false }));
    expect(liesIn(watched)).toEqual([]);
  },
);

const THREE_OF_RAFT: Session = { design: MODES.raft[0], nodes: 3, acts: [], until: 100 * MILLISECOND };

async function firstLeader(): Promise<string> {
  const { states } = await played({ session: THREE_OF_RAFT, faults: [] });
  return [...(states.at(-1)?.nodes ?? [])].find(([, { role }]) => role === "leader")?.[0] ?? "";
}
