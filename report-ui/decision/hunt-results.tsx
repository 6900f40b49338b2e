import { brokenText, type Hunt } from "../../report/comparison/hunts.ts";
import { usePage } from "../shell/page.ts";
import { formatRoute } from "../shell/route.ts";
import { SeedLink } from "../shell/seed-link.tsx";

/** Says whether a mode kept its promises in the report. */
export function HuntVerdict({ hunt }: { readonly hunt: Hunt | undefined }) {
  const page = usePage();
  if (hunt === undefined) return <span class="faint">{page.say("matrix-no-cell")}</span>;
  const { broken, held, runs, kinds } = hunt;
  if (broken !== undefined) return <BrokenLink broken={broken} />;
  if (!held) return <span class="warn">? {page.say("matrix-undecided")}</span>;
  return <span>{page.say("decide-held", { runs, kinds })}</span>;
}

/** Names a violation, and leads to the run that shows it. */
export function BrokenLink({ broken }: { readonly broken: NonNullable<Hunt["broken"]> }) {
  const page = usePage();
  const { entry, seed, title } = broken;
  const { scenario, topology } = entry;
  // A saved case has a plan of its own, which no seed draws.
  return entry.case === null ? (
    <SeedLink of={{ scenario, topology, seed }} finding={broken.kind} class="bad">
      ✘ {brokenText(broken, page.language.value)} #{seed}
    </SeedLink>
  ) : (
    <a class="bad" href={formatRoute({ at: "verdicts", settings: { show: "violated", text: topology } })}>
      ✘ {page.words(title)}
    </a>
  );
}
