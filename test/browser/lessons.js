/** Gives the whole class with a clicker, and uses one lesson as a student does. */
import { inEachLanguage } from "./languages.js";

/** @typedef {import("playwright-core").Page} Page */
/** @typedef {(what: string, ok: boolean, details?: unknown) => void} Check */

const WINDOW = { width: 1280, height: 800 };
const CLICKER = ["PageDown", "ArrowRight", "Space"];
/** Matches words such as "not-fresh" and "ENOENT". */
export const RAW_CODE = /\b(?!pre-)[a-z]+(-[a-z]+)+\b|\bE[A-Z]{2,}\b/g;

/**
 * @param {Page} page
 * @param {string} address of the page, without a fragment
 * @param {{ check: Check, checkAccess: (page: Page, what: string) => Promise<void> }} tools
 */
export async function takeLessons(page, address, { check, checkAccess }) {
  const before = page.viewportSize() ?? WINDOW;
  await page.setViewportSize(WINDOW);
  const slide = page.locator(".lesson-slide[data-step]");
  const reach = (/** @type {string} */ step) => page.waitForSelector(`.lesson-slide[data-step="${step}"]`);

  await page.goto(`${address}#lesson`);
  await page.waitForSelector(".lesson-list a");
  const lessons = await page.locator(".lesson-list a").allTextContents();
  await page.locator(".lesson-list a").first().click();
  /** @type {string[]} */
  const tooLarge = [];
  /** @type {number[]} */
  const scales = [];
  /** @type {Set<string>} */
  const codes = new Set();
  for (const title of lessons) {
    await page.locator(".lesson h1", { hasText: title }).waitFor();
    await slide.waitFor();
    const count = await page.locator(".lesson-progress button").count();
    for (let place = 0; place < count; place++) {
      await page.locator(".lesson-progress button").nth(place).and(page.locator("[aria-current]")).waitFor();
      await inEachLanguage(page, async (language) => {
        const box = await page.locator(".lesson-move").boundingBox();
        if (box === null || box.y + box.height > WINDOW.height) tooLarge.push(`${title} ${place + 1} ${language}`);
        const labels = await slide.locator("svg text").allTextContents();
        for (const code of labels.join(" ").match(RAW_CODE) ?? []) codes.add(code);
      });
      scales.push(
        ...(await slide.locator("figure > svg").evaluateAll((all) => all.map((svg) => svg.getScreenCTM().a))),
      );
      await page.keyboard.press(CLICKER[place % CLICKER.length] ?? "");
    }
  }
  await page.waitForSelector(".lesson-list");
  check("a clicker leads through fourteen lessons", lessons.length === 14, lessons);
  check("their pictures show no raw codes", codes.size === 0, [...codes]);
  check("each of their steps fits into the window", tooLarge.length === 0, tooLarge);
  check("each picture is enlarged for a projector", scales.length > 0 && Math.min(...scales) >= 1.2, scales);

  await page.goto(`${address}#lesson?name=lease&step=fenced`);
  await reach("fenced");
  const refused = await slide.locator(".fenced text").allTextContents();
  check(
    "the refused message stays in the picture, with both terms",
    /AppendEntries.*1 < 2/.test(refused.join()),
    refused,
  );
  await page.goto(`${address}#lesson?name=retry&step=explanation`);
  await reach("explanation");
  check(
    "a double payment is shown with its requests, and is not called safe",
    (await slide.locator(".request").count()) === 3 && (await slide.locator(".data-sentence").count()) === 0,
  );

  await page.goto(`${address}#lesson?name=vanishing-table&step=question`);
  await reach("question");
  await checkAccess(page, "question of a lesson");
  check("nothing has failed before the question", (await slide.locator(".is-client.failed").count()) === 0);
  await page.locator(".lesson-choices button").first().click();
  await slide.locator(".mark.wrong").first().waitFor();
  await page.reload();
  await reach("failed");
  check(
    "after a reload, the read has failed, and a wrong answer gets its reply",
    (await slide.locator(".is-client.failed").count()) === 1 &&
      (await slide.locator(".lesson-reply:not(.right)").count()) === 1,
  );
  await checkAccess(page, "step of a lesson");
  await page.keyboard.press("PageUp");
  await reach("question");
  check("the answer is kept", (await slide.locator('[aria-pressed="true"]').count()) === 1);

  const steps = await page.locator(".lesson-progress button").count();
  await page.evaluate('dispatchEvent(new Event("beforeprint"))');
  check("a printed lesson has all its steps", (await slide.count()) === steps, await slide.count());
  const states = await slide
    .locator(".data-sentence")
    .evaluateAll((all) => all.map(({ dataset }) => dataset.harm ?? dataset.severity));
  check(
    "it says what happened to the data, without and with the repair",
    states.join() === "failed-reads,none",
    states,
  );
  await page.evaluate('dispatchEvent(new Event("afterprint"))');

  await page.locator(".lesson-progress button").last().click();
  await reach("exercise");
  await slide.locator("a").click();
  await page.waitForSelector('.playground .picture[data-colour="amber"]');
  check(
    "the exercise opens its challenge on its design",
    page.url().includes("challenge=failed-read") && (await page.locator(".playground .refusal").count()) === 0,
  );
  await page.locator(".lesson-task a").click();
  await reach("exercise");

  await page.locator(".page-choices button").last().click();
  await page.waitForSelector(":root[data-projector]");
  await inEachLanguage(page, async (language) => {
    const controls = await page.locator(".lesson-move").boundingBox();
    check(`${language}: a lesson also fits for an audience`, (controls?.y ?? Infinity) < WINDOW.height - 40, controls);
  });
  await page.keyboard.press("Escape");
  await page.setViewportSize(before);
}
