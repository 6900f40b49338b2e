import { useComputed, useSignal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";
import { parseValue } from "../../evaluation/choice/system-fields.ts";
import { designName, modeName, fullName } from "../../messages/design-names.ts";
import { scenarioSummary, topologySummary } from "../../messages/catalogue.ts";
import { titleMessage } from "../../explain/describe-problem.ts";
import { isMessageId } from "../../messages/english.ts";
import { grouped, scenarioGroupOf } from "../../report/scenario-groups.ts";
import { scenarios, scenariosOfDesigns } from "../../scenarios/catalogue.ts";
import { topologies } from "../../topologies/families.ts";
import { keptCases } from "../../scenarios/suites/kept-cases.ts";
import type { Expectation } from "../../runs/scenario.ts";
import { replayLine } from "../run/replay-line.ts";
import type { OpenedRun } from "../run/run-session.ts";
import { AskAnotherRun } from "../shell/ask-another-run.tsx";
import { CopyButton } from "../shell/copy-button.tsx";
import { keptRun } from "../shell/known-runs.ts";
import { usePage, type Page } from "../shell/page.ts";
import { Choice } from "./controls.tsx";
import { FileRefusedError, LARGEST_FILE, openFile } from "./open-file.ts";
import "./other-runs.css";

/** The largest seed, as on the command line. */
const MAX_SEED = 999_999_999_999;

/** Runs any seed of any scenario on any design, and runs saved in files. */
export function OtherRuns() {
  const page = usePage();
  const element = useRef<HTMLDetailsElement>(null);
  return (
    <details class="other-runs" ref={element} onToggle={() => element.current?.scrollIntoView({ block: "nearest" })}>
      <summary>{page.say("playground-others")}</summary>
      <div class="playground-parts">
        <SeedForm />
        <div>
          <Files onRefusal={() => element.current?.setAttribute("open", "")} />
          <section>
            <h2>{page.say("playground-code")}</h2>
            <AskAnotherRun />
          </section>
        </div>
      </div>
    </details>
  );
}

function SeedForm() {
  const page = usePage();
  const scenario = useSignal([...scenarios.keys()][0] ?? "");
  const topology = useSignal([...(scenarios.get(scenario.value)?.expectations.keys() ?? [])][0] ?? "");
  const seed = useSignal("3");
  const problem = useComputed(() => seedOf(seed.value) === undefined);
  const about = scenarios.get(scenario.value);
  const expectation = about?.expectations.get(topology.value);
  const opened = (): OpenedRun | undefined => {
    const number = seedOf(seed.value);
    if (number === undefined) return undefined;
    return page.runOf({ scenario: scenario.value, topology: topology.value, seed: number });
  };
  const run = (event: Event): void => {
    event.preventDefault();
    const asked = opened();
    if (asked !== undefined) page.show(asked);
  };
  return (
    <form class="seed-form" onSubmit={run}>
      <h2>{page.say("playground-seed")}</h2>
      <label>
        {page.say("playground-scenario")}
        <select value={scenario.value} onChange={({ currentTarget }) => (scenario.value = currentTarget.value)}>
          {grouped(
            scenariosOfDesigns.map(({ name }) => name),
            scenarioGroupOf,
          ).map(({ group, members }) => (
            <optgroup key={group} label={page.say(`scenario-group-${group}`)}>
              {members.map((name) => (
                <option key={name} value={name}>
                  {name}
                </option>
              ))}
            </optgroup>
          ))}
        </select>
      </label>
      <p class="hint">{about === undefined ? "" : scenarioSummary(about.name, about.summary, page.language.value)}</p>
      <label>
        {page.say("playground-topology")}
        <Choice chosen={topology} options={[...topologies.keys()]} nameOf={(id) => nameOf(id, page)} />{" "}
      </label>
      <p class="hint">
        {topologySummary(topology.value, topologies.get(topology.value)?.summary ?? "", page.language.value)}{" "}
        <Foreseen expectation={expectation} />
      </p>
      <label>
        {page.say("playground-seed-label")}
        <span class="seed-field">
          <input
            inputMode="numeric"
            class="figures"
            value={seed.value}
            aria-invalid={problem.value}
            onInput={({ currentTarget }) => (seed.value = currentTarget.value)}
          />
          <button type="button" onClick={() => (seed.value = String((seedOf(seed.value) ?? 0) + 1))}>
            {page.say("playground-next-seed")}
          </button>
        </span>
      </label>
      {problem.value && (
        <p role="alert" class="bad">
          {page.say("playground-no-seed")}
        </p>
      )}
      <div class="form-actions">
        <button type="submit" class="primary" disabled={problem.value}>
          {page.say("playground-run")}
        </button>
        <CopyButton
          label={page.say("run-copy-command")}
          text={() => {
            const asked = opened();
            return asked === undefined ? "" : replayLine(asked, page);
          }}
        />
      </div>
    </form>
  );
}

function seedOf(text: string): number | undefined {
  return parseValue({ path: "seed", kind: "whole", min: 0, max: MAX_SEED }, text);
}

function nameOf(topology: string, { language: { value: language } }: Page): string {
  const mode = modeName(topology, language);
  return mode === undefined ? fullName(topology, language) : `${designName(topology, language)}: ${mode}`;
}

/** Shows what the scenario expects of the design. */
function Foreseen({ expectation }: { readonly expectation: Expectation | undefined }) {
  const page = usePage();
  if (expectation === undefined) return <span class="faint">{page.say("playground-not-foreseen")}</span>;
  if (expectation.kind === "holds")
    return <span>{page.say(expectation.except ? "playground-foresees-flaws" : "playground-foresees-holds")}</span>;
  const id = `title-${expectation.finding}`;
  const finding = isMessageId(id) ? page.say(id) : expectation.finding;
  return <span class="warn">{page.say("playground-foresees", { finding })}</span>;
}

function Files({ onRefusal }: { readonly onRefusal: () => void }) {
  const page = usePage();
  const refused = useSignal<{ readonly file: string; readonly error: FileRefusedError } | undefined>(undefined);
  const read = async (file: File): Promise<void> => {
    try {
      if (file.size > LARGEST_FILE) throw new FileRefusedError("too-large", "8 MiB");
      // The reader may have dropped a folder, or the file may be gone.
      const text = await file.text().catch((error: unknown) => {
        throw new FileRefusedError("unreadable", String(error));
      });
      page.show(openFile(file.name, text));
      refused.value = undefined;
    } catch (error) {
      if (!(error instanceof FileRefusedError)) throw error;
      refused.value = { file: file.name, error };
      onRefusal();
    }
  };
  const take = async (input: HTMLInputElement): Promise<void> => {
    const [file] = input.files ?? [];
    if (file !== undefined) await read(file);
    // Reset the field, so that the same file can be chosen again after it was edited.
    input.value = "";
  };
  const dropped = page.dropped.value;
  useEffect(() => {
    if (dropped === undefined) return;
    page.dropped.value = undefined;
    void read(dropped);
  }, [dropped]);
  const error = refused.value?.error;
  return (
    <section>
      <h2>{page.say("playground-files")}</h2>
      <p class="hint">{page.say("playground-files-hint")}</p>
      <label class="button file-field">
        {page.say("playground-open")}
        <input
          class="hidden-text"
          type="file"
          accept=".json,application/json"
          onChange={({ currentTarget }) => void take(currentTarget)}
        />
      </label>
      {error !== undefined && (
        <p role="alert" class="refusal">
          <b>{page.say("refused-title", { file: refused.value?.file ?? "" })}</b>{" "}
          {page.say(`refused-${error.reason}`, { detail: error.detail })}
          {error.reason !== "too-large" && <span class="refusal-detail mono">{error.detail}</span>}
        </p>
      )}
      <h3>{page.say("playground-kept")}</h3>
      <ul class="kept-cases">
        {[...keptCases()].map(([path, kept]) => (
          <li key={path}>
            <button type="button" class="link" onClick={() => page.show(keptRun(path, kept, page.build))}>
              {path.slice(path.lastIndexOf("/") + 1)}
            </button>{" "}
            <span class="hint">
              {nameOf(kept.plan.topology, page)} ·{" "}
              {page.words(titleMessage({ ...kept.shows, kind: kept.shows.finding }))}
            </span>
          </li>
        ))}
      </ul>
    </section>
  );
}
