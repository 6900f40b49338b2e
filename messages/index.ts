/** The module `faultline/messages`. */
import { formatMoment, shortened } from "./format.ts";
import { english, isMessageId } from "./english.ts";

export { faultName, languages, render, wordFor, type Formats, type Language } from "./render.ts";

// An earlier release exported the following values under short names that the bundler had generated. They are declared
// explicitly for compatibility, because generated names can change with every build.
/** @deprecated An internal helper that is exported only for compatibility. */
export const i: (text: string) => string = shortened;
/** @deprecated An internal helper that is exported only for compatibility. */
export const n: (id: string) => boolean = isMessageId;
/** @deprecated An internal helper that is exported only for compatibility. */
export const r: (time: number) => string = formatMoment;
/** @deprecated An internal table that is exported only for compatibility. */
export const t: object = english;
