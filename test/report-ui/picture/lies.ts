/** Compares a frame with the true state of its run. Each function yields a sentence for each difference. */
import { MILLISECOND } from "../../../host/time.ts";
import { say } from "../../../messages/render.ts";
import { legendOf, looksOf } from "../../../report-ui/picture/legend.ts";
import type { Network } from "../../../report-ui/picture/network.ts";
import type { Box, Card, Shape } from "../../../report-ui/picture/shapes.ts";
import type { Stage } from "../../../report-ui/picture/stage.ts";
import type { Words } from "../../../report-ui/picture/words.ts";
import type { Scene } from "../../../explain/picture/scene.ts";
import type { TrueMember, TrueState } from "./true-state.ts";

export interface Frame {
  readonly scene: Scene;
  readonly stage: Stage;
  readonly network: Network;
  readonly words: Words;
}

type Lies = Generator<string>;

/** A node acts on its timer in the tick after it has run out, at the latest. */
const TICK = 21 * MILLISECOND;

/** Classes that are no marks of their own: the thing says in words what it is, or the class only emphasises it. */
const WORDED = new Set(
  `chip label name heading operation alarm band rule volatile cached durable role tag fault refusal vote value focus answer
   table live other group range link of-client cut both-ways one-way message unacknowledged uncommitted`.split(/\s+/),
);

function cardOf({ stage }: Frame, host: string): Card {
  return stage.cards.find(({ id }) => id === host) as Card;
}

function textOf({ text = "", lines = [] }: Shape): string {
  return [text, ...lines.map((line) => line.text)].join(" ");
}

function isInside(card: Box, { x, y, width, height }: Box): boolean {
  return card.x < x + width && x < card.x + card.width && card.y < y + height && y < card.y + card.height;
}

export function* liesAboutNetwork(frame: Frame, { cuts, nodes }: TrueState): Lies {
  const { network, words } = frame;
  const hosts = [...nodes.keys()];
  const reach = (one: string, other: string): boolean => !cuts.has(`${one} ${other}`) && !cuts.has(`${other} ${one}`);
  for (const host of hosts) {
    const side = new Set([host]);
    for (const member of side) for (const other of hosts) if (reach(member, other)) side.add(other);
    const members = hosts.filter((each) => side.has(each));
    const around = network.outlines.filter(({ boxes }) => boxes.some((box) => isInside(cardOf(frame, host), box)));
    if (around.length !== (side.size < hosts.length ? 1 : 0)) yield `${host} is in ${around.length} outlines`;
    for (const outline of around) {
      const drawn = hosts.filter((other) => outline.boxes.some((box) => isInside(cardOf(frame, other), box)));
      if (drawn.join() !== members.join()) yield `an outline holds ${drawn.join()}, but the side is ${members.join()}`;
      const running = members.filter(
        (each) => nodes.get(each)?.isRunning === true && nodes.get(each)?.isPaused === false,
      );
      const isWhole = members.every((one) => members.every((other) => reach(one, other)));
      const id = `picture-side${isWhole ? "" : "-cut"}${running.length < side.size ? "-down" : ""}` as const;
      const name = words.side(frame.scene.sides, network.outlines.indexOf(outline));
      const counts = { count: side.size, all: hosts.length, working: running.length };
      const expected = say("en", id, { name: /\b[A-Z]\b/.exec(name)?.[0] ?? "", ...counts });
      if (name !== expected) yield `"${name}" should be "${expected}"`;
    }
  }
  const servers = [...hosts, ...frame.scene.disks.map(({ host }) => host)];
  for (const [place, from] of servers.entries()) {
    for (const to of servers.slice(place + 1)) {
      const ways = [`${from} ${to}`, `${to} ${from}`].filter((link) => cuts.has(link)).length;
      const { look } = network.links.find((link) => link.from === from && link.to === to) ?? {};
      if (look !== `link${["", " cut one-way", " cut both-ways"][ways]} pressable`)
        yield `${from} to ${to} is cut in ${ways} ways, and drawn as ${look}`;
    }
  }
}

