import { useMemo } from "preact/hooks";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { sightOf } from "../../report/choice/sights.ts";
import type { DesignVerdict } from "../../report/choice/verdicts.ts";
import { shortName } from "../../report/designs/names.ts";
import type { SuiteReportEntry } from "../../report/suite-report.ts";
import { planAddress } from "../shell/links.ts";
import { usePage } from "../shell/page.ts";
import { SeedLink } from "../shell/seed-link.tsx";
import { Drawing } from "./drawings.tsx";

const SIGNS: Readonly<Record<DesignVerdict["standing"], string>> = {
  chosen: "★",
  fits: "✔",
  unsure: "?",
  misses: "✘",
  unmeasured: "–",
  broken: "✘",
  untested: "?",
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
  const { family, name, standing, best, sentence } = verdict;
  const sight = useMemo(() => sightOf(verdict, measured), [best?.topology, measured]);
  const shows = sight?.shows === "failed-read" && standing === "misses" ? "why-not" : sight?.shows;
  return (
    <li class={`design-card card-${standing}`} data-design={family}>
      <header>
        <h2>{name}</h2>
        <b class="card-standing">
          <span aria-hidden="true">{SIGNS[standing]}</span> {page.say(`card-is-${standing}`)}
        </b>
      </header>
      {family !== "other" && <Drawing family={family} />}
      <p class="card-sentence">{sentence}</p>
      {standing === "broken" && <Failure design={name} />}
      {sight !== undefined && shows !== undefined && (
        <a class="card-watch" href={planAddress(sight.plan, sight.file)}>
          <span aria-hidden="true">▶</span>
          {page.say(`watch-${shows}`, { design: shortName(sight.plan.topology, language) })}
        </a>
      )}
    </li>
  );
}

/** Leads to a run in which a user's design broke a promise, if possible by losing writes. */
function Failure({ design }: { readonly design: string }) {
  const page = usePage();
  const entries = page.report?.entries.filter((entry) => entry.topology === design && entry.case === null) ?? [];
  const losesWrites = ({ data }: SuiteReportEntry): number => Number(data?.harm === "lost-writes");
  const [first] = entries
    .sort((a, b) => losesWrites(b) - losesWrites(a))
    .flatMap(({ scenario, counts }) =>
      counts.findings.map(({ smallestSeed: seed, kind }) => ({ run: { scenario, topology: design, seed }, kind })),
    );
  if (first === undefined) return null;
  return (
    <SeedLink class="card-watch" of={first.run} finding={first.kind}>
      <span aria-hidden="true">▶</span>
      {page.say("watch-own")}
    </SeedLink>
  );
}
