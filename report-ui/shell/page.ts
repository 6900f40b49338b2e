import { effect, signal, untracked, type ReadonlySignal, type Signal } from "@preact/signals";
import { createContext } from "preact";
import { useContext } from "preact/hooks";
import type { Message } from "../../host/text/message.ts";
import type { MessageId } from "../../messages/english.ts";
import { render, type Language } from "../../messages/render.ts";
import { momentAtTime, timeOf } from "../../explain/facts/history.ts";
import type { PackedRun } from "../../explain/recording/saved-run.ts";
import type { ShownRun } from "../../report/hunt/shown-run.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { SimulatedRows } from "../comparison/simulated-rows.ts";
import { Measurer } from "../engine-room/measurer.ts";
import type { RunSubject } from "../engine-room/messages.ts";
import type { CellEngine, Engine, LiveEngine, MeasuringEngine, Referee } from "../engine-room/engine.ts";
import { withSavedRuns } from "../engine-room/saved-runs.ts";
import { nameOf, RunSession, topicOf, type OpenedRun } from "../run/run-session.ts";
import { KeptSettings } from "./kept-settings.ts";
import { knownRunOf } from "./known-runs.ts";
import type { MomentCode, RunScreen } from "../../explain/timeline/moment-code.ts";
import type { Preferences, Theme } from "./preferences.ts";
import { codeOf, type PlanAddress } from "./plan-address.ts";
import { formatRoute, parseRoute, type Route, type ScreenName, type ScreenSettings } from "./route.ts";

export interface PageParts {
  readonly preferences: Preferences;
  /** Returns an engine with a worker of its own, which starts with its first request. */
  readonly makeEngine: () => Engine & LiveEngine & Referee & CellEngine & MeasuringEngine;
  /** undefined for a page without a report, which can still run seeds. */
  readonly report: SuiteReport | undefined;
  /** The plans of a scenario that is not part of this build, one for each seed. */
  readonly plans: readonly Plan[];
  /** The recorded runs of the user's designs. Default: none. */
  readonly savedRuns?: readonly PackedRun[];
  /** The runs that the screen of a hunt shows. Default: none. */
  readonly shownRuns?: readonly ShownRun[];
  readonly build: string;
}

/** The state that all screens of the page share. */
export class Page {
  readonly language: Signal<Language>;
  readonly theme: Signal<Theme>;
  readonly projector: Signal<boolean>;
  readonly report: SuiteReport | undefined;
  /** The short hash of the build that the page contains. */
  readonly build: string;
  readonly engine: Engine;
  /** Judges the run of the playground, without cancelling the open run. */
  readonly helper: Referee & Pick<Engine, "cancel">;
  /** Keeps the run of the playground alive. */
  readonly live: LiveEngine;
  /** Judges the attempts at challenges. */
  readonly referee: Referee;
  /** The rows that the reader has added to the table of hazards. They outlast the screen of the table. */
  readonly simulated: SimulatedRows;
  /** The runs that confirm the answer for the reader's sites. */
  readonly confirmation: Measurer;
  /** The runs behind the curve of a setting. */
  readonly curve: Measurer;
  readonly run: RunSession;
  readonly savedRuns: readonly PackedRun[];
  readonly shownRuns: readonly ShownRun[];
  /** A file that the reader has dropped on the page; the playground opens it. */
  readonly dropped = signal<File | undefined>(undefined);
  private readonly plans: readonly Plan[];
  private readonly current: Signal<Route>;
  /** The settings of each screen, for when the reader comes back to it. */
  private readonly kept = new KeptSettings(location.pathname);
  /**
   * The runs with custom plans that have been shown, by encoded plan. They are kept because a URL has the plan but not
   * its known result.
   */
  private readonly shown = new Map<string, OpenedRun>();

