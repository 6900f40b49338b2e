import type { CSSProperties, SVGAttributes } from "preact";
import type { MessageScene, Scene } from "../../explain/picture/scene.ts";
import { CAPTION_LINE, type MarkLabel, type MessageLabel, type TextLabel } from "./labels.ts";
import { gapsBelow } from "./marks.ts";
import type { Network, Outline } from "./network.ts";
import { ringsOf } from "./rings.ts";
import { angleOn, dropOf, pathOf, pointOn, type Route } from "./routes.ts";
import { fitted, type Card, type Shape } from "./shapes.ts";
import type { Stage } from "./stage.ts";
import type { Words } from "./words.ts";

/** Something that the reader can do by a click, or with Enter or the space bar. */
export interface Action<Subject extends readonly unknown[]> {
  /** What it does, such as "Cut the power of node-1": the tooltip, and the name for screen readers. */
  readonly label: (...subject: Subject) => string;
  readonly act: (...subject: Subject) => void;
}

function pressable<Subject extends readonly unknown[]>(
  action: Action<Subject>,
  ...subject: Subject
): SVGAttributes<SVGGElement> {
  return {
    role: "button",
    tabindex: 0,
    "aria-label": action.label(...subject),
    onClick: () => action.act(...subject),
    onKeyDown: (event) => {
      if (event.key !== "Enter" && event.key !== " ") return;
      event.preventDefault();
      action.act(...subject);
    },
  };
}

/** Sets the position as a style and not as an SVG attribute, so that CSS transitions can animate it. */
function at({ x, y }: { readonly x: number; readonly y: number }): CSSProperties {
  return { transform: `translate(${x}px,${y}px)` };
}

export function CardView({
  card,
  action,
}: {
  readonly card: Card;
  readonly action: Action<[host: string]> | undefined;
}) {
  const { id, kind, look, width, height, shapes, flows = [] } = card;
  const shapeOf = (name: string): Shape | undefined => shapes.find((shape) => shape.id === name);
  return (
    <g class={`machine is-${kind} ${look}`} data-host={id} style={at(card)} {...(action && pressable(action, id))}>
      {action && <title>{action.label(id)}</title>}
      {kind !== "ranges" && kind !== "requests" && (
        <rect class="frame" width={width} height={height} rx={kind === "client" ? 21 : 9} />
      )}
      <g aria-hidden="true">
        {shapes.map((shape) => shape.look !== "" && <ShapeView key={shape.id} shape={shape} />)}
        {flows.map(([from, to]) => {
          const [source, target] = [shapeOf(from), shapeOf(to)];
          return source && target && <Arrow key={`${from} ${to}`} route={dropOf(source, target)} look="flow" />;
        })}
      </g>
    </g>
  );
}

export function ShapeView({ shape }: { readonly shape: Shape }) {
  const { look, width, height, text, lines = [], columns = 1, align, title } = shape;
  const rows = Math.ceil(lines.length / columns);
  const x = align === "start" ? 0 : align === "end" ? width : width / 2;
  const top = height / 2 - rows * 6;
  const isBox = /\b(chip|band)\b/.test(look);
  return (
    <g class={`shape ${look}`} style={at(shape)} text-anchor={align ?? "middle"}>
      {title !== undefined && <title>{title}</title>}
      {isBox && <rect width={width} height={height} rx={/\b(role|tag|badge)\b/.test(look) ? height / 2 : 4} />}
      {/\b(writing|unfinished)\b/.test(look) && <rect class="half" width={width / 2} height={height} rx={4} />}
      {/\b(lost|missing|deleted)\b/.test(look) && (
        <line class="cross-out" x1={2} y1={height - 2} x2={width - 2} y2={2} />
      )}
      {/\bstranded\b/.test(look) && (
        <path class="cross-out" d={`M2,${height - 2}L${width - 2},2M2,2L${width - 2},${height - 2}`} />
      )}
      {text !== undefined && (
        <text key={text} x={x} y={top} dy="0.35em">
          {text}
        </text>
      )}
      {lines.map((each, place) => (
        <text
          key={place}
          class={`line ${each.look ?? ""}`}
          x={(x * (2 * Math.floor(place / rows) + 1)) / columns}
          y={top + 12 * ((place % rows) + 1)}
          dy="0.35em"
        >
          {each.text}
        </text>
      ))}
    </g>
  );
}

export function Arrow({ route, look }: { readonly route: Route; readonly look: string }) {
  return (
    <g class={`arrow ${look}`}>
      <path d={pathOf(route)} />
      <path
        class="head"
        d="M-7,-4L0,0L-7,4Z"
        transform={`translate(${pointOn(route, 1).join()}) rotate(${angleOn(route, 0.97)})`}
      />
    </g>
  );
}

interface LayerProps {
  readonly scene: Scene;
  readonly stage: Stage;
  readonly words: Words;
}

