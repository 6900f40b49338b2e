import { createTranslator, type Translator } from "./catalogue.ts";
import bugs from "./zh-CN/bugs.json" with { type: "json" };

/** Describes a planted bug in one line. */
export const bugTitle: Translator = createTranslator(bugs.titles);

/** Says why a published bug cannot occur. */
export const exclusionReason: Translator = createTranslator(bugs.reasons);
