import { useSignal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";
import { formatMoment } from "../../report/format.ts";
import type { Machines } from "../../report/timeline/lanes.ts";
import { faultName, wordFor } from "../../report/messages/render.ts";
import type { FaultSubject, PlannedFault } from "../../runs/faults/fault.ts";
import type { FaultReport } from "../../runs/faults/fault-report.ts";
import { topologyOf } from "../../scenarios/run-plan.ts";
import { FAULT_KINDS, type FaultKind } from "../../topologies/fault-model.ts";
import type { RunOutcome } from "../../report/recording/run-outcome.ts";
import { usePage, type Page } from "../shell/page.ts";
import { useSize } from "../shell/use-size.ts";
import { boxAt, type Layout } from "../timeline/layout.ts";
import type { RunView } from "../timeline/run-view.ts";
import { fromPixel, toPixel, type View } from "../timeline/view.ts";
import { FaultForm } from "./fault-form.tsx";
import { followDrag } from "./follow-drag.ts";
import {
  ADDABLE_KINDS,
  changedPlan,
  editOf,
  isChanged,
  machineOf,
  newFault,
  strikeable,
  subjectFor,
  withTimes,
  type PlanEdit,
} from "./plan-edit.ts";
import { placeBars, type Bar } from "./place-bars.ts";
import { Spared } from "./spared.tsx";
import "./plan.css";

/** The faults that readers ask for most. */
const OFFERED = ["partition", "power-loss", "pause"] as const satisfies readonly FaultKind[];

/** The height of a fault in the plan's lane, in CSS pixels. */
const ROW = 22;

/** With more rows, faults are thin bars without names until the reader unfolds them, so that the lanes stay in view. */
const MAX_ROWS = 2;
const THIN_ROW = 7;

/** The width that the label of the time after the faults needs. */
const HEALED_LABEL = 150;

/** The share of the window that a new fault lasts, and by which a key moves one. */
const NEW_LENGTH = 0.2;
const KEY_STEP = 0.02;

/** Where the pointer is while a fault is dragged: a time, and a machine if it is over a lane. */
interface Aim {
  readonly time: number;
  readonly host: string | undefined;
  /** The area to highlight, in the window. */
  readonly area: { readonly left: number; readonly top: number; readonly width: number; readonly height: number };
}

/**
 * Shows the planned faults above the lanes. The reader can add, move and remove them with the pointer or the keyboard, and run
 * the changed plan.
 */
export function PlanEditor({
  view,
  layout,
  outcome,
}: {
  readonly view: RunView;
  readonly layout: Layout;
  readonly outcome: RunOutcome;
}) {
  const page = usePage();
  const { run } = page;
  const { plan, faultsFrom, healedAt, faults: reports, time: end } = outcome;
  const track = useRef<HTMLDivElement>(null);
  const width = useSize(track, "clientWidth");
  const chosen = useSignal<number | undefined>(undefined);
  const aim = useSignal<Aim | undefined>(undefined);
  const sentence = useSignal("");
  const unfolded = useSignal(false);

  const edit = run.edit.value ?? editOf(plan);
  const changed = isChanged(plan, edit);
  const topology = topologyOf(plan);
  const { machines } = view.source;
  const seen: View = { scale: view.scale.value, range: view.range.value, width };
  const { scales } = view.model;
  const placeOf = (moment: number): number => scales.convert({ from: moment, to: moment }, "time", seen.scale).from;
  const timeAt = (x: number): number => {
    const place = fromPixel(seen, x);
    return scales.convert({ from: place, to: place }, seen.scale, "time").from;
  };
  const [from, to] = strikeable([timeAt(0), timeAt(width)], [faultsFrom, healedAt ?? end]);
  const length = to - from;

  useEffect(() => {
    // The plan's lane shows the same faults.
    if (!view.hidden.peek().has("faults")) view.toggle("faults");
  }, [view]);

  const change = (next: Partial<PlanEdit>): void => void (run.edit.value = { ...edit, ...next });
  const put = (place: number, fault: PlannedFault): void => {
    const faults = [...edit.faults];
    faults[place] = fault;
    change({ faults });
    sentence.value = describe(page, fault, machines, faultsFrom);
  };
  const add = (kind: FaultKind, at: number, on: FaultSubject): void => {
    chosen.value = edit.faults.length;
    put(edit.faults.length, newFault(kind, on, at - faultsFrom, length * NEW_LENGTH));
  };
  const remove = (place: number): void => {
    const fault = edit.faults[place];
    if (fault === undefined) return;
    chosen.value = undefined;
    change({ faults: edit.faults.filter((_fault, other) => other !== place) });
    sentence.value = page.say("plan-fault-removed", namesIn(page, fault, machines));
    track.current?.focus();
  };
  const ownSubject: FaultSubject = { role: topology.roles[0]?.role ?? "node", choice: 0 };
  const addHere = (kind: FaultKind): void => {
    const cursor = view.records[view.cursor.peek()]?.time ?? 0;
    const selected = view.records[view.selected.peek() ?? -1]?.host;
    // At its end, a run has no time left for a fault.
    const at = cursor > from && cursor < from + length * 0.9 ? cursor : from + length * NEW_LENGTH;
    add(kind, at, subjectFor(selected, machines) ?? ownSubject);
  };

  const aimAt = (x: number, y: number): Aim | undefined => {
    const own = track.current?.getBoundingClientRect();
    const surface = track.current?.closest(".timeline-main")?.querySelector(".plot-surface")?.getBoundingClientRect();
    if (own === undefined || surface === undefined || x < own.left || x > own.right) return undefined;
    const time = timeAt(x - own.left);
    if (y >= own.top - ROW && y < surface.top) {
      return { time, host: undefined, area: { left: own.left, top: own.top, width: own.width, height: own.height } };
    }
    const box = boxAt(layout, y - surface.top);
    if (box === undefined) return undefined;
    const host = box.lane.host === "" ? undefined : box.lane.host;
    const area = { left: own.left, top: surface.top + box.y, width: own.width, height: box.height };
    return { time, host, area };
  };
  const dragNew = (kind: FaultKind) => (press: PointerEvent) => {
    followDrag(press, press.currentTarget as HTMLElement, {
      move: (x, y) => (aim.value = aimAt(x, y)),
      drop: (x, y) => {
        const to = aimAt(x, y);
        aim.value = undefined;
        if (to !== undefined) {
          add(kind, to.time, subjectFor(to.host, machines) ?? ownSubject);
        }
      },
      cancel: () => (aim.value = undefined),
    });
  };
  const dragBar = (bar: Bar, place: number) => (press: PointerEvent) => {
    const before = edit.faults[place];
    if (before === undefined) return;
    const longer = press.target instanceof Element && press.target.classList.contains("plan-end");
    const [start, stop] = [bar.from - faultsFrom, bar.to - faultsFrom];
    const shift = (x: number): number => timeAt(x - press.clientX + bar.start) - timeAt(bar.start);
    // Outside of the window, its bar would vanish from under the pointer.
    const [min, max] = [Math.min(bar.from, timeAt(0)) - faultsFrom, timeAt(width - 1) - faultsFrom];
    const moved = (x: number, y: number): PlannedFault => {
      if (longer) return withTimes(before, before.at, stop - before.at + shift(x));
      const on = subjectFor(aimAt(x, y)?.host, machines) ?? before.on;
      return { ...withTimes(before, Math.min(Math.max(start + shift(x), min), max), before.lasts), on };
    };
    followDrag(press, press.currentTarget as HTMLElement, {
      move: (x, y) => {
        aim.value = longer ? undefined : aimAt(x, y);
        put(place, moved(x, y));
      },
      drop: () => (aim.value = undefined),
      cancel: () => {
        aim.value = undefined;
        put(place, before);
      },
    });
  };
  const onKey = (place: number) => (event: KeyboardEvent) => {
    const fault = edit.faults[place];
    if (fault === undefined || event.ctrlKey || event.metaKey || event.altKey) return;
    const { key, shiftKey } = event;
    const across = { ArrowLeft: -1, ArrowRight: 1 }[key];
    const along = { ArrowUp: -1, ArrowDown: 1 }[key];
    const step = (across ?? 0) * length * KEY_STEP;
    if (across !== undefined) {
      put(
        place,
        shiftKey ? withTimes(fault, fault.at, fault.lasts + step) : withTimes(fault, fault.at + step, fault.lasts),
      );
    } else if (along !== undefined) {
      const hosts = [...machines.nodes, ...machines.disks, ...machines.clients];
      const at = hosts.indexOf(machineOf(fault.on, machines) ?? "");
      const next = hosts[(at + along + hosts.length) % hosts.length];
      put(place, { ...fault, on: subjectFor(next, machines) ?? fault.on });
    } else if (key === "Delete" || key === "Backspace") remove(place);
    else return;
    event.preventDefault();
    event.stopPropagation();
  };

  /** Returns what became of a fault in the run; undefined if it has been added or changed since. */
  const reportOf = (fault: PlannedFault): FaultReport | undefined => reports[plan.faults.indexOf(fault)];
  const { bars, rows, outside, idle } = placeBars(edit.faults, {
    view: seen,
    placeOf,
    name: (fault) => {
      const { fault: name, host } = namesIn(page, fault, machines);
      // Say which machines it has struck rather than which role.
      const struck = reportOf(fault)?.strike?.hosts.join(", ");
      return page.say("plan-fault", { fault: name, host: struck ?? host });
    },
    span: (fault) => {
      // A fault that has not been changed has struck when its run says so.
      const strike = reportOf(fault)?.strike;
      if (strike !== undefined) return [strike.from, Math.min(strike.to, end)];
      return [faultsFrom + fault.at, faultsFrom + fault.at + fault.lasts];
    },
    isIdle: (fault) => ["not-due", "inapplicable"].includes(reportOf(fault)?.fate ?? "new"),
  });
  const healed = healedAt === undefined ? Infinity : Math.max(0, toPixel(seen, placeOf(healedAt)));
  const selected = chosen.value === undefined ? undefined : edit.faults[chosen.value];
  const isOpen = changed || unfolded.value;
  const isThin = rows > MAX_ROWS && !isOpen;
  const row = isThin ? Math.max(THIN_ROW, (MAX_ROWS * ROW) / rows) : ROW;
  return (
    <section class="plan" aria-label={page.say("plan-title")}>
      <div class="plan-tools">
        <span class="plan-add">{page.say("plan-add")}</span>
        {OFFERED.map((kind) => (
          <button
            key={kind}
            type="button"
            class="plan-chip"
            onPointerDown={dragNew(kind)}
            onClick={() => addHere(kind)}
          >
            <span aria-hidden="true">⚡</span> {faultName(kind, page.language.value)}
          </button>
        ))}
        <select
          aria-label={page.say("plan-other")}
          value=""
          onChange={({ currentTarget }) => {
            const kind = FAULT_KINDS.find((each) => each === currentTarget.value);
            currentTarget.value = "";
            if (kind !== undefined) addHere(kind);
          }}
        >
          <option value="">{page.say("plan-other")} …</option>
          {ADDABLE_KINDS.filter((kind) => !(OFFERED as readonly FaultKind[]).includes(kind)).map((kind) => (
            <option key={kind} value={kind}>
              {faultName(kind, page.language.value)}
            </option>
          ))}
        </select>
        {changed && (
          <span class="plan-changed">
            <button
              type="button"
              class="primary"
              onClick={() =>
                page.show({ subject: { plan: changedPlan(plan, edit) }, before: run.opened.peek()?.subject })
              }
            >
              {page.say("plan-run")}
            </button>
            <button type="button" class="quiet" onClick={() => void (run.edit.value = undefined)}>
              {page.say("plan-undo")}
            </button>
          </span>
        )}
      </div>
      {isOpen && (
        <Spared
          topology={topology}
          kinds={[...new Set(edit.faults.map(({ fault }) => fault.kind))]}
          unbounded={edit.unbounded}
          onUnbounded={(unbounded) => change({ unbounded })}
        />
      )}
      <div class="plan-row">
        <div class="plan-name">
          <button type="button" aria-expanded={isOpen} disabled={changed} onClick={() => (unfolded.value = !isOpen)}>
            <span aria-hidden="true">{isOpen ? "▾" : "▸"}</span> {page.say("plan-lane")}
          </button>
        </div>
        <div
          ref={track}
          class="plan-track"
          tabIndex={-1}
          role="group"
          aria-label={page.say("plan-title")}
          style={{ height: `${Math.max(1, rows) * row + 4}px`, "--bar": `${row - 3}px` }}
        >
          {healed < width && (
            <div class="plan-healed" style={{ left: `${healed}px` }} title={page.say("plan-healed")}>
              {width - healed > HEALED_LABEL && page.say("plan-healed")}
            </div>
          )}
          {edit.faults.length === 0 && <p class="plan-empty">{page.say("plan-empty")}</p>}
          {bars.map((bar) => {
            const { place, fault } = bar;
            const fate = reportOf(fault)?.fate ?? "new";
            const about = describe(page, fault, machines, faultsFrom);
            return (
              <button
                key={place}
                type="button"
                class={`plan-fault plan-${fate}`}
                aria-pressed={chosen.value === place}
                aria-label={fate === "new" ? about : `${about}: ${page.say(`fate-${fate}`)}`}
                title={`${bar.name}: ${fate === "new" ? page.say("plan-keys") : page.say(`fate-${fate}`)}`}
                style={{
                  left: `${bar.start}px`,
                  top: `${bar.row * row + 2}px`,
                  width: bar.isNamed && !isThin ? "" : `${bar.length}px`,
                }}
                onPointerDown={dragBar(bar, place)}
                onKeyDown={onKey(place)}
                onClick={() => (chosen.value = chosen.value === place ? undefined : place)}
              >
                <span class="plan-span" style={{ width: `${bar.length}px` }} />
                <span class="plan-end" style={{ left: `${bar.length - 4}px` }} />
                {bar.isNamed && !isThin && (
                  <span class="plan-label" style={{ marginLeft: bar.isWide ? "0" : `${bar.length}px` }}>
                    {bar.name}
                  </span>
                )}
              </button>
            );
          })}
        </div>
      </div>
      {outside + idle > 0 && isOpen && (
        <p class="plan-outside">
          {[
            outside > 0 && page.say("plan-outside", { count: outside }),
            idle > 0 && page.say("plan-idle", { count: idle }),
          ]
            .filter(Boolean)
            .join(" · ")}
        </p>
      )}
      {selected !== undefined && (
        <FaultForm
          key={chosen.value}
          fault={selected}
          plan={plan}
          topology={topology}
          machines={machines}
          unbounded={edit.unbounded}
          faultsFrom={faultsFrom}
          isLate={healedAt !== undefined && faultsFrom + selected.at >= healedAt}
          onChange={(fault) => put(chosen.peek() ?? 0, fault)}
          onRemove={() => remove(chosen.peek() ?? -1)}
        />
      )}
      <p class="hidden-text" aria-live="polite">
        {sentence.value}
      </p>
      {aim.value !== undefined && <AimMark aim={aim.value} />}
    </section>
  );
}

/** Highlights the lane under the pointer. */
function AimMark({ aim: { host, time, area } }: { readonly aim: Aim }) {
  const [left, top, width, height] = [area.left, area.top, area.width, area.height].map((size) => `${size}px`);
  return (
    <div class="plan-aim" style={{ left, top, width, height }} aria-hidden="true">
      <span>
        {host} {formatMoment(time)}
      </span>
    </div>
  );
}

function namesIn(
  page: Page,
  { fault, on }: PlannedFault,
  machines: Machines,
): { readonly fault: string; readonly host: string } {
  const language = page.language.value;
  const role = on.role === "node" ? page.say("plan-any-node") : wordFor("word", on.role, language);
  return { fault: faultName(fault.kind, language), host: machineOf(on, machines) ?? role };
}

function describe(page: Page, fault: PlannedFault, machines: Machines, faultsFrom: number): string {
  const from = formatMoment(faultsFrom + fault.at);
  const to = formatMoment(faultsFrom + fault.at + fault.lasts);
  return page.say("plan-fault-at", { ...namesIn(page, fault, machines), from, to });
}