/** The sides of a partition, and the links between machines. */
export function NetworkView({
  network: { links, outlines },
  words,
  action,
}: {
  readonly network: Network;
  readonly words: Words;
  readonly action: Action<[from: string, to: string]> | undefined;
}) {
  const sides = outlines.map(({ side }) => side);
  return (
    <g>
      {outlines.length > 0 && (
        <g class="partition" aria-hidden="true">
          {outlines.map((outline, place) => (
            <OutlineView key={place} outline={outline} />
          ))}
        </g>
      )}
      {links.map(({ from, to, look, route, sign, angle }) => {
        const canPress = action !== undefined && look.includes("pressable");
        return (
          <g key={`${from} ${to}`} class={look} {...(canPress && pressable(action, from, to))}>
            {canPress && <title>{action.label(from, to)}</title>}
            {canPress && <path class="grip" d={pathOf(route)} />}
            <path class="wire" d={pathOf(route)} />
            <g transform={`translate(${sign.join()})`}>
              <LinkSign look={look} angle={angle} />
            </g>
          </g>
        );
      })}
      {outlines.flatMap(({ boxes }, place) =>
        boxes.map(({ hosts, x, y, width }) => (
          <text key={`side ${hosts[0]}`} class="side-name" aria-hidden="true" x={x + 10} y={y + 12}>
            {fitted(words.side(sides, place), width - 14, 6.2)}
          </text>
        )),
      )}
    </g>
  );
}

export function LinkSign({ look, angle }: { readonly look: string; readonly angle: number }) {
  return (
    <>
      {look.includes("pressable") && <circle class="grip" r={12} />}
      {/cut|pressable/.test(look) && <circle class="knob" r={look.includes("cut") ? 8 : 5} />}
      {look.includes("one-way") && (
        <path class="open-way" d="M-6,-1.3H0V-4.5L6.5,0L0,4.5V1.3H-6Z" transform={`rotate(${angle})`} />
      )}
      {look.includes("both-ways") && <path class="cross" d="M-4,-4L4,4M-4,4L4,-4" />}
    </>
  );
}

/** Draws all parts twice, so that the second layer covers the edges where they meet. */
function OutlineView({ outline: { boxes, bands } }: { readonly outline: Outline }) {
  return (
    <g class="side">
      {["edge", "inside"].map((layer) => (
        <g key={layer} class={layer}>
          {boxes.map(({ hosts, ...box }) => (
            <rect key={hosts[0]} {...box} rx={13} />
          ))}
          {bands.map((band, place) => (
            <path key={place} d={pathOf(band)} />
          ))}
        </g>
      ))}
    </g>
  );
}

/** A ring for each timer, which empties as it runs out. @param now the true time */
export function Timers({ scene, stage, words, now }: LayerProps & { readonly now: number }) {
  return (
    <g aria-hidden="true">
      {ringsOf(scene, stage, now).map(({ id, look, left, share, x, y, width, height }) => (
        <g key={id} class={look} transform={`translate(${x + height / 2},${y + height / 2})`}>
          <Ring share={share} />
          {width > height && (
            <text x={height / 2 + 2} dy="0.35em">
              {words.timeLeft(left)}
            </text>
          )}
        </g>
      ))}
    </g>
  );
}

export function Ring({ share }: { readonly share: number }) {
  return (
    <>
      <circle class="track" r={6} />
      <circle class="left" r={6} pathLength={1} stroke-dasharray={`${share} 1`} transform="rotate(-90)" />
    </>
  );
}

export function CutLabels({ labels }: { readonly labels: readonly TextLabel[] }) {
  return (
    <g class="cut-labels" aria-hidden="true">
      {labels.map(({ text, x, y, width, height }, place) => (
        <text key={place} x={x + width / 2} y={y + height / 2} dy="0.35em">
          {text}
        </text>
      ))}
    </g>
  );
}

export function Messages({
  labels,
  action,
}: {
  readonly labels: readonly MessageLabel[];
  readonly action?: Action<[MessageScene]> | undefined;
}) {
  return (
    <g aria-hidden={action === undefined}>
      {labels.map(({ message, chain, text, x, y, width, height }, place) => (
        <g key={place} class={`message${message.dropped ? " dropped" : ""}`}>
          <path class="trail" d={`M${chain.join("L")}L${x + width / 2},${y + height / 2}`} />
          <g transform={`translate(${x + width / 2},${y + height / 2})`} {...(action && pressable(action, message))}>
            <rect x={-width / 2} y={-height / 2} width={width} height={height} rx={height / 2} />
            <text dy="0.35em">{text}</text>
          </g>
        </g>
      ))}
    </g>
  );
}

export function Marks({ labels }: { readonly labels: readonly MarkLabel[] }) {
  return (
    <g aria-hidden="true">
      {labels.map(({ mark: { on, tone = "look" }, box, card, caption }) => {
        const centre = box.x + box.width / 2;
        // Extend the highlight upwards to include the tags above the card. Otherwise its outline would cross them.
        const top = box === card ? Math.min(0, ...card.shapes.map((shape) => shape.y)) : 0;
        return (
          <g key={JSON.stringify(on)} class={`mark ${tone}`}>
            <rect
              class="ring"
              x={box.x - 3}
              y={box.y + top - 3}
              width={box.width + 6}
              height={box.height - top + 6}
              rx={box !== card ? 6 : card.kind === "client" ? 24 : 12}
            />
            {caption && (
              <g class="caption">
                {box !== card &&
                  gapsBelow(box, card, caption.y).map(([from, to]) => (
                    <line key={from} x1={centre} x2={centre} y1={from} y2={to} />
                  ))}
                <rect x={caption.x} y={caption.y} width={caption.width} height={caption.height} rx={5} />
                {caption.lines.map((line, place) => (
                  <text
                    key={place}
                    x={caption.x + caption.width / 2}
                    y={caption.y + 10 + place * CAPTION_LINE}
                    dy="0.35em"
                  >
                    {line}
                  </text>
                ))}
              </g>
            )}
          </g>
        );
      })}
    </g>
  );
}
