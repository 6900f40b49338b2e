import type { Language } from "../../messages/render.ts";
import { fileReplay, seedReplay, shellWord } from "../../explain/replay-command.ts";
import { scenarioWord, type SuiteReport } from "../../report/suite-report.ts";
import { codeOf } from "../shell/plan-address.ts";
import { nameOf, type OpenedRun } from "./run-session.ts";
import { caseReplay } from "../../report/describe-retest.ts";

/** What a command depends on besides the run. */
interface Origin {
  readonly build: string;
  readonly language: { readonly value: Language };
  readonly report: SuiteReport | undefined;
}

/** Returns the command that replays a run in a terminal, with the same story and in the language of the page. */
export function replayLine(
  { subject, file, finding }: OpenedRun,
  { build, language: { value: language }, report }: Origin,
): string {
  const options =
    (finding === undefined ? "" : ` --finding ${shellWord(finding)}`) +
    (language === "en" ? "" : ` --lang ${language}`);
  if (file !== undefined) return caseReplay(file, report?.entries) + options;
  // Without a file, the command contains the plan itself, even one that is too long for a browser's address.
  if ("plan" in subject) return fileReplay(`run/timeline?plan=${encodeURIComponent(codeOf(subject.plan))}`) + options;
  const { scenario, topology, seed } = nameOf(subject);
  // A user's own scenario is replayed by its file, since the command line does not know its name.
  const own =
    report?.entries.some((entry) => entry.scenario === scenario) === true ? scenarioWord(report, scenario) : null;
  return seedReplay(own ?? scenario, topology, seed, build) + options;
}
