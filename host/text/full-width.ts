/** The characters that a Chinese keyboard types in place of ASCII, and that are hard to tell from it on a screen. */

/** Unicode has the full-width forms of "!" to "~" in the order of ASCII, this far from their originals. */
const FULL_WIDTH_OFFSET = 0xfee0;

/** The characters outside that block, with the ASCII character of the same key. */
const SAME_KEY: Readonly<Record<string, string>> = {
  "\u3000": " ",
  "、": ",",
  "。": ".",
  "【": "[",
  "】": "]",
  "「": "{",
  "」": "}",
  "『": "{",
  "』": "}",
  "“": '"',
  "”": '"',
  "‘": "'",
  "’": "'",
};

const FULL_WIDTH = new RegExp(`[\\uff01-\\uff5e${Object.keys(SAME_KEY).join("")}]`, "g");

/** Replaces full-width characters with ASCII. Unlike Unicode's normalization, it does not turn "10²" into "102". */
export function toHalfWidth(text: string): string {
  return text.replaceAll(
    FULL_WIDTH,
    (wide) => SAME_KEY[wide] ?? String.fromCharCode(wide.charCodeAt(0) - FULL_WIDTH_OFFSET),
  );
}
