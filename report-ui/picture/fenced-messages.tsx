import type { FencedMessage } from "../../explain/picture/raft-checks.ts";
import { Arrow } from "./layers.tsx";
import { routeOf } from "./routes.ts";
import { widthOf } from "./shapes.ts";
import type { Stage } from "./stage.ts";
import type { Words } from "./words.ts";

const HEIGHT = 19;

interface Props {
  readonly messages: readonly FencedMessage[];
  readonly stage: Stage;
  readonly words: Words;
}

/** Draws the way of each refused message, and the message itself on the lower edge of the node that refused it. */
export function FencedMessages({ messages, stage, words }: Props) {
  return (
    <g aria-hidden="true">
      {messages.map((message) => {
        const from = stage.cards.find(({ id }) => id === message.from);
        const to = stage.cards.find(({ id }) => id === message.to);
        if (from === undefined || to === undefined) return undefined;
        const text = `✕ ${words.fenced(message)}`;
        const width = widthOf(text, 6) + 16;
        const x = Math.max(0, Math.min(stage.width - width, to.x + (to.width - width) / 2));
        const y = to.y + to.height - 5;
        return (
          <g key={to.id} class="message dropped fenced">
            <Arrow route={routeOf(from, to, stage)} look="fails" />
            <rect x={x} y={y} width={width} height={HEIGHT} rx={HEIGHT / 2} />
            <text x={x + width / 2} y={y + HEIGHT / 2} dy="0.35em">
              {text}
            </text>
          </g>
        );
      })}
    </g>
  );
}
