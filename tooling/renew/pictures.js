/** The films of both READMEs and the pictures of the guides, which are screenshots of the page without a report and of a hunt's page. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { launchChromium } from "../programs/chromium.js";
import { buildPage } from "../build-page.js";
import { writeHuntPage } from "./hunt-page.js";
import { digestOf, digestOfFiles, readState, RenewError, replaceFile, ROOT, updateState } from "./step.js";

/** @typedef {import("playwright-core").Page} Page */

const address = pathToFileURL(join(ROOT, "dist/page/report.html")).href;
const MAX_BYTES = 1_000_000;

/** Turns off the coloured edges of letters, which suit only one kind of screen and would fill a picture's palette. */
export const launchForScreenshots = () => launchChromium(["--disable-lcd-text"]);

/** The seconds for which each frame of the animation stays, and the number of its colours. */
const ANIMATION = { seconds: 2.5, colours: 24 };

/** Opens the first screen, in a window that is just wide enough for four panels. @param {Page} page */
async function openFilm(page) {
  await page.setViewportSize({ width: 1240, height: 900 });
  await page.emulateMedia({ reducedMotion: "reduce" });
  await page.goto(`${address}#comparison`);
  await page.waitForSelector(".film");
}

/**
 * Visits the frames of the animation: the steps of the film, and its end as repaired. A viewer that cannot animate shows
 * the first frame, so the round begins with the end of the film.
 *
 * @template Result
 * @param {Page} page
 * @param {() => Promise<Result>} visit
 */
async function visitFrames(page, visit) {
  const steps = await page.locator(".film-control label").all();
  const results = [];
  for (const step of steps) {
    await step.click();
    results.push(await visit());
  }
  const end = /** @type {Result} */ (results.pop());
  await page.locator(".film-versions label").last().click();
  const repaired = await visit();
  await page.locator(".film-versions label").first().click();
  // The two outcomes stay twice as long.
  return [end, end, repaired, repaired, ...results];
}

/** @param {Page} page */
async function readFilm(page) {
  const texts = await visitFrames(page, () => page.locator(".first-screen").textContent());
  return texts.join("");
}

/** Returns the first screen from its headline to its advice, as an animated PNG. @param {Page} page */
async function shootFilm(page) {
  // ffmpeg drops the frames before a change of size, so all frames get the size of the tallest.
  const margins = { above: 12, below: 0 };
  const clips = await visitFrames(page, () => findClip(page, ".comparison-head", ".comparison-foot", margins));
  const clip = clips.reduce((tallest, each) => (each.height > tallest.height ? each : tallest));
  const frames = await visitFrames(page, async () => {
    await page.evaluate("document.activeElement.blur()");
    await page.mouse.move(0, 0);
    return page.screenshot({ fullPage: true, clip });
  });
  const palette = `split[a][b];[a]palettegen=max_colors=${ANIMATION.colours}[p];[b][p]paletteuse=dither=none`;
  return runFfmpeg(Buffer.concat(frames), ["-framerate", String(1 / ANIMATION.seconds)], palette, [
    "-f",
    "apng",
    "-plays",
    "0",
  ]);
}

/** Opens the page of a hunt, in a window so narrow that its text can still be read in the manual. @param {Page} page */
async function openHunt(page) {
  await page.setViewportSize({ width: 960, height: 900 });
  await page.goto(writeHuntPage());
  await page.waitForSelector(".diagram-number");
}

/** Opens the playground during a write. @param {Page} page */
async function openPlayground(page) {
  await page.setViewportSize({ width: 1240, height: 900 });
  await page.emulateMedia({ reducedMotion: "reduce" });
  await page.goto(`${address}#playground?design=wal-stream:async&did=900000.write.x`);
  await page.waitForSelector('.live-stage[aria-busy="false"]');
}

/**
 * Returns how to shoot and read the part of a page from one element to another.
 *
 * @param {string} first a selector
 * @param {string} last a selector
 * @param {string} [compared] a selector for the texts that are the same each time
 */
const showing = (first, last, compared = `${first}, ${last}`) => ({
  async shoot(/** @type {Page} */ page) {
    const clip = await findClip(page, first, last, { above: 10, below: 14 });
    return encodePng(await page.screenshot({ fullPage: true, clip }));
  },
  read: async (/** @type {Page} */ page) => String(await page.evaluate(scriptForText(compared))),
});

