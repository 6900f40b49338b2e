/** The pictures of the tutorial and of the guide to debugging. They come from following those pages. */
import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { takeSteps } from "../manual/follow.js";
import { stepsOf } from "../manual/steps.js";
import { encodePng, launchForScreenshots } from "./pictures.js";
import { buildPackage, readText, RenewError, replaceFile } from "./step.js";
import { followTutorial, TUTORIAL } from "./tutorial.js";

/** The report pages that the tutorial's hunts write, each with the harm that the tutorial's prose explains. */
const PICTURES = [
  { report: "out/lost-write.html", harm: "lost-writes", path: "docs/pictures/tutorial-lost-write.png" },
  { report: "out/stale-read.html", harm: "stale-reads", path: "docs/pictures/tutorial-stale-read.png" },
];

const GUIDE = "docs/debugging.md";

/** The report page that the guide's first hunt writes, and the step of its story that the guide tells the reader to select. */
const TIMELINE = { report: "out/hunt.html", step: /x = \d+ is written/, path: "docs/pictures/debugging-timeline.png" };

/** In pixels from the top of the window. */
const SELECTED_ROW_TOP = 600;

/**
 * Follows the guide until it has written its report page, and returns the path of that page.
 *
 * @param {string} project a folder in which the package is installed
 */
async function followGuide(project) {
  const home = join(project, "debugging");
  mkdirSync(home);
  const report = join(home, TIMELINE.report);
  for await (const { step } of takeSteps(GUIDE, stepsOf(readText(GUIDE)), home)) {
    if (step.kind === "run" && existsSync(report)) return report;
  }
  throw new RenewError(`no command of ${GUIDE} writes ${TIMELINE.report}`);
}

/** Takes a screenshot of the timeline, after the clicks that the guide describes. @param {string} report */
async function shootTimeline(report) {
  const browser = await launchForScreenshots();
  try {
    const page = await browser.newPage({ locale: "en-GB", colorScheme: "light", reducedMotion: "reduce" });
    await page.setViewportSize({ width: 1280, height: 680 });
    await page.goto(pathToFileURL(report).href);
    await page.getByRole("link", { name: "Timeline", exact: true }).click();
    await page.getByText(/^Related/).click();
    // The page renders only the rows near the window, and opens at the end of the run.
    await page.evaluate("document.querySelector('.row-scroller').scrollTop = 0");
    const row = page.locator(".row-event:has([data-steps])", { hasText: TIMELINE.step }).last();
    await row.locator("time").click();
    // The guide explains the rows before the selected one, so that row goes to the lower end of the window.
    const top = (await row.boundingBox())?.y ?? 0;
    await page.evaluate(`document.querySelector('.row-scroller').scrollTop += ${top - SELECTED_ROW_TOP}`);
    await page.mouse.move(0, 0);
    replaceFile(TIMELINE.path, encodePng(await page.screenshot({ animations: "disabled" })));
  } finally {
    await browser.close();
  }
}

/** Takes a screenshot of each story at its last step. @param {string} home the reader's folder */
async function shootStories(home) {
  const browser = await launchForScreenshots();
  try {
    for (const { report, harm, path } of PICTURES) {
      const page = await browser.newPage({ locale: "en-GB", colorScheme: "light", reducedMotion: "reduce" });
      await page.setViewportSize({ width: 1200, height: 700 });
      await page.goto(pathToFileURL(join(home, report)).href);
      await page.getByRole("link", { name: "Animation", exact: true }).click();
      await page.locator(".story-steps .is-wrong button").last().click();
      const story = page.locator(".story");
      const shown = await story.getAttribute("data-harm");
      if (shown !== harm)
        throw new RenewError(`${TUTORIAL} explains ${harm}, but ${report} shows ${shown}; give that hunt another seed`);
      await page.waitForSelector(".story .mark.wrong");
      replaceFile(path, encodePng(await story.screenshot({ animations: "disabled" })));
    }
  } finally {
    await browser.close();
  }
}

/** It has no check, because pixels depend on the machine's fonts. @type {import("./step.js").Step} */
export const tutorialPictures = {
  async renew() {
    buildPackage();
    const { home, problem } = await followTutorial();
    if (problem !== undefined) throw new RenewError(`${TUTORIAL}: ${problem}`);
    await shootStories(home);
    await shootTimeline(await followGuide(home));
    return [...PICTURES, TIMELINE].map(({ path }) => path);
  },
};
