import { useEffect } from "preact/hooks";
import { describeHarm } from "../../explain/describe-data.ts";
import { limitText } from "../../explain/describe-limits.ts";
import { counted } from "../../explain/describe-problem.ts";
import { controlsLines } from "../../explain/describe-tested.ts";
import { render, say, type Language } from "../../messages/render.ts";
import { describeKnown } from "../../report/describe-known.ts";
import { describeUnfinishedChecklist, isUnfinished } from "../../report/hunt/checklist-result.ts";
import type { HuntSummary } from "../../report/hunt/hunt-summary.ts";
import { listDoubts } from "../../report/hunt/list-doubts.ts";
import { listLimitsOfHunt } from "../../report/hunt/untested.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { NOTHING_TESTED, total } from "../../runs/results/tested.ts";
import { CopyButton } from "../shell/copy-button.tsx";
import { usePage } from "../shell/page.ts";

type Result = "found" | "nothing-found" | "unfinished" | "nothing-new" | "interrupted" | "undecided" | "failed";

/** Gives the verdict of a hunt, its effort, and all that qualifies the verdict. */
export function HuntHead({ report, hunt }: { readonly report: SuiteReport; readonly hunt: HuntSummary }) {
  const page = usePage();
  const language = page.language.value;
  const { design, program, counts, findings, repeat } = hunt;
  const result = classify(report);
  const verdict =
    result === "found" && findings.length > 0
      ? counted(report.known === undefined ? "problem" : "new-finding", findings.length, language)
      : page.say(`hunt-result-${result}`);
  const subject = page.say("hunt-page-subject", { name: program ?? design.replace(/^\.\//, "") });
  useEffect(() => {
    document.title = `${subject}${verdict} · Faultline`;
    return () => void (document.title = "Faultline");
  }, [subject, verdict]);
  const { operations } = counts.tested ?? NOTHING_TESTED;
  const { violated } = counts.verdicts;
  const facts = [
    program !== undefined && design,
    violated > 0 && page.say("hunt-page-failed-runs", { runs: counted("run", violated, language) }),
    page.say("hunt-page-operations", {
      succeeded: total(operations, ({ succeeded }) => succeeded),
      attempted: total(operations, ({ attempted }) => attempted),
    }),
    counted(
      "fault",
      total(counts.faults, ({ fired }) => fired),
      language,
    ),
    page.say("replay-seed", { seed: report.options.firstSeed }),
  ];
  const isDecided = report.verdict === "as-expected" || report.verdict === "unexpected";
  const controls = findings.length > 0 ? [] : controlsLines(counts.tested ?? NOTHING_TESTED, language);
  const notes = listNotes(report, hunt, language);
  return (
    <header class="hunt-head" data-result={result} data-harmed={hunt.allowedHarms.length > 0}>
      <h1>
        {subject}
        <b>{verdict}</b>
        {page.say(isDecided ? "hunt-page-in" : "hunt-page-after", { runs: counted("run", counts.seeds, language) })}
      </h1>
      <p>
        {facts.filter(Boolean).join(" · ")}
        {repeat !== null && (
          <>
            {" · "}
            <CopyButton
              label={page.say(hunt.resumed ? "hunt-page-copy-resume" : "hunt-page-copy-repeat")}
              text={() => repeat}
            />
          </>
        )}
      </p>
      {controls.map(({ text }) => (
        <p key={text}>{page.say("controls-summary", { text })}</p>
      ))}
      {notes.length > 0 && (
        <ul class="hunt-notes">
          {notes.map((note) => (
            <li key={note}>{note}</li>
          ))}
        </ul>
      )}
    </header>
  );
}

function classify({ verdict, ended, known = [], hunt }: SuiteReport): Result {
  if (verdict === "unexpected") return "found";
  if (verdict === "as-expected" && known.some(({ runs }) => runs > 0)) return "nothing-new";
  if (verdict === "as-expected") return isUnfinished(hunt?.checklist) ? "unfinished" : "nothing-found";
  return verdict === "undecided" && ended === "interrupted" ? "interrupted" : verdict;
}

function listNotes({ verdict, ended, known = [] }: SuiteReport, hunt: HuntSummary, language: Language): string[] {
  const { failure, findings, allowedHarms } = hunt;
  const harms = allowedHarms.map((harm) =>
    say(language, "hunt-page-harm", { runs: counted("run", harm.runs, language), harm: describeHarm(harm, language) }),
  );
  const unfinished = describeUnfinishedChecklist(hunt.checklist, language);
  const notes = [
    ...(verdict === "failed" ? [failure ? render(failure, language) : say(language, "results-unreliable")] : []),
    ...(ended === "interrupted" ? [say(language, "hunt-page-interrupted")] : []),
    ...(hunt.resumed !== undefined && hunt.resumed.gone > 0 ? [say(language, "hunt-gone", hunt.resumed)] : []),
    ...(verdict === "undecided" ? listDoubts(hunt, language) : []),
    ...listLimitsOfHunt(hunt, language).flatMap((limit) => (limit.isMajor ? limitText(limit, language) : [])),
    ...(unfinished === undefined ? [] : [unfinished]),
    ...known.map((each) => describeKnown(each, language)),
    ...(findings.length === 0 ? harms : []),
  ];
  return [...new Set(notes)];
}
