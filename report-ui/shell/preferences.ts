import { effect, signal, type Signal } from "@preact/signals";
import { languages, type Language } from "../../messages/render.ts";
import { keep, recall } from "./storage.ts";

export const THEMES = ["system", "light", "dark"] as const;

export type Theme = (typeof THEMES)[number];

/** The reader's preferences. They are stored between visits if the browser allows it. */
export interface Preferences {
  readonly language: Signal<Language>;
  readonly theme: Signal<Theme>;
  /** Whether the page is shown to an audience: large type, few controls. */
  readonly projector: Signal<boolean>;
}

/** Loads the stored preferences, or else those of the browser. Later changes are applied and stored. */
export function loadPreferences(root: HTMLElement): Preferences {
  const language = signal<Language>(languages.find((each) => each === recall("language")) ?? browserLanguage());
  const theme = signal<Theme>(THEMES.find((each) => each === recall("theme")) ?? "system");
  effect(() => {
    root.lang = language.value;
    keep("language", language.value);
  });
  effect(() => {
    if (theme.value === "system") root.removeAttribute("data-theme");
    else root.dataset["theme"] = theme.value;
    keep("theme", theme.value);
  });
  const projector = signal(recall("projector") === "on");
  effect(() => {
    root.toggleAttribute("data-projector", projector.value);
    keep("projector", projector.value ? "on" : "off");
  });
  return { language, theme, projector };
}

function browserLanguage(): Language {
  return navigator.language.toLowerCase().startsWith("zh") ? "zh-CN" : "en";
}
