import { useLayoutEffect, useMemo } from "preact/hooks";
import { unstatedNeeds, type ReadSystem } from "../../../evaluation/choice/read-system.ts";
import { adviseSites, listConfirmingSeries, type SiteAdvice } from "../../../evaluation/choice/sites/advise.ts";
import { noMeasurements, type Measurements } from "../../../evaluation/saved/measurements.ts";
import { mainDesignsFor } from "../../../evaluation/standard-systems.ts";
import { isMeasuredAlike } from "../../../evaluation/system.ts";
import { fullName } from "../../../messages/design-names.ts";
import { sitesText, type SitesText, type TextTable, summarizeSources } from "../../../report/choice/sites.ts";
import { systemFileOf } from "../../../report/choice/system-template.ts";
import type { SuiteReport } from "../../../report/suite-report.ts";
import { CopyButton } from "../../shell/copy-button.tsx";
import { usePage } from "../../shell/page.ts";
import { Answer, looserNeedsText } from "../answer.tsx";
import { Candidates } from "../candidates.tsx";
import { HowToMeasure, SaveButton } from "../how-to-measure.tsx";
import { storeSites } from "../needs-form.tsx";
import { currentSettings, withNeeds } from "../question.ts";
import { readDraft, withProposal, type Draft } from "./draft.ts";
import { SitesEditor } from "./sites-editor.tsx";
import { SitesFigure } from "./sites-figure.tsx";
import { baseForSites, systemOfDraft } from "./system-of-draft.ts";
import "./sites.css";

interface Props {
  readonly report: SuiteReport | undefined;
  /** Those of the chosen system, from which the sites take all that the form does not ask for. */
  readonly measured: Measurements;
  readonly draft: Draft;
}

/** Lets the reader edit sites, and answers for them: at once by formula, and on request by simulation. */
export function SitesAnswer({ report, measured, draft }: Props) {
  const page = usePage();
  const language = page.language.value;
  const { lose, ...question } = currentSettings(page.settings);
  const key = JSON.stringify(question);
  const read = useMemo(() => systemOfDraft(draft, withNeeds(baseForSites(measured.system), question)), [measured, key]);
  // An edit ends a simulation, which would answer an earlier question. So does leaving the screen.
  useLayoutEffect(() => () => page.confirmation.cancel(), [key]);
  const valid = "system" in read ? read : undefined;
  const simulated = page.confirmation.measured.value;
  const answer = useMemo(() => {
    if (valid === undefined) return undefined;
    const { system } = valid;
    const known = [simulated, measured].find((each) => each !== undefined && isMeasuredAlike(each.system, system));
    const runs = { ...(known ?? noMeasurements(system, "quick")), system };
    return { read: valid, runs, advice: advise(valid, runs) };
  }, [valid, simulated]);
  const text = answer && sitesText(answer.advice, language, (id) => fullName(id, language));
  const edit = (change: (now: Draft) => Draft): void =>
    storeSites(page, change(readDraft(page.settings) ?? draft), { lose: page.settings["lose"] });
  return (
    <>
      <section class="sites">
        <h2>{page.say("site-form-title")}</h2>
        <SitesEditor draft={draft} mistake={"id" in read ? read : undefined} edit={edit} />
        <SitesFigure sites={draft.sites} lose={lose} figures={answer?.advice.bySite} losses={text?.losses} />
      </section>
      {answer && text && <AnswerBySite report={report} draft={draft} {...answer} text={text} />}
    </>
  );
}

function advise({ system, defaults }: ReadSystem, runs: Measurements): SiteAdvice {
  return adviseSites(mainDesignsFor(system), runs, { unstated: unstatedNeeds(defaults) });
}

interface AnswerProps extends Pick<Props, "report" | "draft"> {
  readonly read: ReadSystem;
  readonly runs: Measurements;
  readonly advice: SiteAdvice;
  readonly text: SitesText;
}

function AnswerBySite({ report, draft, read, runs, advice, text }: AnswerProps) {
  const page = usePage();
  const { choice, siteRemedy, shown } = advice;
  const file = (): string => systemFileOf(read.system);
  const isConfirmed = shown !== undefined && listConfirmingSeries(advice).length === 0;
  const source = summarizeSources(advice);
  const mark = (
    <span class="sites-source" data-severity={source === "simulation" ? "none" : "mild"}>
      {page.say(`site-form-source-${source}`)}
    </span>
  );
  const remedies = [
    siteRemedy && (
      <>
        {text.remedies[0]}{" "}
        <button
          type="button"
          class="link screen-only"
          onClick={() => storeSites(page, withProposal(draft, siteRemedy.system))}
        >
          {page.say("site-form-apply")}
        </button>
      </>
    ),
    ...advice.remedies.map((remedy) => looserNeedsText(page, remedy)),
  ].filter((remedy) => remedy !== undefined);
  const confirm = (): void =>
    void page.confirmation.simulate(runs, (measured) => listConfirmingSeries(advise(read, measured)));
  return (
    <>
      <Answer report={report} choice={choice} mark={mark} notes={text.notes} remedies={remedies}>
        <div class="sites-tables">
          <Table table={text.clients} />
          <Table table={text.losses} />
        </div>
        <p class="decision-estimate">{text.source}</p>
        <p class="sites-tools screen-only">
          <ConfirmButton confirm={shown === undefined || isConfirmed ? undefined : confirm} />
          <SaveButton file={file} />
          <CopyButton label={page.say("what-if-copy-link")} text={() => location.href} />
          <SimulationStatus />
        </p>
      </Answer>
      <HowToMeasure file={file} />
      <Candidates choice={choice} measurements={advice.measurements} />
    </>
  );
}

/** One button starts and stops the simulation, so that it keeps the focus. */
function ConfirmButton({ confirm }: { readonly confirm: (() => void) | undefined }) {
  const page = usePage();
  const isRunning = page.confirmation.progress.value !== undefined;
  return (
    <button
      type="button"
      class={isRunning ? "sites-confirm" : "sites-confirm primary"}
      disabled={!isRunning && confirm === undefined}
      onClick={isRunning ? () => page.confirmation.cancel() : confirm}
    >
      {page.say(isRunning ? "site-form-stop" : "site-form-confirm")}
    </button>
  );
}

function SimulationStatus() {
  const page = usePage();
  const [progress, reason] = [page.confirmation.progress.value, page.confirmation.refusal.value];
  if (reason !== undefined) return <span class="bad">{page.say("site-form-refused", { reason })}</span>;
  if (progress === undefined) return null;
  const { done, all } = progress;
  const design = fullName(progress.design, page.language.value);
  const status = page.say("site-form-simulating", { design, number: Math.min(all, done + 1), all });
  return (
    <>
      <progress aria-label={status} value={done} max={all} />
      <span class="hint">{status}</span>
    </>
  );
}

function Table({ table: { title, head, rows } }: { readonly table: TextTable }) {
  if (rows.length === 0) return null;
  return (
    <table>
      <caption>{title}</caption>
      <thead>
        <tr>
          {head.map((text) => (
            <th key={text} scope="col">
              {text}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map(([name, ...cells]) => (
          <tr key={name}>
            <th scope="row">{name}</th>
            {cells.map((text, column) => (
              <td key={column} data-head={head[column + 1]}>
                {text}
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}
