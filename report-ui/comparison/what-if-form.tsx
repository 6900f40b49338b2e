import { useEffect, useRef, useState } from "preact/hooks";
import { isOfLayout } from "../../evaluation/variants/deployed.ts";
import { describeAllowed, describeMeaning, describeVariantError } from "../../explain/describe-setting.ts";
import type { Message } from "../../host/text/message.ts";
import { fullName } from "../../messages/design-names.ts";
import { checkedMessage } from "../../messages/english.ts";
import type { HazardRow } from "../../report/hazard-table.ts";
import { topologies } from "../../topologies/families.ts";
import {
  offerParameters,
  readChanges,
  VariantError,
  writeChange,
  writeValue,
  type Parameter,
} from "../../scenarios/definition/parameters.ts";
import { variantOf } from "../../scenarios/definition/variants.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { usePage } from "../shell/page.ts";
import { CURVE_FIELDS, CurveFields } from "./curve-form.tsx";

interface ButtonProps {
  readonly row: HazardRow;
  /** The design whose form is open. */
  readonly opened: Topology | undefined;
  readonly setOpened: (design: Topology | undefined) => void;
}

/** Opens and closes the form of a row, if the page contains its design and that has something to change. */
export function WhatIfButton({ row, opened, setOpened }: ButtonProps) {
  const page = usePage();
  const design = topologies.get(row.topology);
  if (design === undefined || offerParameters(design).main.length === 0) return null;
  const isOpen = design === opened;
  return (
    <button
      type="button"
      class="what-if-open"
      aria-expanded={isOpen}
      onClick={() => setOpened(isOpen ? undefined : design)}
    >
      {page.say("what-if-open")}
    </button>
  );
}

interface Props {
  readonly design: Topology;
  readonly add: (variant: string) => void;
  /** Asks for the curve of a setting. Returns why there can be none. */
  readonly vary: (variant: string, name: string, range: string) => Message | undefined;
  readonly close: () => void;
}

/** Lets the reader change the switches and settings of a design, and asks for the row of that variant. */
export function WhatIfForm({ design, add, vary, close }: Props) {
  const page = usePage();
  const form = useRef<HTMLFormElement>(null);
  const [problem, setProblem] = useState<Message>();
  useEffect(() => {
    page.simulated.warmUp();
    form.current?.querySelector<HTMLElement>("input, select")?.focus();
  }, []);
  const { main, advanced } = offerParameters(design);
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    try {
      const fields = new FormData(event.target as HTMLFormElement, event.submitter);
      const changes = listChanges(design, [...main, ...advanced], fields);
      const variant = changes.length === 0 ? design.id : variantOf(design, changes).id;
      const [name = "", from, to] = (["name", "from", "to"] as const).map(
        (each) => fields.get(CURVE_FIELDS[each]) as string,
      );
      if (fields.has(CURVE_FIELDS.button)) setProblem(vary(variant, name, `${from}..${to}`));
      else {
        if (changes.length > 0) add(variant);
        setProblem(changes.length > 0 ? undefined : checkedMessage("what-if-unchanged"));
      }
    } catch (error) {
      if (!(error instanceof VariantError)) throw error;
      setProblem(describeVariantError(design.id, error));
    }
  };
  const isVariable = ({ name, usual }: Parameter): boolean => typeof usual === "number" && !isOfLayout(design, name);
  const title = page.say("what-if-title", { design: fullName(design.id, page.language.value) });
  return (
    <form
      class="what-if-form"
      ref={form}
      aria-label={title}
      onSubmit={submit}
      onKeyDown={({ key }) => key === "Escape" && close()}
    >
      <b>{title}</b>
      <Fields design={design.id} parameters={main} />
      {advanced.length > 0 && (
        <details>
          <summary>{page.say("what-if-advanced", { count: advanced.length })}</summary>
          <Fields design={design.id} parameters={advanced} />
        </details>
      )}
      <p class="what-if-actions">
        <button type="submit" class="primary">
          {page.say("what-if-simulate")}
        </button>
        <button type="reset" onClick={() => setProblem(undefined)}>
          {page.say("what-if-reset")}
        </button>
        <button type="button" onClick={close}>
          {page.say("what-if-close")}
        </button>
        <span role="alert" class="bad">
          {problem && page.words(problem)}
        </span>
      </p>
      <CurveFields parameters={[...main, ...advanced].filter(isVariable)} />
    </form>
  );
}

function Fields({ design, parameters }: { readonly design: string; readonly parameters: readonly Parameter[] }) {
  const language = usePage().language.value;
  return (
    <div class="what-if-fields">
      {parameters.map((each) => (
        <div key={each.name}>
          <label>
            {each.name} <Control parameter={each} />
          </label>
          <small id={`about-${each.name}`}>
            {describeMeaning(design, each, language)}
            {each.type !== "switch" && each.choices === undefined && <i>{describeAllowed(each, language)}</i>}
          </small>
        </div>
      ))}
    </div>
  );
}

function Control({ parameter }: { readonly parameter: Parameter }) {
  const { name, type, usual, choices } = parameter;
  const common = { name, "aria-describedby": `about-${name}` };
  if (type === "switch") return <input {...common} type="checkbox" defaultChecked={usual === true} />;
  if (choices === undefined)
    return <input {...common} defaultValue={writeValue(parameter, usual)} autoComplete="off" />;
  return (
    <select {...common}>
      {[...new Set([String(usual), ...choices])].map((choice) => (
        <option key={choice}>{choice}</option>
      ))}
    </select>
  );
}

/** Returns the changes for the fields that do not have their defaults. @throws VariantError */
function listChanges(design: Topology, parameters: readonly Parameter[], fields: FormData): string[] {
  return parameters.flatMap((parameter) => {
    const { name, type, usual } = parameter;
    const typed = type === "switch" ? fields.has(name) : (fields.get(name) as string).trim();
    const { [name]: value = usual } = readChanges(design, [`${name}=${typed}`]);
    return value === usual ? [] : writeChange(parameter, value);
  });
}
