import type { ReadonlySignal } from "@preact/signals";
import { useMemo, useRef } from "preact/hooks";
import { colourOf } from "../../topologies/families.ts";
import type { Language } from "../../messages/render.ts";
import type { Film } from "../../explain/picture/film.ts";
import { readRaftChecks } from "../../explain/picture/raft-checks.ts";
import type { MessageScene, Scene } from "../../explain/picture/scene.ts";
import { useSize } from "../shell/use-size.ts";
import { FencedMessages } from "./fenced-messages.tsx";
import { placeLabels } from "./labels.ts";
import {
  Arrow,
  CardView,
  CutLabels,
  LinkSign,
  Marks,
  Messages,
  NetworkView,
  Ring,
  ShapeView,
  Timers,
  type Action,
} from "./layers.tsx";
import { legendOf, looksOf, type LegendEntry } from "./legend.ts";
import type { Mark } from "./marks.ts";
import { networkOf } from "./network.ts";
import { widthOf, type ExtraPart, type Part } from "./shapes.ts";
import { stageOf } from "./stage.ts";
import { hasEpochs, Words } from "./words.ts";
import "./picture.css";

export interface PictureProps {
  /** The run, and the machines and keys in focus: `new Film(recording, { machines, keys })`. */
  readonly film: Film;
  /**
   * The index of a trace record; see explain/facts/history.ts. Pass a signal so that playback re-renders only the
   * picture.
   */
  readonly moment: number | ReadonlySignal<number>;
  /**
   * The current true time in nanoseconds, which may be later than the time of `moment`. Timers show the time left from
   * it.
   */
  readonly now?: ReadonlySignal<number> | undefined;
  /** The scenes between which the reader steps. The boxes have the same places in all of them. */
  readonly others?: readonly Scene[] | undefined;
  /** The design gives the picture its colour. */
  readonly topology: string;
  readonly language: Language;
  /** Gives clients, keys and values other names than those of the run. */
  readonly words?: Words | undefined;
  /** Whether to explain the marks below the drawing. */
  readonly legend?: boolean | undefined;
  /** The height in pixels, with the legend. By default, the picture is as tall as its content. */
  readonly height?: number | undefined;
  /** With more room than this, the drawing is enlarged instead of widened. */
  readonly maxWidth?: number | undefined;
  readonly hide?: readonly Part[] | undefined;
  readonly show?: readonly ExtraPart[] | undefined;
  /** Shows only this node, large: its memtable, its log in the page cache and on the disk, and its levels. */
  readonly zoom?: string | undefined;
  readonly marks?: readonly Mark[] | undefined;
  /** Whether the picture stands still, so that messages may step aside for texts. By default, it does if it has marks. */
  readonly isResting?: boolean;
  readonly onNode?: Action<[host: string]> | undefined;
  readonly onDisk?: Action<[host: string]> | undefined;
  readonly onMessage?: Action<[MessageScene]> | undefined;
  readonly onLink?: Action<[from: string, to: string]> | undefined;
}

