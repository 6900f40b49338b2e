/** Prints a lesson from the dark theme and the projector's mode, and reads the PDF. */
import { join } from "node:path";
import { run } from "../support/run.js";
import { inEachLanguage } from "./languages.js";

/** A PDF breaks lines where it likes, and its text has no reliable spaces. @param {string} text */
const withoutSpaces = (text) => text.normalize("NFKC").replaceAll(/\s/g, "");

/** @param {import("./classroom.js").Tools} tools */
export async function printHandout({ check, say, open, address, folder }) {
  const page = await open();
  await page.goto(`${address}#lesson?name=election&step=exercise`);
  await page.waitForSelector('[data-step="exercise"]');
  check("the task for five nodes stands beside no picture of three", !(await page.isVisible(".lesson-picture")));
  await page.evaluate('Object.assign(document.documentElement.dataset, { theme: "dark", projector: "" })');
  await inEachLanguage(page, async (language) => {
    const file = join(folder, `handout-${language}.pdf`);
    await page.emulateMedia({ media: null });
    await page.pdf({ path: file, preferCSSPageSize: true, printBackground: true });
    const printed = withoutSpaces((await run(["pdftotext", "-raw", file, "-"], folder)).stdout);

    await page.emulateMedia({ media: "print" });
    await page.evaluate('dispatchEvent(new Event("beforeprint"))');
    const captions = await page.locator(".picture .caption").allTextContents();
    const missing = captions.filter((caption) => !printed.includes(withoutSpaces(caption)));
    check(`${language}: the PDF has the pictures' captions`, captions.length > 3 && missing.length === 0, missing);
    const texts = await page.locator(".lesson h1, .lesson-text h2, .lesson-choices span").allTextContents();
    const cut = texts.filter((text) => !printed.includes(withoutSpaces(text)));
    const top = (await page.locator(".lesson h1").boundingBox())?.y ?? -1;
    check(`${language}: it has the whole title, each heading and each answer`, cut.length === 0 && top >= 0, [
      cut,
      top,
    ]);
    const dead = ["lesson-to-playground", "lesson-run-again", "lesson-keys"].map((id) => say(id, language));
    const offered = dead.filter((text) => printed.includes(withoutSpaces(text)));
    check(`${language}: it offers nothing to press`, offered.length === 0, offered);
    const paper = await page.evaluate("getComputedStyle(document.body).backgroundColor");
    check(`${language}: it is light`, paper === "rgb(255, 255, 255)", paper);
    await page.evaluate('dispatchEvent(new Event("afterprint"))');
  });
  await page.close();
}
