import { HAZARD_TOPIC } from "../../explain/story/topic.ts";
import { fullName } from "../../messages/design-names.ts";
import { hasRow } from "../../report/hazard-table.ts";
import { hazardName } from "../../report/hazard-text.ts";
import { HAZARDS } from "../../scenarios/hazards/all.ts";
import { seedAddress } from "../shell/links.ts";
import { usePage } from "../shell/page.ts";

/** Offers a run of each hazard for a chosen design that the table does not show. */
export function MissingRow({ design }: { readonly design: string | undefined }) {
  const page = usePage();
  if (design === undefined || hasRow(design)) return null;
  return (
    <p class="missing-row">
      {page.say("choice-no-row", { design: fullName(design, page.language.value) })}
      {HAZARDS.map(({ id, column }, at) => (
        <span key={id}>
          {at === 0 ? " " : page.say("list-comma")}
          <a href={seedAddress({ scenario: column.name, topology: design, seed: 1 }, page.build, HAZARD_TOPIC)}>
            {hazardName(id, page.language.value)}
          </a>
        </span>
      ))}
    </p>
  );
}
