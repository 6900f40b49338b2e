/** The pictures of both READMEs, which are screenshots of the page without a report and of the page of a hunt. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { launchChromium } from "../programs/chromium.js";
import { computeBuildHash } from "../build-hash.js";
import { buildPage } from "../build-page.js";
import { writeHuntPage } from "./hunt-page.js";
import { digestOf, digestOfFiles, readState, RenewError, replaceFile, ROOT, updateState } from "./step.js";
import { BUNDLED_FOLDERS } from "../source-folders.js";

/** @typedef {import("playwright-core").Page} Page */

const address = pathToFileURL(join(ROOT, "dist/page/report.html")).href;
const MAX_BYTES = 1_000_000;

/** Turns off the coloured edges of letters, which suit only one kind of screen and would fill a picture's palette. */
export const launchForScreenshots = () => launchChromium(["--disable-lcd-text"]);

/** Opens the timeline of cell D4, and selects the message with which the write is lost. @param {Page} page */
async function openTimeline(page) {
  await page.setViewportSize({ width: 1280, height: 800 });
  await page.goto(`${address}#m1/${computeBuildHash(ROOT).slice(0, 7)}/primary-crash/wal-stream:async/1/story`);
  await page.locator(".story-steps button").nth(2).click();
  await page.click(".story-now a");
  await page.waitForSelector(".state-log .is-followed");
  await page.mouse.move(0, 0);
}

/** @param {Page} page */
async function shootTimeline(page) {
  return encodePng(await page.screenshot({ animations: "disabled" }));
}

/** Both languages show the same hunt. @type {string | undefined} */
let huntAddress;

/** Opens the page of a hunt, in a window so narrow that its text can still be read in a README. @param {Page} page */
async function openHunt(page) {
  huntAddress ??= writeHuntPage();
  await page.setViewportSize({ width: 960, height: 900 });
  await page.goto(huntAddress);
  await page.waitForSelector(".hunt-pin");
}

/** Returns the page from its headline to the end of the finding. @param {Page} page */
async function shootHunt(page) {
  const [head, finding] = [
    await page.locator(".hunt-head").boundingBox(),
    await page.locator(".hunt-findings").boundingBox(),
  ];
  if (head === null || finding === null) throw new Error("the page of the hunt has no finding");
  const [top, bottom] = [Math.round(head.y) - 20, Math.round(finding.y + finding.height) + 14];
  return encodePng(await page.screenshot({ fullPage: true, clip: { x: 0, y: top, width: 960, height: bottom - top } }));
}

/** Reduces a screenshot to a palette, which keeps the package small. @param {Buffer} screenshot */
export function encodePng(screenshot) {
  const input = ["-f", "image2pipe", "-i", "-"];
  const palette = ["-filter_complex", "split[a][b];[a]palettegen[p];[b][p]paletteuse=dither=none"];
  const output = ["-f", "image2pipe", "-c:v", "png", "-compression_level", "9", "-pred", "none", "-"];
  const { error, status, stdout } = spawnSync("ffmpeg", ["-loglevel", "error", ...input, ...palette, ...output], {
    input: screenshot,
    stdio: ["pipe", "pipe", "inherit"],
    maxBuffer: Infinity,
  });
  if (status !== 0)
    throw new RenewError("ffmpeg is missing or has failed; on Debian: apt install ffmpeg", { cause: error });
  return stdout;
}

/** The selector `shown` finds the parts of the page whose text is compared. */
const PICTURES = [
  { name: "timeline", open: openTimeline, shoot: shootTimeline, shown: "main" },
  { name: "hunt", open: openHunt, shoot: shootHunt, shown: ".hunt-head, .hunt-findings" },
].flatMap(({ name, ...steps }) => [
  { path: `docs/pictures/${name}.png`, locale: "en-GB", ...steps },
  { path: `docs/pictures/${name}.zh-CN.png`, locale: "zh-CN", ...steps },
]);

/**
 * Reads the page's words. Pixels cannot be compared, because they depend on the machine's fonts, and so may the labels of
 * drawings, and the number of rows that fit into a timeline. It is given as text, because it uses names that exist only in browsers.
 *
 * @param {string} selector
 */
const scriptForText = (selector) => `[...document.querySelectorAll("${selector}")].map((shown) => {
  const copy = shown.cloneNode(true);
  for (const hidden of copy.querySelectorAll("svg, .row-scroller, details:not([open]) > :not(summary)")) hidden.remove();
  return copy.textContent;
}).join("")`;

/**
 * Opens the screen of each picture, and returns the paths of the outdated ones.
 *
 * @param {(picture: (typeof PICTURES)[number], page: Page, text: string) => Promise<boolean>} visit returns whether it is outdated
 */
async function visitScreens(visit) {
  const browser = await launchForScreenshots();
  try {
    const outdated = [];
    for (const picture of PICTURES) {
      const page = await browser.newPage({ locale: picture.locale, colorScheme: "light" });
      // A busy machine may need long for the story's runs.
      page.setDefaultTimeout(300_000);
      await picture.open(page);
      const text = String(await page.evaluate(scriptForText(picture.shown)));
      if (await visit(picture, page, digestOf(text))) outdated.push(picture.path);
      await page.close();
    }
    return outdated;
  } finally {
    await browser.close();
  }
}

/** @type {import("./step.js").Step} */
export const pictures = {
  files: [...BUNDLED_FOLDERS, "report-ui", "package-lock.json", "docs/pictures"],

  async renew() {
    await buildPage();
    const style = digestOfFiles({ files: ["report-ui", "explain/picture"] });
    return visitScreens(async ({ path, shoot }, page, text) => {
      const known = readState().pictures[path];
      if (known?.text === text && known.style === style && known.file === digestOfFiles({ files: [path] }))
        return false;
      const content = await shoot(page);
      if (content.length > MAX_BYTES)
        throw new RenewError(`${path} has ${content.length} bytes, too many for a README`);
      replaceFile(path, content);
      const file = digestOfFiles({ files: [path] });
      updateState((state) => ({ pictures: { ...state.pictures, [path]: { text, style, file } } }));
      return true;
    });
  },

  // This reads the page that `npm run build` or the step `start` has built, because other jobs of the gate are using it.
  async check() {
    const outdated = await visitScreens(({ path }, _, text) =>
      Promise.resolve(readState().pictures[path]?.text !== text),
    );
    return outdated.map((path) => `${path} shows another text than the page`);
  },
};
