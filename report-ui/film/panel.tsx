import { designName } from "../../messages/design-names.ts";
import { withSeverity, worstFirst, type HazardCell } from "../../report/hazard-table.ts";
import { cellWords } from "../../report/hazard-text.ts";
import type { DocumentMode } from "../../scenarios/suites/comparison-suite.ts";
import { colourOf } from "../../topologies/families.ts";
import { Arrow, CardView, LinkSign } from "../picture/layers.tsx";
import { linkTo } from "../shell/links.ts";
import { usePage } from "../shell/page.ts";
import { leads, type Frame } from "./frame.ts";
import { layOutPanel, PANEL } from "./panel-layout.ts";
import { FILMS } from "./recorded-films.ts";
import { scriptAddress } from "./script-address.ts";
import type { ScriptedHazard } from "./scripts.ts";
import "../picture/picture.css";

interface Props {
  readonly hazard: ScriptedHazard;
  readonly design: DocumentMode;
  /** Counted from 0. Undefined while the film rests. */
  readonly step: number | undefined;
  /** What the seeded runs of this hazard did to the design. */
  readonly cell: HazardCell | undefined;
}

/** Shows one design at one step of a script, with the worst harm so far. At rest, it shows the step of that harm. */
export function Panel({ hazard, design, step, cell }: Props) {
  const page = usePage();
  const language = page.language.value;
  const film = FILMS.frames[hazard][design] ?? [];
  const reached = step ?? film.length - 1;
  const [worst] = film
    .slice(0, reached + 1)
    .flatMap(({ harm }, at) => (harm === undefined ? [] : [{ ...withSeverity(harm), at }]))
    .sort(worstFirst);
  const shown = step ?? worst?.at ?? reached;
  const frame = film[shown];
  if (frame === undefined) return null;
  // The script reads too late to meet the lag that the seeded runs meet. "Safe" would contradict the cell below.
  const harmless = withSeverity(cell?.result === "no-added-harm" ? cell.result : "safe");
  const hasEnded = reached === film.length - 1;
  const outcome = worst ?? (hasEnded ? harmless : undefined);
  const note = page.say(`film-note-${frame.note}`, { confirmed: frame.confirmed });
  const severity = frame.harm && withSeverity(frame.harm).severity;
  return (
    <section class="film-panel" data-topology={design} data-severity={worst?.severity} data-result={worst?.result}>
      <header>
        <h2>
          <a {...linkTo(scriptAddress(hazard, design))} title={page.say("film-open")}>
            {designName(design, language)}
          </a>
        </h2>
        {outcome !== undefined && (
          <b class="film-outcome" data-severity={outcome.severity}>
            {cellWords(outcome, language)}
          </b>
        )}
        <p>{page.say(`film-mode-${design}`)}</p>
      </header>
      <div class="picture" data-colour={colourOf(design)} data-severity={severity}>
        <Drawing frame={frame} film={film} />
      </div>
      <p class="film-note" data-severity={severity} data-note={frame.note}>
        {shown === reached ? note : page.say("film-earlier", { step: shown + 1, note })}
      </p>
      {frame.otherShard !== undefined && (
        <p class="film-shard">
          {frame.otherShard.map((role, place) => (
            <i key={place} class={leads(role) ? "leads" : ""} />
          ))}
          {page.say("film-other-shard")}
        </p>
      )}
    </section>
  );
}

function Drawing({ frame, film }: { readonly frame: Frame; readonly film: readonly Frame[] }) {
  const page = usePage();
  const { cards, wires, arrows } = layOutPanel(frame, film, (id, params) => page.say(id, params));
  const described = cards.map(({ shapes }) => shapes.flatMap(({ text }) => text ?? []).join(" ")).join("; ");
  return (
    <svg viewBox={`0 0 ${PANEL.width} ${PANEL.height}`} role="img" aria-label={described}>
      {wires.map(({ from, to, isCut }) => (
        <g key={from.join()} class={isCut ? "link cut" : "link"}>
          <path class="wire" d={`M${from.join()}L${to.join()}`} />
          <g transform={`translate(${(from[0] + to[0]) / 2},${(from[1] + to[1]) / 2})`}>
            {isCut && <LinkSign look="cut both-ways" angle={0} />}
          </g>
        </g>
      ))}
      {cards.map((card) => (
        <CardView key={card.id} card={card} action={undefined} />
      ))}
      {arrows.map((arrow, place) => (
        <Arrow key={place} {...arrow} />
      ))}
    </svg>
  );
}
