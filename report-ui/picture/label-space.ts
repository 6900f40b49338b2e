import { least, sum } from "d3";
import { widthOf, type Box, type Card, type Shape } from "./shapes.ts";

/** A place for a label. `cost` says how far it is from the best place, in pixels. */
export interface LabelChoice extends Box {
  readonly cost: number;
}

/** What each square pixel costs that a label covers. Any distance is better than to cover a text. */
const COSTS = { text: 1000, symbol: 1, card: 0.02 };
/** Labels keep this distance from texts, because the widths of both are estimated. */
const CLEARANCE = 1;
/** The advance of a letter in a machine's name, which is bold. */
const NAME_LETTER = 8.6;

/** Places the labels that belong to no card, one after another, so that each covers as little as possible. */
export class LabelSpace {
  private readonly taken: (Box & { readonly cost: number })[] = [];
  private readonly stage: Pick<Box, "width" | "height">;

  constructor(stage: Pick<Box, "width" | "height">, cards: readonly Card[]) {
    this.stage = stage;
    for (const card of cards) {
      this.avoid(card, "card");
      for (const shape of card.shapes) if (shape.text) this.avoid(textBoxOf(shape, card), "text");
    }
  }

  avoid({ x, y, width, height }: Box, kind: keyof typeof COSTS): void {
    const grown = 2 * CLEARANCE;
    this.taken.push({
      x: x - CLEARANCE,
      y: y - CLEARANCE,
      width: width + grown,
      height: height + grown,
      cost: COSTS[kind],
    });
  }

  /** Returns the best choice, moved into the picture if necessary, and keeps later labels off it. */
  place<Choice extends LabelChoice>(choices: readonly Choice[]): Choice {
    const best = least(
      choices.map((choice) => this.moveInside(choice)),
      (each) => each.cost + this.costOfCovering(each),
    );
    this.avoid(best as Choice, "text");
    return best as Choice;
  }

  /** Like {@link place}, for a label that may be left out. Returns undefined if every choice covers a text. */
  placeIfFree<Choice extends LabelChoice>(choices: readonly Choice[]): Choice | undefined {
    const free = choices.filter((choice) => this.costOfCovering(this.moveInside(choice)) < COSTS.text);
    return free.length === 0 ? undefined : this.place(free);
  }

  private moveInside<Choice extends LabelChoice>(choice: Choice): Choice {
    const x = Math.max(2, Math.min(this.stage.width - choice.width - 2, choice.x));
    return { ...choice, x, y: Math.max(1, Math.min(this.stage.height - choice.height - 1, choice.y)) };
  }

  private costOfCovering(label: Box): number {
    return sum(this.taken, (other) => other.cost * sharedArea(label, other));
  }
}

/** A chip counts as a whole. A bare text takes only a part of its shape. */
function textBoxOf(shape: Shape, card: Card): Box {
  const { look, text = "", align } = shape;
  const box = { ...shape, x: card.x + shape.x, y: card.y + shape.y };
  if (look.includes("chip")) return box;
  const width = widthOf(text, look === "name" ? NAME_LETTER : undefined);
  const before = align === "start" ? 0 : align === "end" ? 1 : 0.5;
  return { x: box.x + before * (shape.width - width), y: box.y + shape.height / 2 - 8, width, height: 16 };
}

export function sharedArea(one: Box, other: Box): number {
  const width = Math.min(one.x + one.width, other.x + other.width) - Math.max(one.x, other.x);
  const height = Math.min(one.y + one.height, other.y + other.height) - Math.max(one.y, other.y);
  return width > 0 && height > 0 ? width * height : 0;
}
