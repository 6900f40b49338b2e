/** Reads data embedded in the page: text in hidden elements, packed by files/pack-for-page.js. */
import { strToU8 } from "fflate/browser";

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

export function unpackText(packed: string): Promise<string> {
  const deflated = strToU8(atob(packed), true);
  return new Response(new Blob([deflated]).stream().pipeThrough(new DecompressionStream("deflate-raw"))).text();
}
