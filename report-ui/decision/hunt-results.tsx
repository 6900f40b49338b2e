import { brokenText, type Hunt } from "../../report/comparison/hunts.ts";
import { usePage } from "../shell/page.ts";
import { formatRoute } from "../shell/route.ts";
import { SeedLink } from "../shell/seed-link.tsx";

/** Lists the modes that broke a promise in the report, each with a seed. */
export function BrokenModes({ hunts }: { readonly hunts: ReadonlyMap<string, Hunt> }) {
  const page = usePage();
  // Variants, such as planted bugs, can be hundreds. The verdicts list them.
  const modes = [...hunts].flatMap(([id, { broken }]) => (broken === undefined || id.includes("+") ? [] : [broken]));
  if (modes.length === 0) return null;
  return (
    <section class="broken-modes">
      <h2>{page.say("decide-broken")}</h2>
      <p class="compare-note">
        {page.say("decide-broken-about")} <a href={page.linkTo("verdicts")}>{page.say("decide-verdicts")}</a>
      </p>
      <dl>
        {modes.map((broken) => (
          <div key={broken.entry.topology}>
            <dt>{broken.entry.topology}</dt>
            <dd>
              <BrokenLink broken={broken} />
            </dd>
          </div>
        ))}
      </dl>
    </section>
  );
}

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
    <SeedLink of={{ scenario, topology, seed }} class="bad">
      ✘ {brokenText(broken, page.language.value)} #{seed}
    </SeedLink>
  ) : (
    <a class="bad" href={formatRoute({ at: "verdicts", settings: { show: "violated", text: topology } })}>
      ✘ {page.words(title)}
    </a>
  );
}
