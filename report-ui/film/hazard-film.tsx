import type { HazardRow } from "../../report/hazard-table.ts";
import { DOCUMENT_DESIGNS, VERSIONS, type Version } from "../../scenarios/suites/comparison-suite.ts";
import { usePage } from "../shell/page.ts";
import { Panel } from "./panel.tsx";
import type { Player } from "./player.ts";
import { SCRIPTS, type ScriptedHazard } from "./scripts.ts";
import "./film.css";

interface Props {
  readonly hazard: ScriptedHazard;
  readonly version: Version;
  readonly player: Player;
  /** The rows of the table below the film. */
  readonly rows: readonly HazardRow[];
}

/** Plays the script of a hazard on the document's designs, side by side. */
export function HazardFilm({ hazard, version, player, rows }: Props) {
  const page = usePage();
  const { step, isPlaying } = player;
  const steps = SCRIPTS[hazard].map(({ id }) => page.say(`film-step-${id}`));
  const cellOf = (design: string) =>
    rows.find(({ topology }) => topology === design)?.cells.find((cell) => cell.hazard === hazard);
  return (
    <div class="film" data-hazard={hazard} data-version={version}>
      <div class="film-panels">
        {DOCUMENT_DESIGNS.map(({ [version]: design }) => (
          <Panel key={`${hazard} ${design}`} hazard={hazard} design={design} step={step} cell={cellOf(design)} />
        ))}
      </div>
      <div class="film-control">
        <button type="button" class="primary" onClick={player.toggle}>
          <svg viewBox="0 0 12 12" aria-hidden="true">
            <path d={isPlaying ? "M2 1h3v10H2zM7 1h3v10H7z" : "M2 1l9 5l-9 5z"} />
          </svg>
          {page.say(isPlaying ? "film-pause" : "film-play")}
        </button>
        <fieldset aria-label={page.say("film-steps")}>
          {steps.map((text, place) => (
            <label key={place} class={place === step ? "chosen" : place < (step ?? steps.length) ? "past" : ""}>
              <input type="radio" name="step" checked={place === step} onChange={() => player.goTo(place)} />
              <span>{text}</span>
            </label>
          ))}
        </fieldset>
      </div>
      <p class="hidden-text" role="status">
        {isPlaying && steps[step ?? 0]}
      </p>
    </div>
  );
}

/** Chooses between the designs as sketched and as repaired. */
export function VersionSwitch({ version }: { readonly version: Version }) {
  const page = usePage();
  return (
    <fieldset class="choice film-versions" aria-label={page.say("film-versions")}>
      {VERSIONS.map((each) => (
        <label key={each} class={each === version ? "chosen" : ""}>
          <input
            type="radio"
            name="version"
            value={each}
            checked={each === version}
            onChange={() => page.set({ version: each })}
          />
          {page.say(`film-version-${each}`)}
        </label>
      ))}
    </fieldset>
  );
}
