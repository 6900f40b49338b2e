/** The labels that float above the cards: of cut links, of marks and of messages. */
import { cross, easeCubicInOut, range } from "d3";
import type { MessageScene } from "../../explain/picture/scene.ts";
import type { Point } from "./detour.ts";
import { LabelSpace, sharedArea } from "./label-space.ts";
import { besideOf, locateTarget, type Mark } from "./marks.ts";
import type { Link, Network } from "./network.ts";
import { pointOn, routeOf, type Route } from "./routes.ts";
import { fitted, SMALL, widthOf, type Box, type Card } from "./shapes.ts";
import type { Stage } from "./stage.ts";
import type { Words } from "./words.ts";

export interface TextLabel extends Box {
  readonly text: string;
}

export interface MessageLabel extends TextLabel {
  readonly message: MessageScene;
  /** Points along the part of its route that the message has behind it. */
  readonly chain: readonly Point[];
}

export interface MarkLabel {
  readonly mark: Mark;
  /** What is marked, and its card. */
  readonly box: Box;
  readonly card: Card;
  readonly caption: (Box & { readonly lines: readonly string[] }) | undefined;
}

export interface Labels {
  readonly cuts: readonly TextLabel[];
  readonly marks: readonly MarkLabel[];
  readonly messages: readonly MessageLabel[];
}

interface Labelled {
  readonly stage: Stage;
  readonly network: Network;
  readonly marks: readonly Mark[];
  readonly messages: readonly MessageScene[];
  readonly words: Words;
  /** While messages move, their labels stay on their routes, because they would otherwise jump about. */
  readonly isResting: boolean;
}

/** More labelled messages than this cover each other, so the older ones become dots. */
const MAX_NAMED = 4;
export const CAPTION_LINE = 14;
const CAPTION_LETTER = 7;
const ROUTE_POINTS = 24;

/** Places the labels. Those of cut links come first, so that they stay where they are from one step to the next. */
export function placeLabels(labelled: Labelled): Labels {
  const { stage, network, marks, words } = labelled;
  const space = new LabelSpace(stage, stage.cards);
  for (const { x, y, width } of network.outlines.flatMap(({ boxes }) => boxes))
    space.avoid({ x, y, width, height: 16 }, "text");
  const cut = network.links.filter(({ look }) => look.includes("cut"));
  for (const { sign } of cut) space.avoid({ x: sign[0] - 8, y: sign[1] - 8, width: 16, height: 16 }, "symbol");
  for (const [x, y] of network.reads.flatMap(({ route }) => pointsOn(route, 1)))
    space.avoid({ x: x - 4, y: y - 4, width: 8, height: 8 }, "symbol");
  const cutLabels = cut.flatMap((link) => placeCut(link, words, space) ?? []);
  const markLabels = marks.flatMap((mark) => placeMark(mark, stage, space) ?? []);
  const captions = markLabels.flatMap(({ caption }) => caption ?? []);
  return {
    // On a phone, a long caption may have no other room than that of a cut's label.
    cuts: cutLabels.filter((label) => captions.every((caption) => sharedArea(label, caption) === 0)),
    marks: markLabels,
    messages: placeMessages(labelled, space),
  };
}

/** The symbol on the link says the same, so this label is left out if it has no room. */
function placeCut({ look, sign: [x, y] }: Link, words: Words, space: LabelSpace): TextLabel | undefined {
  const text = words.say(look.includes("one-way") ? "picture-one-way" : "picture-cut");
  const [width, height] = [widthOf(text, 6.4), 13];
  const aside = width / 2 + 11;
  const shifts = [
    [0, 16],
    [0, -16],
    [aside, 0],
    [-aside, 0],
  ] as const;
  return space.placeIfFree(
    shifts.map(([right, down], cost) => ({
      text,
      x: x + right - width / 2,
      y: y + down - height / 2,
      width,
      height,
      cost,
    })),
  );
}

