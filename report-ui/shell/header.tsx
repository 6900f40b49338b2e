import { languages, type Language } from "../../messages/render.ts";
import { isHunt } from "../../report/hunt/hunt-summary.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { comparison } from "../../scenarios/suites/comparison-suite.ts";
import { isOwnDesign } from "../../topologies/definition/family.ts";
import { usePage } from "./page.ts";
import { THEMES, type Theme } from "./preferences.ts";

const TABS = ["verdicts", "comparison", "figures", "needs", "document", "lesson", "playground"] as const;

type Tab = (typeof TABS)[number];

/** The name of each language in that language. */
const LANGUAGE_NAMES: Readonly<Record<Language, string>> = { en: "EN", "zh-CN": "中文" };

/** A half-shaded disk, a sun, a moon. */
const THEME_ICONS: Readonly<Record<Theme, string>> = {
  system: "M8 2a6 6 0 0 0 0 12A6 6 0 0 0 8 2v12M8 5h5M8 8h6M8 11h5",
  light: "M8 5a3 3 0 0 0 0 6a3 3 0 0 0 0-6M8 1v2M8 13v2M1 8h2M13 8h2M3 3l1 1M12 12l1 1M3 13l1-1M12 4l1-1",
  dark: "M13.6 9.8A6 6 0 0 1 6.2 2.4a6 6 0 1 0 7.4 7.4z",
};

/**
 * Returns whether the report is from a scenario or a suite other than the comparison. Its user then wants to see the
 * runs first.
 */
export function isAboutRuns(report: SuiteReport | undefined): boolean {
  if (report === undefined || report.suite === comparison.name) return false;
  // A command whose cases were all skipped has no entry, and only its ledger says why.
  return report.entries.length > 0 || isHunt(report) || report.ledger !== undefined;
}

/**
 * Someone who reads their own runs gets a tab that compares the built-in designs only if the report has results for it.
 * The other tabs are about those designs too, which do not concern someone who has hunted their own.
 */
function listTabs(report: SuiteReport | undefined): Tab[] {
  if (report === undefined || !isAboutRuns(report)) return TABS.filter((tab) => tab !== "verdicts");
  if (isHunt(report) && isOwnDesign(report.options.topology ?? "")) return ["verdicts"];
  const measured: Tab[] = report.measurements === undefined ? [] : ["figures", "needs"];
  const judged: Tab[] = report.claims.length === 0 ? [] : ["document"];
  return ["verdicts", ...measured, ...judged, "lesson", "playground"];
}

/** The page's title, its tabs, and the reader's preferences. */
export function Header() {
  const page = usePage();
  const { language, theme, projector } = page;
  const { at } = page.route.value;
  return (
    <header class="page-head">
      <a class="page-name" href={isAboutRuns(page.report) ? "#verdicts" : "#comparison"}>
        <Icon path="M1 5h6l-2 6h10" />
        Faultline
      </a>
      <nav class="page-nav" aria-label={page.say("page-screens")}>
        {listTabs(page.report).map((tab) => (
          <a key={tab} href={page.linkTo(tab)} aria-current={at === tab ? "page" : undefined}>
            {page.say(tab === "verdicts" && isHunt(page.report) ? "screen-hunt" : `screen-${tab}`)}
          </a>
        ))}
      </nav>
      <div class="page-choices">
        <fieldset class="choice" aria-label={page.say("page-language")}>
          {languages.map((each) => (
            <label key={each} class={each === language.value ? "chosen" : ""} lang={each}>
              <input
                type="radio"
                name="language"
                value={each}
                checked={each === language.value}
                onChange={() => (language.value = each)}
              />
              {LANGUAGE_NAMES[each]}
            </label>
          ))}
        </fieldset>
        <button
          type="button"
          title={`${page.say("page-theme")}: ${page.say(`theme-${theme.value}`)}`}
          onClick={() => (theme.value = THEMES[THEMES.indexOf(theme.value) + 1] ?? THEMES[0])}
        >
          <Icon path={THEME_ICONS[theme.value]} />
        </button>
        <button
          type="button"
          class="projector"
          title={page.say(projector.value ? "projector-leave" : "projector")}
          aria-pressed={projector.value}
          onClick={() => (projector.value = !projector.value)}
        >
          <Icon path={projector.value ? "M4 4l8 8M12 4l-8 8" : "M1.5 2.5h13v8h-13zM8 10.5v3M5 14h6"} />
        </button>
      </div>
    </header>
  );
}

function Icon({ path }: { readonly path: string }) {
  return (
    <svg viewBox="0 0 16 16" width="16" fill="none" stroke="currentColor" stroke-width="1.4" aria-hidden="true">
      <path d={path} />
    </svg>
  );
}
