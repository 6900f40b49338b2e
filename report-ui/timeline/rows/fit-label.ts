const WIDE = /[\p{Script=Han}\u3000-\u30ff\uff00-\uff60]/u;
const NARROW = /[ .,:;'|!ijlrtf()[\]/-]/;

/** Estimates the width of a label in pixels. Measuring each label would make the browser lay out the page each time. */
export function labelWidth(text: string): number {
  let width = 0;
  for (const character of text) {
    if (WIDE.test(character)) width += 13;
    else if (NARROW.test(character)) width += 4;
    else width += /[A-Zmw]/.test(character) ? 9 : 7;
  }
  return width;
}

/** Cuts off the end of a label that is wider than `room` pixels. */
export function fitLabel(text: string, room: number): string {
  if (labelWidth(text) <= room) return text;
  let kept = "";
  let used = labelWidth("…");
  for (const character of text) {
    used += labelWidth(character);
    if (used > room) break;
    kept += character;
  }
  return kept === "" ? "" : `${kept}…`;
}

/** Leaves out the zeros before the number of an SSTable or a manifest. */
export function shortFileName(name: string): string {
  return name.replace(/^0+(?=\d+\.sst$)|(?<=^MANIFEST-)0+(?=\d)/, "");
}
