import { languages, type Language } from "../../messages/render.ts";
import { didYouMean } from "../../terminal/arguments.ts";
import { text, UsageError } from "../../terminal/usage-error.ts";

/** Locales of Simplified Chinese. Other encodings than UTF-8 are left out, because output is always UTF-8. */
const SIMPLIFIED_CHINESE = /^zh(?:[_-](?:CN|SG|Hans(?:[_-]\w+)?))?(?:\.utf-?8)?(?:@.*)?$/i;

/** Returns the language that the environment selects. As in POSIX, the first variable that is not empty counts. */
export function languageOf(environment: Readonly<Record<string, string | undefined>>): Language {
  const { LC_ALL, LC_MESSAGES, LANG } = environment;
  const locale = [LC_ALL, LC_MESSAGES, LANG].find((value) => value !== undefined && value !== "");
  return SIMPLIFIED_CHINESE.test(locale ?? "") ? "zh-CN" : "en";
}

/** The arguments without `--lang`, and the language that it named, if any. */
export interface LanguageChoice {
  readonly language: Language | undefined;
  readonly words: readonly string[];
}

/** Removes `--lang LANG` or `--lang=LANG` from the arguments. @throws UsageError */
export function takeLanguage(words: readonly string[]): LanguageChoice {
  const rest: string[] = [];
  const given: string[] = [];
  for (let at = 0; at < words.length; at++) {
    const word = words[at] ?? "";
    if (word === "--") {
      rest.push(...words.slice(at));
      break;
    }
    if (word === "--lang") given.push(words[++at] ?? "");
    else if (word.startsWith("--lang=")) given.push(word.slice("--lang=".length));
    else rest.push(word);
  }
  const [name, ...more] = given;
  if (name === undefined) return { language: undefined, words: rest };
  if (more.length > 0) {
    throw new UsageError(
      text("error-repeated-option", { command: rest[0] ?? "", option: "lang", values: given.join(", ") }),
      text("error-once", { option: "lang" }),
    );
  }
  const language = languages.find((each) => each === name);
  if (language === undefined) {
    throw new UsageError(
      text("error-language", { text: name }),
      ...didYouMean(name, languages),
      text("error-valid", { names: languages.join(", ") }),
    );
  }
  return { language, words: rest };
}
