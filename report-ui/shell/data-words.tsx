import { describeData } from "../../explain/describe-data.ts";
import type { Severity } from "../../report/hazard-table.ts";
import { SEVERITY_MARKS } from "../../report/hazard-text.ts";
import { severityOfData } from "../../report/severity.ts";
import { mainHarm, type DataOutcome } from "../../runs/judge/data-outcome.ts";
import { usePage } from "./page.ts";

/**
 * Shows the severity of a harm with the symbols of the table of hazards. The symbol does not say whether a promise was
 * broken. It always appears next to a text, so it is hidden from screen readers.
 */
export function DataSign({ severity }: { readonly severity: Severity }) {
  return (
    <span class="data-sign" data-severity={severity} aria-hidden="true">
      {SEVERITY_MARKS[severity]}
    </span>
  );
}

/** Says what happened to the data of a run, in the words of the terminal. */
export function DataSentence({ data }: { readonly data: DataOutcome }) {
  const severity = severityOfData(data);
  return (
    <b class="data-sentence" data-severity={severity} data-harm={mainHarm(data)?.harm}>
      <DataSign severity={severity} /> {capitalise(describeData(data, usePage().language.value))}
    </b>
  );
}

export function capitalise(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