export function* liesAboutNodes(frame: Frame, truth: TrueState): Lies {
  for (const { host, stores, role } of frame.scene.nodes) {
    const node = truth.nodes.get(host);
    const card = cardOf(frame, host);
    if (card.look.includes("down") === node?.isRunning) yield `${host} is drawn as "${card.look}"`;
    if (node?.isRunning !== true) {
      if (card.shapes.some(({ id }) => id.startsWith("key"))) yield `${host} is down, and has values in memory`;
      continue;
    }
    if (node.members.size === 0 && role !== (node.role ?? "none") && stores[0]?.group === undefined)
      yield `${host} is ${node.role}, not ${role}`;
    for (const [group, member] of node.members) {
      // The coordinator's group holds no data of clients.
      if (group === 0) continue;
      const store = stores.find((each) => each.group === group);
      const [drawn, real] = [store, member].map((each) => `${each?.role} in ${String(each?.term)}`);
      if (drawn !== real) yield `${host} is ${real}, not ${drawn}`;
      const tables = store?.tables.filter(({ state }) => state === "live" || state === "merging") ?? [];
      const numbers = new Set(tables.map(({ number }) => number));
      if (numbers.size !== member.tables.length || !member.tables.every((number) => numbers.has(number)))
        yield `${host} has the tables ${member.tables.join()}, not ${[...numbers].join()}`;
      for (const cell of card.shapes) {
        const [, index, of] = /^entry (\d+)(?: of (\d+))?$/.exec(cell.id) ?? [];
        if (index === undefined || (of !== undefined && Number(of) !== group)) continue;
        for (const lie of liesAboutCell(cell, Number(index), member, truth)) yield `${cell.id} on ${host} ${lie}`;
      }
    }
    const texts = card.shapes
      .filter(({ id }) => /^(key|table)/.test(id))
      .map((shape) => textOf(shape).replaceAll(" ", ""));
    for (const { key, value } of stores.flatMap(({ values }) => values)) {
      if (value !== null && !texts.some((text) => text.includes(`${key}=${value}`)))
        yield `${host} hides ${key} = ${value}`;
    }
  }
}

function* liesAboutCell(cell: Shape, index: number, member: TrueMember, truth: TrueState): Lies {
  const looks = new Set(cell.look.split(" "));
  const entry = member.entries.get(index);
  const isDrawn = !["absent", "trimmed", "lost"].some((state) => looks.has(state));
  if (isDrawn !== (entry !== undefined)) yield `is drawn as "${cell.look}"`;
  if (entry === undefined || !isDrawn) return;
  const { term = 0, bytes } = entry;
  if (!new RegExp(`^${index}·[te]${term}$`).test(cell.text ?? "")) yield `has term ${term}, but says "${cell.text}"`;
  if (!looks.has(`term-${term % 6}`)) yield `lacks the colour of term ${term}`;
  const highest = Math.max(
    ...[...truth.nodes.values()].flatMap(({ members }) => [...members.values()].map((each) => Number(each.term))),
  );
  if (looks.has("stranded")) {
    if (term >= highest) yield "is of the latest term, but drawn as stranded";
    if (looks.has("committed")) yield "is stranded, but solid";
  } else {
    if (looks.has("committed") !== index <= Number(member.commit))
      yield `is "${cell.look}" at commit ${String(member.commit)}`;
    if (looks.has("durable") !== index <= member.synced) yield `is "${cell.look}" with ${member.synced} synced`;
  }
  const [, key, value] = /(\w+)=(\d+)/.exec(textOf(cell)) ?? [];
  const stored = bytes && Buffer.from(bytes).toString("latin1");
  // The playground pads each value to 200 bytes.
  if (
    stored !== undefined &&
    !(key === undefined ? !stored.includes("|200|") : stored.includes(key) && stored.includes(`${value}|200|`))
  )
    yield `says "${textOf(cell)}", but holds ${JSON.stringify(stored.slice(0, 80))}`;
  if (key === undefined) return;
  const isAcknowledged = truth.acknowledged.has(`${key}=${value}`);
  if (looks.has("acknowledged") === looks.has("unacknowledged")) yield "does not say whether it was acknowledged";
  if (looks.has("acknowledged") && !isAcknowledged) yield "was never acknowledged";
  // The client may have got its answer for a second attempt, in a later term.
  if (looks.has("unacknowledged") && isAcknowledged && term === Number(member.term) && term === highest)
    yield "was acknowledged";
}

