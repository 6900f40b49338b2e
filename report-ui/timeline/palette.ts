import type { GlyphKind } from "../../explain/timeline/glyph.ts";

/** The colours of the canvas. They come from the style sheet, so that both follow the theme. */
export interface Palette {
  readonly ink: string;
  readonly faint: string;
  readonly line: string;
  readonly surface: string;
  readonly band: string;
  readonly past: string;
  readonly future: string;
  readonly selected: string;
  readonly found: string;
  readonly wrong: string;
  readonly message: string;
  readonly lag: string;
  readonly marks: Readonly<Record<GlyphKind, string>>;
  readonly font: string;
}

/** The custom CSS property with the colour of each kind of mark. */
const PROPERTIES: Readonly<Record<GlyphKind, string>> = {
  fault: "--tl-fault",
  down: "--tl-down",
  paused: "--tl-down",
  leads: "--tl-role",
  role: "--tl-role",
  life: "--ink",
  failure: "--tl-wrong",
  note: "--tl-note",
  read: "--tl-client",
  change: "--tl-client",
  flush: "--tl-flush",
  compaction: "--tl-compaction",
  stall: "--tl-down",
  "file-added": "--tl-file",
  "file-removed": "--tl-file",
  version: "--tl-compaction",
  durable: "--tl-note",
  lost: "--tl-wrong",
  held: "--tl-fault",
  connection: "--tl-note",
};

/** Reads the colours that apply to an element. The build rewrites `light-dark()`, so each is a plain colour. */
export function paletteOf(element: Element): Palette {
  const style = getComputedStyle(element);
  const colour = (name: string): string => style.getPropertyValue(name).trim() || "#888";
  return {
    ink: colour("--ink"),
    faint: colour("--faint"),
    line: colour("--line"),
    surface: colour("--surface"),
    band: colour("--tl-band"),
    past: colour("--tl-past"),
    future: colour("--tl-future"),
    selected: colour("--tl-selected"),
    found: colour("--tl-found"),
    wrong: colour("--tl-wrong"),
    message: colour("--tl-message"),
    lag: colour("--tl-lag"),
    marks: Object.fromEntries(
      Object.entries(PROPERTIES).map(([kind, name]) => [kind, colour(name)]),
    ) as unknown as Palette["marks"],
    font: style.fontFamily,
  };
}
