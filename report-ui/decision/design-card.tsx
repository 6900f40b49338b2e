import { useMemo } from "preact/hooks";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { sightOf } from "../../report/choice/sights.ts";
import type { DesignVerdict } from "../../report/choice/verdicts.ts";
import { designName, shortName } from "../../report/designs/names.ts";
import { planAddress } from "../shell/links.ts";
import { usePage } from "../shell/page.ts";
import { Drawing } from "./drawings.tsx";

const SIGNS: Readonly<Record<DesignVerdict["standing"], string>> = {
  chosen: "★",
  fits: "✔",
  unsure: "?",
  misses: "✘",
  unmeasured: "–",
};

/** Shows a design, how it meets the reader's needs, and a run of it to watch. */
export function DesignCard({
  verdict,
  measured,
}: {
  readonly verdict: DesignVerdict;
  readonly measured: Measurements;
}) {
  const page = usePage();
  const language = page.language.value;
  const { family, standing, best, sentence } = verdict;
  const sight = useMemo(() => sightOf(verdict, measured), [best?.topology, measured]);
  const shows = sight?.shows === "failed-read" && standing === "misses" ? "why-not" : sight?.shows;
  return (
    <li class={`design-card card-${standing}`} data-design={family}>
      <header>
        <h2>{designName(family, language)}</h2>
        <b class="card-standing">
          <span aria-hidden="true">{SIGNS[standing]}</span> {page.say(`card-is-${standing}`)}
        </b>
      </header>
      <Drawing family={family} />
      <p class="card-sentence">{sentence}</p>
      {sight !== undefined && shows !== undefined && (
        <a class="card-watch" href={planAddress(sight.plan, sight.file)}>
          <span aria-hidden="true">▶</span>
          {page.say(`watch-${shows}`, { design: shortName(sight.plan.topology, language) })}
        </a>
      )}
    </li>
  );
}