  constructor({ preferences, makeEngine, report, plans, savedRuns = [], shownRuns = [], build }: PageParts) {
    this.language = preferences.language;
    this.theme = preferences.theme;
    this.projector = preferences.projector;
    addEventListener("keydown", ({ key, defaultPrevented }) => {
      if (key === "Escape" && !defaultPrevented) this.projector.value = false;
    });
    this.report = report;
    this.plans = plans;
    this.build = build;
    this.savedRuns = savedRuns;
    this.shownRuns = shownRuns;
    this.engine = withSavedRuns(makeEngine(), savedRuns);
    this.helper = makeEngine();
    this.live = makeEngine();
    this.referee = makeEngine();
    this.simulated = new SimulatedRows(makeEngine());
    this.confirmation = new Measurer(makeEngine(), build);
    this.curve = new Measurer(makeEngine(), build);
    this.run = new RunSession(this.engine, this.language);
    this.current = signal(this.enter());
    addEventListener("hashchange", () => (this.current.value = this.enter()));
    effect(() => {
      const route = this.current.value;
      if (route.at === "moment-code") untracked(() => this.follow(route.code));
      if (route.at === "open-run" && route.run !== undefined) this.followPlan(route.run);
      if ("settings" in route) this.kept.keep(route.at, route.settings ?? {});
    });
    effect(() => this.goToMoment());
    // Without these, the browser would leave the page and show the file instead.
    addEventListener("dragover", (event) => event.preventDefault());
    addEventListener("drop", (event) => this.drop(event));
  }

  get route(): ReadonlySignal<Route> {
    return this.current;
  }

  say(id: MessageId, params: Message["params"] = {}): string {
    return render({ id, params }, this.language.value);
  }

  words(message: Message): string {
    return render(message, this.language.value);
  }

  /** Returns the address of a screen, with the reader's settings. */
  linkTo(screen: ScreenName): string {
    return formatRoute({ at: screen, settings: this.kept.recall(screen) });
  }

  /**
   * What the reader has chosen on the current screen. The address contains it, so it survives a reload and can be
   * shared.
   */
  get settings(): ScreenSettings {
    const route = this.current.value;
    return ("settings" in route ? route.settings : undefined) ?? {};
  }

  /** Changes settings of the current screen. undefined removes one. */
  set(changes: Readonly<Record<string, string | undefined>>): void {
    const route = this.current.peek();
    if (!("settings" in route)) return;
    const changed = Object.entries({ ...route.settings, ...changes }).filter(
      (setting): setting is [string, string] => setting[1] !== undefined,
    );
    const next = { at: route.at, settings: Object.fromEntries(changed) };
    this.kept.keepEntered(next.at, next.settings);
    // The browser reports the new URL asynchronously. Update the route now, so that another call before then includes
    // this change.
    this.current.value = next;
    // Replace the entry in the history: going back should leave the screen.
    location.replace(formatRoute(next));
  }

  /** Opens a run and shows its story. */
  show(opened: OpenedRun): void {
    const { subject } = opened;
    if ("plan" in subject) this.shown.set(codeOf(subject.plan), opened);
    void this.run.open({ ...opened, subject: this.runOf(subject).subject });
    location.hash = this.addressOf("story");
  }

  /** Returns the address of a screen of the open run, at its finding or at a moment. */
  addressOf(screen: RunScreen, moment: Pick<MomentCode, "time" | "selected" | "finding"> = {}): string {
    const opened = this.run.opened.value;
    if (opened === undefined) return formatRoute({ at: "open-run", screen });
    const { subject, file, finding } = opened;
    // A link to another finding opens another story, which has its own subject to follow.
    const choice = this.run.tells(moment.finding ?? finding) ? this.run.view?.choice.value : undefined;
    const shown = { finding, ...choice, ...moment };
    return "plan" in subject
      ? formatRoute({ at: "open-run", screen, run: { plan: subject.plan, file, ...shown } })
      : formatRoute({ at: "moment-code", code: { build: this.build, screen, ...nameOf(subject), ...shown } });
  }

