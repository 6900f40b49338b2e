import { formatCommand } from "../../explain/replay-command.ts";
import { isMessageId } from "../../messages/english.ts";
import { worstCell, type HazardTable } from "../../report/hazard-table.ts";
import { hazardName, hazardSummary, legendOf, recordedNote } from "../../report/hazard-text.ts";
import { DOCUMENT_DESIGNS } from "../../scenarios/suites/comparison-suite.ts";
import type { SystemName } from "../decision/question.ts";
import { scriptAddress } from "../film/script-address.ts";
import { linkTo } from "../shell/links.ts";
import { usePage } from "../shell/page.ts";

interface Props {
  readonly table: HazardTable;
  /** The table without the rows that were simulated in the browser, which the terminal does not know. */
  readonly reported: HazardTable;
  readonly system: SystemName;
}

/** Says what the cells and the figures of the table mean, and how to replay a cell. */
export function HazardNotes({ table, reported, system }: Props) {
  const page = usePage();
  const language = page.language.value;
  const example = worstCell(reported.rows);
  return (
    <>
      <p class="hint hazards-notes">
        <CellLegend table={table} /> {page.say("overview-unchanged")} {page.say("overview-method")}
      </p>
      <p class="hint hazards-notes">
        {table.recorded && <span class="hazards-recorded">{recordedNote(reported, language)}</span>}{" "}
        {example && (
          <>
            {page.say("overview-replay")} <code>{formatCommand("replay", example.address)}</code>
          </>
        )}
      </p>
      {table.hazards.map(({ id, letter }) => (
        <p key={id} class="hint hazards-key">
          <b>{letter}</b>{" "}
          {page.say("overview-labelled", { label: hazardName(id, language), text: hazardSummary(id, language) })}
        </p>
      ))}
      <p class="hint hazards-key">
        {page.say("overview-labelled", {
          label: page.say("overview-figures"),
          text: page.say(`needs-system-${system}`),
        })}
      </p>
    </>
  );
}

/** Says what a tick rests on, and explains the rarer words and marks that occur in the table. */
export function CellLegend({ table, isWorded = false }: Pick<Props, "table"> & { readonly isWorded?: boolean }) {
  const page = usePage();
  const safe = legendOf(table, page.language.value).find(({ severity }) => severity === "none");
  const cells = table.rows.flatMap((row) => row.cells).filter(({ runs }) => runs > 0);
  return (
    <>
      {safe && page.say(isWorded ? "cells-safe" : "overview-safe", { meaning: safe.text })}{" "}
      {cells.some(({ note }) => note === "second-failure") && page.say("cells-second-failure")}{" "}
      {cells.some(({ result }) => result === "no-reads") && page.say("cells-no-reads")}{" "}
      {cells.some(({ result }) => result === "untested") && page.say("cells-untested")}{" "}
      {cells.some(({ differs }) => differs) && page.say("cells-differ")}
    </>
  );
}

/** Says what some sketched rows have beyond their modes `as-written`, and leads to those modes under a crash. */
export function Additions() {
  const page = usePage();
  return (
    <p class="hint hazards-added">
      {DOCUMENT_DESIGNS.map(({ sketched, asWritten }) => {
        const id = `film-added-${sketched}`;
        return (
          isMessageId(id) && (
            <span key={id}>
              {page.say(id)} <a {...linkTo(scriptAddress("crash", asWritten))}>{asWritten}</a>
              {page.say("film-added-end")}{" "}
            </span>
          )
        );
      })}
    </p>
  );
}
