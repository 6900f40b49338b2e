/** Reads data embedded in the page: text in hidden elements, packed by files/pack-for-page.js. */

/** The embedded data is missing or damaged. */
export class EmbeddedDataError extends Error {
  override readonly name = "EmbeddedDataError";
}

/** Returns the text embedded in an element, or undefined if the element is empty. @throws EmbeddedDataError */
export async function embeddedText(id: string): Promise<string | undefined> {
  const element = document.getElementById(id);
  const packed = (element instanceof HTMLTemplateElement ? element.content : element)?.textContent.trim() ?? "";
  if (packed === "") return undefined;
  try {
    return await unpackText(packed);
  } catch (error) {
    throw new EmbeddedDataError(`#${id} of this page is damaged`, { cause: error });
  }
}

const FIRST_DIGIT = 0x27;
const LESS_THAN = 0x3c;

export function unpackText(packed: string): Promise<string> {
  const groups = Math.ceil(packed.length / 5);
  const bytes = new DataView(new ArrayBuffer(groups * 4));
  for (let group = 0; group < groups; group++) {
    let value = 0;
    for (let at = group * 5; at < group * 5 + 5; at++) {
      const code = packed.charCodeAt(at);
      // Pad a short last group with the highest base-85 digit, so that its bytes are not rounded down.
      value = value * 85 + (at >= packed.length ? 84 : code - FIRST_DIGIT - (code > LESS_THAN ? 1 : 0));
    }
    bytes.setUint32(group * 4, value);
  }
  const deflated = new Uint8Array(bytes.buffer, 0, packed.length - groups);
  return new Response(new Blob([deflated]).stream().pipeThrough(new DecompressionStream("deflate-raw"))).text();
}