/**
 * Returns the rectangle with the whole width of the page, from the top of one element to the bottom of another.
 *
 * @param {Page} page
 * @param {string} first a selector
 * @param {string} last a selector
 * @param {{ above: number, below: number }} margins in pixels; larger ones would show a part of the next element
 */
async function findClip(page, first, last, { above, below }) {
  const [head, foot] = [await page.locator(first).boundingBox(), await page.locator(last).first().boundingBox()];
  const size = page.viewportSize();
  if (head === null || foot === null || size === null) throw new Error(`the page does not show ${first} and ${last}`);
  const [top, bottom] = [Math.round(head.y) - above, Math.round(foot.y + foot.height) + below];
  return { x: 0, y: top, width: size.width, height: bottom - top };
}

/** Reduces a screenshot to a palette, which keeps the package small. @param {Buffer} screenshot */
export function encodePng(screenshot) {
  const palette = "split[a][b];[a]palettegen=max_colors=16[p];[b][p]paletteuse=dither=none";
  return runFfmpeg(screenshot, [], palette, ["-f", "image2pipe", "-c:v", "png"]);
}

/**
 * @param {Buffer} screenshots one or more PNG files
 * @param {readonly string[]} timing the options of the input
 * @param {string} filter
 * @param {readonly string[]} format the options of the output
 */
function runFfmpeg(screenshots, timing, filter, format) {
  const folder = mkdtempSync(join(tmpdir(), "faultline-picture-"));
  // The number of frames is written last, at the start of the file, so the output cannot be a pipe.
  const file = join(folder, "picture.png");
  const input = ["-f", "image2pipe", ...timing, "-i", "-"];
  const output = [...format, "-compression_level", "9", "-pred", "none", file];
  try {
    const { error, status } = spawnSync(
      "ffmpeg",
      ["-loglevel", "error", ...input, "-filter_complex", filter, ...output],
      {
        input: screenshots,
        stdio: ["pipe", "inherit", "inherit"],
      },
    );
    if (status !== 0)
      throw new RenewError("ffmpeg is missing or has failed; on Debian: apt install ffmpeg", { cause: error });
    return readFileSync(file);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** `read` returns the text that is compared. */
const PICTURES = [
  { path: "docs/pictures/film.png", locale: "en-GB", open: openFilm, shoot: shootFilm, read: readFilm },
  { path: "docs/pictures/film.zh-CN.png", locale: "zh-CN", open: openFilm, shoot: shootFilm, read: readFilm },
  { path: "docs/pictures/hunt.png", locale: "en-GB", open: openHunt, ...showing(".hunt-head", ".hunt-findings") },
  {
    path: "docs/pictures/playground.png",
    locale: "en-GB",
    open: openPlayground,
    ...showing(".design-choice", ".live", ".design-choice"),
  },
];

/**
 * Reads the page's words. Pixels cannot be compared, because they depend on the machine's fonts, and so may the labels of
 * drawings. It is given as text, because it uses names that exist only in browsers.
 *
 * @param {string} selector
 */
const scriptForText = (selector) => `[...document.querySelectorAll("${selector}")].map((shown) => {
  const copy = shown.cloneNode(true);
  for (const hidden of copy.querySelectorAll("svg, details:not([open]) > :not(summary)")) hidden.remove();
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
      // A busy machine may need long for the hunt's page.
      page.setDefaultTimeout(300_000);
      await picture.open(page);
      const text = await picture.read(page);
      if (await visit(picture, page, digestOf(text))) outdated.push(picture.path);
      await page.close();
    }
    return outdated;
  } finally {
    await browser.close();
  }
}

const digestPicture = (/** @type {string} */ path) => digestOf(readFileSync(join(ROOT, path)));

/** @type {import("./step.js").Step} */
export const pictures = {
  async renew() {
    await buildPage();
    const style = digestOfFiles({ files: ["report-ui", "explain/picture"] });
    return visitScreens(async ({ path, shoot }, page, text) => {
      const known = readState().pictures[path];
      if (known?.text === text && known.style === style && known.file === digestPicture(path)) return false;
      const content = await shoot(page);
      if (content.length > MAX_BYTES)
        throw new RenewError(`${path} has ${content.length} bytes, too many for a README`);
      replaceFile(path, content);
      const file = digestPicture(path);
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