  /**
   * Returns the address of the current moment. It names the finding, since another build may think another one more
   * important.
   */
  momentAddress(screen: RunScreen): string {
    const { view } = this.run;
    if (view === undefined) return this.addressOf(screen);
    const state = this.run.state.value;
    const finding = state.is === "done" ? topicOf(state.outcome) : undefined;
    // Several records can have the same time, so the time alone does not name the moment.
    const selected = view.cursor.value;
    return this.addressOf(screen, { time: timeOf(view.moment, view.records), selected, finding });
  }

  /** Returns an absolute link to the current moment. It works for anyone who can open the page at the same URL. */
  momentLink(screen: RunScreen): string {
    return location.href.replace(/#.*$/, "") + this.momentAddress(screen);
  }

  /** Returns a code for the current moment, or a link to it if others can open this page. */
  momentCode(screen: RunScreen): string {
    const fragment = this.momentAddress(screen);
    const { protocol, hostname } = location;
    const isPublic = protocol.startsWith("http") && !["127.0.0.1", "localhost"].includes(hostname);
    // A code is pasted into a shell, which would interpret the "?" and "&" of the timeline's settings.
    return isPublic ? this.momentLink(screen) : fragment.slice(1).replace(/^(m\d+\/.*)\?.*/, "$1");
  }

  /** Reads the address, and completes it with what the reader has entered on its screen. */
  private enter(): Route {
    const route = parseRoute(location.hash);
    if (!("settings" in route)) return route;
    const completed = { at: route.at, settings: this.kept.complete(route.at, route.settings ?? {}) };
    if (formatRoute(completed) !== formatRoute(route)) history.replaceState(history.state, "", formatRoute(completed));
    return completed;
  }

  private drop(event: DragEvent): void {
    event.preventDefault();
    const file = event.dataTransfer?.files[0];
    if (file === undefined) return;
    this.dropped.value = file;
    location.hash = this.linkTo("playground");
  }

  /** Returns a run with what the report knows of it. */
  runOf(subject: RunSubject): OpenedRun {
    if ("plan" in subject) return { subject };
    const plans = this.plans.filter(({ scenario, seed }) => scenario === subject.scenario && seed === subject.seed);
    const drawn = plans.find(({ topology }) => topology === subject.topology) ?? plans[0];
    return { subject: { ...subject, drawn }, known: knownRunOf(this.report, subject) };
  }

  private follow({ scenario, topology, seed, finding }: MomentCode): void {
    const opened = { ...this.runOf({ scenario, topology, seed }), finding };
    if (!this.run.isOpen(opened)) void this.run.open(opened);
  }

  private followPlan({ plan, file, finding }: PlanAddress): void {
    const now = this.run.opened.peek()?.subject;
    const code = codeOf(plan);
    if (now !== undefined && "plan" in now && codeOf(now.plan) === code && this.run.tells(finding)) return;
    const saved = this.savedRuns.find((run) => run.case && run.case.file === file && codeOf(run.case.plan) === code);
    void this.run.open({
      ...(this.shown.get(code) ?? { subject: { plan: saved?.case?.plan ?? plan }, file }),
      finding,
    });
  }

  /** Goes to the moment of the code in the address once its run has finished. */
  private goToMoment(): void {
    const route = this.current.value;
    const { view } = this.run;
    const moment = route.at === "moment-code" ? route.code : route.at === "open-run" ? route.run : undefined;
    if (moment === undefined || view === undefined) return;
    const { time, selected, follow, level, origin, period } = moment;
    untracked(() => {
      view.choice.value = { follow, level, origin, period };
      // Without a moment, the run opens at its finding.
      if (time === undefined && selected === undefined) return;
      if (selected !== undefined) view.moveTo(selected);
      // Several records can have the same time: the selected one is then the exact moment.
      if (time === undefined || view.records[view.cursor.peek()]?.time === time) return;
      view.moveTo(momentAtTime(time, view.records));
    });
  }
}

export const PageContext = createContext<Page | undefined>(undefined);

export function usePage(): Page {
  const page = useContext(PageContext);
  if (page === undefined) throw new Error("a screen is drawn outside of its page");
  return page;
}