/** Draws a cluster at one moment of a recorded run. */
export function Picture({
  film,
  moment,
  now,
  others,
  topology,
  language,
  words: named,
  legend = false,
  height: whole,
  maxWidth = Infinity,
  hide = [],
  show = [],
  zoom,
  marks = [],
  isResting = marks.length > 0,
  onNode,
  onDisk,
  onLink,
  onMessage,
}: PictureProps) {
  const element = useRef<HTMLElement>(null);
  const width = Math.min(maxWidth, useSize(element, "clientWidth", 800));
  const below = useRef<HTMLDivElement>(null);
  const legendHeight = useSize(below, "clientHeight", 0);
  const height = whole === undefined ? undefined : whole - legendHeight;
  const words = useMemo(() => named ?? new Words(language), [named, language]);
  const at = typeof moment === "number" ? moment : moment.value;
  const all = film.at(at);
  const requests = show.includes("requests") ? readRaftChecks(film.index.run).requestsAt(at) : undefined;
  const fenced = show.includes("fenced") ? readRaftChecks(film.index.run).fencedAt(at) : [];
  const scene = {
    ...all,
    messages: hide.includes("messages") ? [] : all.messages,
    timers: hide.includes("timers") ? [] : all.timers,
  };
  const time = Math.max(scene.time, now?.value ?? 0);
  // Between two beats (visible changes of state), only messages move, so the layout of everything else is memoized.
  const stage = useMemo(() => {
    const drawing = { scene, others, keys: film.keys, requests, words, shows: (part: Part) => !hide.includes(part) };
    return stageOf(drawing, { width, height: height ?? Infinity }, zoom);
  }, [scene.nodes, others, requests?.length, words, width, height, zoom, hide.join()]);
  const network = useMemo(() => networkOf(scene, stage, onLink !== undefined), [stage, onLink === undefined]);
  // A mark stays in the legend once it has been seen, or the legend would flicker while the film plays.
  const seen = useMemo(() => new Set<string>(), [film, zoom, hide.join()]);
  if (legend) for (const look of looksOf(scene, stage, network)) seen.add(look);
  const explained = useMemo(
    () => <LegendView entries={legendOf(seen)} hasEpochs={hasEpochs(scene)} words={words} />,
    [seen, seen.size, words, hasEpochs(scene)],
  );
  const marked = marks.map(({ on }) => ("host" in on ? on.host : ""));
  const still = useMemo(
    () => (
      <>
        <NetworkView network={network} words={words} action={onLink} />
        {stage.cards
          .filter(({ id, look }) => look !== "idle" || marked.includes(id))
          .map((card) => (
            <CardView
              key={card.id}
              card={card}
              action={card.kind === "node" ? onNode : card.kind === "disk" ? onDisk : undefined}
            />
          ))}
        <g aria-hidden="true">
          {network.reads.map((read, place) => (
            <Arrow key={place} {...read} />
          ))}
        </g>
      </>
    ),
    [stage, network, marked.join(), onNode, onDisk, onLink],
  );
  const told = useMemo(() => words.scene(scene).map((sentence, place) => <li key={place}>{sentence}</li>), [stage]);
  const labels = placeLabels({ stage, network, marks, messages: scene.messages, words, isResting });
  const canPress = onNode !== undefined || onLink !== undefined;
  return (
    <figure class="picture" data-colour={colourOf(topology)} ref={element}>
      <svg
        viewBox={`0 0 ${stage.width} ${stage.height}`}
        height={height}
        {...(canPress ? { role: "group" } : { "aria-hidden": true })}
      >
        {still}
        <Timers scene={scene} stage={stage} words={words} now={time} />
        <CutLabels labels={labels.cuts} />
        <Messages labels={labels.messages} action={onMessage} />
        <FencedMessages messages={fenced} stage={stage} words={words} />
        <Marks labels={labels.marks} />
      </svg>
      <div ref={below}>{legend && explained}</div>
      <figcaption class="hidden-text">
        {words.say("picture", { time })}
        <ul>
          {told}
          {requests?.map((request) => (
            <li key={`request ${request.entry}`}>{Object.values(words.request(request)).join(" ")}</li>
          ))}
          {fenced.map((message) => (
            <li key={`fenced ${message.to}`}>{`${message.from} → ${message.to}: ${words.fenced(message)}`}</li>
          ))}
          {scene.timers.map((timer, place) => (
            <li key={`timer ${place}`}>{words.timer(timer, time)}</li>
          ))}
          {marks.map(({ caption }) => caption !== undefined && <li key={caption}>{caption}</li>)}
        </ul>
      </figcaption>
    </figure>
  );
}

const SIZE = 16;

/** Explains marks. Screen readers get each state in words from the caption instead. */
function LegendView({
  entries,
  hasEpochs,
  words,
}: {
  readonly entries: readonly LegendEntry[];
  readonly hasEpochs: boolean;
  readonly words: Words;
}) {
  return (
    <ul class="picture-legend" aria-hidden="true">
      {entries.map(([look, id, sample = ""]) => {
        const isEpoch = hasEpochs && id === "picture-legend-term";
        const text = isEpoch ? `5·${words.shortTerm(2, true)}` : sample;
        const width = Math.max(SIZE, widthOf(text) + 6);
        return (
          <li key={look}>
            <svg viewBox={`-1 -1 ${width + 2} ${SIZE + 2}`} width={width + 2} height={SIZE + 2}>
              {/^(link|timer)/.test(look) ? (
                <g class={look} transform={`translate(${SIZE / 2},${SIZE / 2})`}>
                  {look.startsWith("link") ? <LinkSign look={look} angle={0} /> : <Ring share={0.7} />}
                </g>
              ) : (
                <ShapeView shape={{ id, look, text, x: 0, y: 0, width, height: SIZE }} />
              )}
            </svg>
            {words.say(isEpoch ? "picture-legend-epoch" : id)}
          </li>
        );
      })}
    </ul>
  );
}