function placeMark(mark: Mark, stage: Stage, space: LabelSpace): MarkLabel | undefined {
  const target = locateTarget(mark.on, stage.cards);
  if (target === undefined || !mark.caption) return target && { ...target, mark, caption: undefined };
  const { box, card } = target;
  // A caption belongs on the lower edge of the card. In an enlarged card, it belongs right below its target.
  const best =
    card.look.includes("opened") && box !== card
      ? box.y + box.height + 6
      : card.y + card.height + (card.kind === "node" || card.kind === "disk" ? -5 : 1);
  const forms = [[fitted(mark.caption, stage.width - 40, CAPTION_LETTER)], wrap(mark.caption, card.width)];
  const choices = forms.flatMap((lines) => {
    const width = Math.max(...lines.map((line) => widthOf(line, CAPTION_LETTER))) + 16;
    const size = { lines, width, height: 6 + lines.length * CAPTION_LINE };
    const beside = lines.length === 1 ? besideOf(box, card, width) : undefined;
    const around = cross(range(-3, 4), range(-96, 97, 4), (right, down) => ({
      ...size,
      x: box.x + box.width / 2 + (right / 7 - 0.5) * width,
      y: best + down,
      cost: 1 + 10 * (lines.length - 1) + 6 * Math.abs(right) + 3 * Math.abs(down),
    }));
    return beside === undefined ? around : [{ ...size, ...beside, cost: 0 }, ...around];
  });
  return { ...target, mark, caption: space.place(choices) };
}

/** Breaks a text at spaces and after Chinese characters. */
function wrap(text: string, width: number): string[] {
  const lines = [""];
  for (const word of text.split(/(?<=[ \p{Script=Han}])(?![，。：])/u)) {
    const line = `${lines.at(-1)}${word}`;
    if (widthOf(line.trim(), CAPTION_LETTER) <= width || line === word) lines.splice(-1, 1, line);
    else lines.push(word);
  }
  return lines.map((line) => line.trim());
}

function placeMessages({ stage, messages, words, isResting }: Labelled, space: LabelSpace): MessageLabel[] {
  const cardOf = (host: string): Card | undefined => stage.cards.find(({ id }) => id === host);
  const named = new Set<string>();
  return messages.flatMap((message) => {
    const { dropped, progress, sent } = message;
    const link = `${message.from} ${message.to}`;
    const isNamed = named.size < MAX_NAMED && !named.has(link);
    named.add(link);
    const [from, to] = [cardOf(message.from), cardOf(message.to)];
    if (from === undefined || to === undefined) return [];
    const route = routeOf(from, to, stage);
    const text = isNamed ? fitted(`${dropped ? "✕ " : ""}${words.message(sent)}`, 190, SMALL) : "";
    const [width, height] = isNamed ? [widthOf(text, 7) + 12, 17] : [8, 8];
    // Keep a message away from the ends of its route, where a card would hide it. A dropped message stops halfway.
    const reached = 0.18 + (dropped ? 0.3 : 0.64) * easeCubicInOut(progress);
    const placeAt = (share: number, right = 0, down = 0) => {
      const [x, y] = pointOn(route, share);
      const cost = 100 * Math.abs(share - reached) + Math.abs(right) / 8 + Math.abs(down);
      return { share, x: x + right - width / 2, y: y + down - height / 2, width, height, cost };
    };
    const listPlaces = () =>
      [reached, ...range(0.1, 0.91, 0.1)].flatMap((share) =>
        cross(range(-2, 3), range(-40, 41, 8), (right, down) => placeAt(share, right * (width / 4 - 3), down)),
      );
    const { share, x, y } = isResting && isNamed ? space.place(listPlaces()) : placeAt(reached);
    return { message, chain: pointsOn(route, share), text, x, y, width, height };
  });
}

/** Returns points from the start of a route up to a share of it. */
function pointsOn(route: Route, share: number): Point[] {
  return range(ROUTE_POINTS + 1).map((step) => pointOn(route, (share * step) / ROUTE_POINTS));
}
