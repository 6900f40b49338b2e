import { useSignal } from "@preact/signals";
import { scenarioSummary } from "../../messages/catalogue.ts";
import { findScenarios, grouped, scenarioGroupOf, type ScenarioGroup } from "../../report/scenario-groups.ts";
import type { Scenario } from "../../runs/scenario.ts";
import { usePage } from "../shell/page.ts";
import { SeedLink } from "../shell/seed-link.tsx";
import { FAMILIES } from "../../topologies/families.ts";

/** Lists every scenario of this build by design, whether or not the report has runs of it. @param text to search for */
export function ScenarioList({ text }: { readonly text: string }) {
  const page = usePage();
  const found = findScenarios(text, page.language.value);
  return (
    <section class="scenario-list">
      <h2>{page.say(text === "" ? "scenario-list-all" : "scenario-list-found", { count: found.length })}</h2>
      {found.length > 0 && <p class="hint">{page.say("scenario-list-how")}</p>}
      {grouped(found, ({ name }) => scenarioGroupOf(name)).map(({ group, members }) => (
        <Group key={`${group} ${text === ""}`} group={group} members={members} startsOpen={text !== ""} />
      ))}
    </section>
  );
}

function Group({
  group,
  members,
  startsOpen,
}: {
  readonly group: ScenarioGroup;
  readonly members: readonly Scenario[];
  readonly startsOpen: boolean;
}) {
  const page = usePage();
  const open = useSignal(startsOpen);
  return (
    <details open={open.value} onToggle={({ currentTarget }) => (open.value = currentTarget.open)}>
      <summary>
        <b class="design-label" data-colour={FAMILIES.find(({ name }) => name === group)?.colour}>
          {page.say(`scenario-group-${group}`)}
        </b>{" "}
        <span class="faint">{members.length}</span>
      </summary>
      {open.value && (
        <dl>
          {members.map(({ name, summary, expectations }) => (
            <div key={name}>
              <dt>{name}</dt>
              <dd>
                {scenarioSummary(name, summary, page.language.value)}
                <span class="scenario-modes">
                  {[...expectations.keys()].map((topology) => (
                    <SeedLink key={topology} of={{ scenario: name, topology, seed: 1 }}>
                      {topology}
                    </SeedLink>
                  ))}
                </span>
              </dd>
            </div>
          ))}
        </dl>
      )}
    </details>
  );
}
