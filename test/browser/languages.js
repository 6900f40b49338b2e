/** @typedef {import("playwright-core").Page} Page */

/** English comes last, so that a page is in English again afterwards. */
const LANGUAGES = ["zh-CN", "en"];

/**
 * Looks at what a page shows in each language. That is cheaper than getting there twice, which would repeat its runs.
 *
 * @param {Page} page
 * @param {(language: string) => Promise<void>} look
 */
export async function inEachLanguage(page, look) {
  for (const language of LANGUAGES) {
    // A real click would scroll to the header, and the projector's mode hides the choice.
    await page.locator(`input[name="language"][value="${language}"]`).dispatchEvent("click");
    await page.waitForSelector(`html[lang="${language}"] label.chosen input[value="${language}"]`, {
      state: "attached",
    });
    await look(language);
  }
}
