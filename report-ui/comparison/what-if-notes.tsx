import { useEffect, useRef } from "preact/hooks";
import { formatCommand } from "../../explain/replay-command.ts";
import type { HazardRow } from "../../report/hazard-table.ts";
import { CopyButton } from "../shell/copy-button.tsx";
import { usePage } from "../shell/page.ts";
import type { WhatIf } from "./use-what-if.ts";

/** Says how far the simulation of a row has come, and how to repeat or share it. */
export function SimulationNote({ row, remove }: { readonly row: HazardRow; readonly remove: () => void }) {
  const page = usePage();
  const note = useRef<HTMLParagraphElement>(null);
  // A reader who follows a link, or returns from a run, has come for this row.
  useEffect(() => void note.current?.scrollIntoView({ block: "nearest" }), []);
  const { topology, cells } = row;
  const done = cells.filter(({ runs }) => runs > 0).length;
  const reason = page.simulated.refusals.value.get(topology);
  const command = formatCommand("start", topology);
  const status = page.say(done < cells.length ? "what-if-running" : "what-if-done", { done, all: cells.length });
  return (
    <p class="what-if-actions" ref={note}>
      <span role="status" class={reason === undefined ? "hint" : "bad"}>
        {reason === undefined ? status : page.say("what-if-refused", { reason })}
      </span>
      <code>{command}</code>
      <CopyButton label={page.say("what-if-copy-command")} text={() => command} />
      <CopyButton label={page.say("what-if-copy-link")} text={() => location.href} />
      <button type="button" class="what-if-remove" onClick={remove}>
        {page.say(done < cells.length && reason === undefined ? "run-cancel" : "what-if-remove")}
      </button>
    </p>
  );
}

/** Says why variants in the address have no row. */
export function AddressMistakes({ whatIf: { mistakes, remove, curve } }: { readonly whatIf: WhatIf }) {
  const page = usePage();
  const all = [
    ...mistakes.map((each) => ({ ...each, drop: () => remove(each.name) })),
    ...(curve === undefined || "points" in curve
      ? []
      : [{ name: "", problem: curve, drop: () => page.set({ curve: undefined }) }]),
  ];
  return all.map(({ name, problem, drop }) => (
    <p key={name} role="alert" class="what-if-actions what-if-mistake">
      <span class="bad">{page.say("what-if-mistake", { problem: page.words(problem) })}</span>
      <button type="button" onClick={drop}>
        {page.say("what-if-remove")}
      </button>
    </p>
  ));
}
