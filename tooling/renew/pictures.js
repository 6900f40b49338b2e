/** The pictures of both READMEs, which are screenshots of the page without a report. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { launchChromium } from "../programs/chromium.js";
import { buildPage } from "../build-page.js";
import { digestOf, digestOfFiles, readState, RenewError, replaceFile, ROOT, updateState } from "./step.js";
import { BUNDLED_FOLDERS } from "../source-folders.js";

/** @typedef {import("playwright-core").Page} Page */

const address = pathToFileURL(join(ROOT, "dist/page/report.html")).href;
/** In milliseconds: a frame, and how long the finding stays before the animation begins again. */
const FRAME = 100;
const LAST_FRAME = 4_000;
const MAX_FRAMES = 1_000;
const MAX_BYTES = 1_000_000;

/** Turns off the coloured edges of letters, which suit only one kind of screen and would fill a picture's palette. */
export const launchForScreenshots = () => launchChromium(["--disable-lcd-text"]);

/** Opens the first screen, which shows the shipped measurements and the recorded runs. @param {Page} page */
async function openFirstScreen(page) {
  await page.setViewportSize({ width: 1280, height: 900 });
  await page.goto(address);
  await page.waitForSelector(".comparison .links");
}

/** @param {Page} page */
async function shootFirstScreen(page) {
  const links = await page.locator(".comparison .links").boundingBox();
  if (links === null) throw new Error("the first screen has no links to end at");
  const height = Math.round(links.y + links.height) + 16;
  const clip = { x: 0, y: 0, width: 1280, height };
  return encodePng([await page.screenshot({ fullPage: true, animations: "disabled", clip })]);
}

/** @param {Page} page */
async function openCharts(page) {
  await page.setViewportSize({ width: 1100, height: 900 });
  await page.goto(`${address}#figures`);
  await page.waitForSelector(".chart-fates");
}

/** Returns the chart of what became of each write in a crash. @param {Page} page */
async function shootChart(page) {
  const chart = await page.locator(".chart-fates").boundingBox();
  if (chart === null) throw new Error("the page has no chart of writes");
  const clip = { x: 0, y: Math.round(chart.y) - 20, width: 1100, height: Math.round(chart.height) };
  return encodePng([await page.screenshot({ fullPage: true, clip })]);
}

/** Opens the story of a failed read with a clock of its own, so that the frames do not depend on the machine's speed. @param {Page} page */
async function openStory(page) {
  await page.setViewportSize({ width: 1280, height: 800 });
  await page.clock.install({ time: 0 });
  await page.goto(address);
  await page
    .locator('[data-topology="shared-disk:as-written"] [data-harm="failed-reads"]')
    .first()
    .dispatchEvent("click");
  await page.waitForSelector(".story .mark.wrong");
}

/** Plays the story, and returns it as an animation. @param {Page} page */
async function shootStory(page) {
  await page.clock.pauseAt(3_600_000);
  const play = page.locator(".story-controls .primary");
  const stopped = await play.textContent();
  await play.dispatchEvent("click");
  const frames = [];
  do {
    await page.clock.runFor(FRAME);
    frames.push(await page.screenshot({ animations: "disabled" }));
    if (frames.length > MAX_FRAMES) throw new Error("the story does not end");
  } while ((await play.textContent()) !== stopped);
  // Begin with the finding as well: some viewers show only the first frame.
  const finding = await page.screenshot({ animations: "disabled" });
  const pause = Array.from({ length: LAST_FRAME / 2 / FRAME }, () => finding);
  return encodePng([...pause, ...frames, ...pause]);
}

/** One palette keeps a picture small. Several frames become an endless animation. @param {Buffer[]} frames */
export function encodePng(frames) {
  // ffmpeg writes the number of frames last, so it cannot write to a pipe.
  const file = join(mkdtempSync(join(tmpdir(), "faultline-pictures-")), "animation.png");
  const input = ["-f", "image2pipe", "-framerate", String(1_000 / FRAME), "-i", "-"];
  const palette = ["-filter_complex", "split[a][b];[a]palettegen[p];[b][p]paletteuse=dither=none"];
  const output = ["-f", "apng", "-plays", "0", "-compression_level", "9", "-pred", "none", file];
  try {
    const { error, status } = spawnSync("ffmpeg", ["-loglevel", "error", ...input, ...palette, ...output], {
      input: Buffer.concat(frames),
      stdio: ["pipe", "inherit", "inherit"],
    });
    if (status !== 0)
      throw new RenewError("ffmpeg is missing or has failed; on Debian: apt install ffmpeg", { cause: error });
    return readFileSync(file);
  } finally {
    rmSync(dirname(file), { recursive: true });
  }
}

const PICTURES = [
  { name: "first-screen", open: openFirstScreen, shoot: shootFirstScreen },
  { name: "chart", open: openCharts, shoot: shootChart },
  { name: "failure", open: openStory, shoot: shootStory },
].flatMap(({ name, ...steps }) => [
  { path: `docs/pictures/${name}.png`, locale: "en-GB", ...steps },
  { path: `docs/pictures/${name}.zh-CN.png`, locale: "zh-CN", ...steps },
]);

/**
 * Reads the page's words. Pixels cannot be compared, because they depend on the machine's fonts, and so may the labels of
 * drawings. It is given as text, because it uses names that exist only in browsers.
 */
const READ_TEXT = `(() => {
  const main = document.querySelector("main").cloneNode(true);
  for (const hidden of main.querySelectorAll("svg, details:not([open]) > :not(summary)")) hidden.remove();
  return main.textContent;
})()`;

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
      if (await visit(picture, page, digestOf(String(await page.evaluate(READ_TEXT))))) outdated.push(picture.path);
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