/** @param cast "term voter candidate" for each vote so far */
export function* liesAboutVotes(frame: Frame, { nodes }: TrueState, cast: ReadonlySet<string>): Lies {
  const memberOf = (host: string): TrueMember | undefined => nodes.get(host)?.members.get(undefined);
  const highest = Math.max(...[...nodes.keys()].map((host) => Number(memberOf(host)?.term ?? 0)));
  for (const host of nodes.keys()) {
    const { role, term, vote = "" } = memberOf(host) ?? {};
    const text = cardOf(frame, host).shapes.find(({ id }) => id === "vote")?.text;
    if (text === undefined) {
      if (role === "candidate") yield `the candidate ${host} shows no votes`;
      continue;
    }
    const chosen = memberOf(vote);
    const stands = chosen?.role === "candidate" || (chosen?.role === "leader" && term === highest);
    if (role === "pre-candidate" || !stands || chosen.term !== term) yield `${host} shows "${text}" of a past election`;
    const given = [...nodes.keys()].filter((voter) => cast.has(`${String(term)} ${voter} ${host}`)).length;
    // Votes may be on their way to a candidate. With a majority, it would be the leader.
    const received = Math.max(1, Math.min(text.lastIndexOf("●") + 1, given, Math.floor(nodes.size / 2)));
    const votes = role === "candidate" ? received : given;
    const expected = vote === host ? "●".repeat(votes) + "○".repeat(nodes.size - votes) : `votes for ${vote}`;
    if (text !== expected) yield `${host} shows "${text}" instead of "${expected}"`;
  }
}

/** A timer is true if the node acts when it runs out, and not before. @param next the state after the next step */
export function* liesAboutTimers({ timers }: Scene, { nodes, time }: TrueState, next: TrueState | undefined): Lies {
  for (const [host, { members, isPaused }] of nodes) {
    for (const [group, { role, isVoter }] of isPaused ? [] : members) {
      if (group === 0 || !isVoter || !["follower", "pre-candidate", "candidate"].includes(role)) continue;
      const timer = timers.find((each) => each.host === host && each.group === group);
      if (timer?.kind !== "election") yield `the ${role} ${host} has no election timer`;
      else if (timer.ends < time - TICK) yield `the timer of ${host} ran out ${time - timer.ends} ns ago`;
      else if (role === "follower" && next?.nodes.get(host)?.members.get(group)?.role === "pre-candidate") {
        if (timer.ends > next.time + MILLISECOND)
          yield `${host} stands ${timer.ends - next.time} ns before its timer ends`;
      }
    }
  }
}

/** @param seen the marks that have been examined before */
export function* unexplainedMarks({ scene, stage, network }: Frame, opened: Stage, seen: Set<string>): Lies {
  for (const look of [stage, opened].flatMap((each) => looksOf(scene, each, network))) {
    if (seen.has(look)) continue;
    seen.add(look);
    const explained = new Set(legendOf([look]).flatMap(([classes]) => classes.split(" ")));
    const isNumbered = (name: string): boolean =>
      (/^term-\d$/.test(name) && explained.has("in-term")) || /^of-group-\d$/.test(name);
    for (const name of look.split(" ").filter(Boolean)) {
      if (!explained.has(name) && !WORDED.has(name) && !isNumbered(name))
        yield `the legend lacks "${name}" of "${look}"`;
    }
  }
}
