import { consistencyOf } from "../../report/comparison/compare.ts";
import { fullName } from "../../messages/design-names.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { usePage } from "../shell/page.ts";
import { formatRoute } from "../shell/route.ts";
import { SeedLink } from "../shell/seed-link.tsx";

/**
 * Warns if the recommended mode broke a promise in any scenario of the report, and leads to its most frequent
 * violation.
 */
export function BrokenWarning({
  report,
  design,
}: {
  readonly report: SuiteReport | undefined;
  readonly design: string;
}) {
  const page = usePage();
  const [worst] = (report?.entries ?? [])
    .filter(({ topology }) => topology === design)
    .flatMap((entry) => {
      const { broken } = consistencyOf(entry);
      // A saved case always fails, so its share says nothing.
      return broken === undefined ? [] : [{ ...broken, entry, weight: entry.case === null ? broken.share : 0 }];
    })
    .sort((one, other) => other.weight - one.weight);
  if (worst === undefined) return null;
  const { entry, seed, kind, share } = worst;
  const title = page.words(worst.title);
  return (
    <p class="decision-warning">
      <b>{page.say("decide-warning", { design: fullName(design, page.language.value) })}</b>{" "}
      {entry.case === null ? (
        <SeedLink of={{ scenario: entry.scenario, topology: design, seed }} finding={kind} class="bad">
          ✘ {page.say("compare-broken", { title, share: Math.max(1, Math.round(share * 100)) })} #{seed}
        </SeedLink>
      ) : (
        // A saved case cannot be reproduced from a seed, so link to the list of results instead.
        <a class="bad" href={formatRoute({ at: "verdicts", settings: { show: "violated", text: design } })}>
          ✘ {title}
        </a>
      )}
    </p>
  );
}
