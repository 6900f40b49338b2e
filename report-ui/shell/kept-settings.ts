/** The one place for what the reader has chosen on screens other than the current one, whose settings are in the address. */
import { isAboutSites, SET_ASIDE } from "../decision/sites/draft.ts";
import type { ScreenName, ScreenSettings } from "./route.ts";
import { keep, recall } from "./storage.ts";

/** "entered-needs" is the question as the reader has last edited it. A link to another question does not replace it. */
type SettingsByScreen = Readonly<Partial<Record<ScreenName | "entered-needs", ScreenSettings>>>;

/** Keeps the settings of each screen for as long as the browser's tab is open, so that they also survive a reload. */
export class KeptSettings {
  private readonly name: string;
  private screens: SettingsByScreen;

  /** @param page the path of the page. Another report in the same tab has its own settings */
  constructor(page: string) {
    this.name = `settings-${page}`;
    this.screens = JSON.parse(recall(this.name, "sessionStorage") ?? "{}") as SettingsByScreen;
  }

  recall(screen: ScreenName): ScreenSettings {
    return (screen === "needs" ? this.screens["entered-needs"] : undefined) ?? this.screens[screen] ?? {};
  }

  /** Notes what a screen shows. The charts follow the system of the needs, but never change it. */
  keep(screen: ScreenName, settings: ScreenSettings): void {
    const { system: _, ...ofCharts } = this.recall("figures");
    const { system } = settings;
    const follows = screen === "needs" && system !== this.screens.needs?.["system"];
    const figures = system === undefined ? ofCharts : { ...ofCharts, system };
    this.store({ ...(follows && { figures }), [screen]: settings });
  }

  /** Notes what the reader has changed with a control. */
  keepEntered(screen: ScreenName, settings: ScreenSettings): void {
    if (screen === "needs") this.store({ "entered-needs": settings });
    this.keep(screen, settings);
  }

  /** Adds what the reader has entered to an address that lacks it, as a link or an older entry of the history does. */
  complete(screen: ScreenName, settings: ScreenSettings): ScreenSettings {
    const kept = this.recall(screen);
    if (screen === "needs") return withSites(settings, kept);
    return screen === "comparison" ? withVariants(settings, kept) : settings;
  }

  private store(changes: SettingsByScreen): void {
    this.screens = { ...this.screens, ...changes };
    keep(this.name, JSON.stringify(this.screens), "sessionStorage");
  }
}

/** The address asks about another system, so the reader's sites are set aside until the form chooses them again. */
function withSites(settings: ScreenSettings, kept: ScreenSettings): ScreenSettings {
  if ("site1" in settings || !("site1" in kept)) return settings;
  const sites = Object.entries(kept).filter(([name]) => isAboutSites(name));
  return { ...settings, [SET_ASIDE]: kept["system"] ?? "", ...Object.fromEntries(sites) };
}

function withVariants(settings: ScreenSettings, { "what-if": variants, curve }: ScreenSettings): ScreenSettings {
  if (variants === undefined && curve === undefined) return settings;
  const all = [...new Set([variants, settings["what-if"]].flatMap((list) => list?.split(";") ?? []))];
  return {
    // Without a choice of modes, variants open the full table, which this address may not have asked for.
    ...(!("what-if" in settings || "curve" in settings) && { modes: "main" }),
    ...(curve !== undefined && { curve }),
    ...settings,
    ...(all.length > 0 && { "what-if": all.join(";") }),
  };
}
