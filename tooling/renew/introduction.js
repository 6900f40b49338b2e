/** Copies the sentence with which the help introduces Faultline to the other places that say it. */
import { readText } from "./step.js";

/** Line breaks depend on the width, and in Chinese they stand for no space. */
const withoutSpaces = (/** @type {string} */ text) => text.replaceAll(/\s/g, "");

/** @param {string} language @returns {string} */
function readSentence(language) {
  return JSON.parse(readText(`messages/${language}/help.json`))["about-faultline"];
}

/**
 * Replaces the first sentence below the title of a README and its links to the other languages.
 *
 * @param {string} readme
 * @param {string} language
 */
export function withIntroduction(readme, language) {
  const sentence = readSentence(language);
  return readme.replace(/(?<=^.*\n\n.*\n\n)[^.。]*[.。]/, (old) =>
    withoutSpaces(old) === withoutSpaces(sentence) ? old : sentence,
  );
}

/** @param {string} manifest the text of package.json */
export function withDescription(manifest) {
  return manifest.replace(/(?<=^ {2}"description": )".*"/m, () => JSON.stringify(readSentence("en")));
}
