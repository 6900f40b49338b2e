/** The module `faultline/messages`. */
import { formatMoment, shortened } from "../format.ts";
import { english, isMessageId } from "./english.ts";

export { faultName, languages, render, wordFor, type Formats, type Language } from "./render.ts";

// A released bundle exported these under the bundler's own short names. Declaring them keeps their meaning, which would
// otherwise change with every build.
/** @deprecated Not meant for programs. */
export const i: (text: string) => string = shortened;
/** @deprecated Not meant for programs. */
export const n: (id: string) => boolean = isMessageId;
/** @deprecated Not meant for programs. */
export const r: (time: number) => string = formatMoment;
/** @deprecated Not meant for programs. */
export const t: object = english;
