/** `npm run pictures`: builds the page, and makes the pictures of both READMEs from it. */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { launchChromium } from "../test/browser/chromium.js";
import { buildPage } from "./build-page.js";

/** @typedef {import("playwright-core").Page} Page */

const root = join(import.meta.dirname, "..");
const folder = join(root, "docs/pictures");
const address = pathToFileURL(join(root, "dist/page/report.html")).href;
/** In milliseconds: a frame, and how long the finding stays before the animation begins again. */
const FRAME = 100;
const LAST_FRAME = 4_000;
const MAX_FRAMES = 1_000;
const MAX_BYTES = 1_000_000;

/** The first screen of a page without a report shows the shipped measurements and the recorded runs. @param {Page} page */
async function firstScreen(page) {
  await page.setViewportSize({ width: 1280, height: 900 });
  await page.goto(address);
  const legend = await page.locator(".hazards-legend").boundingBox();
  if (legend === null) throw new Error("the first screen has no table of hazards to end at");
  const height = Math.round(legend.y + legend.height) + 2;
  return page.screenshot({ fullPage: true, animations: "disabled", clip: { x: 0, y: 0, width: 1280, height } });
}

/** Plays the story of the shared disk's card with a clock of its own, so that the frames do not depend on the machine's speed. @param {Page} page */
async function storyFrames(page) {
  await page.setViewportSize({ width: 1280, height: 800 });
  await page.clock.install({ time: 0 });
  await page.goto(address);
  await page.locator('[data-design="shared-disk"] .card-watch').dispatchEvent("click");
  await page.waitForSelector(".story .mark.wrong");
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
  return [...pause, ...frames, ...pause];
}

/** Joins screenshots to an endless animation with one palette, which keeps it small. @param {Buffer[]} frames */
function animatedPng(frames) {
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
      throw new Error("ffmpeg is missing or has failed; on Debian: apt install ffmpeg", { cause: error });
    return readFileSync(file);
  } finally {
    rmSync(dirname(file), { recursive: true });
  }
}

/**
 * @param {string} name
 * @param {Buffer} content
 */
function save(name, content) {
  if (content.length > MAX_BYTES) throw new Error(`${name} has ${content.length} bytes, too many for a README`);
  writeFileSync(join(folder, name), content);
  process.stdout.write(`docs/pictures/${name}: ${Math.round(content.length / 1_000)} kB\n`);
}

await buildPage();
mkdirSync(folder, { recursive: true });
// Coloured edges of letters suit one kind of screen only, and would fill the animation's palette.
const browser = await launchChromium(["--disable-lcd-text"]);
try {
  for (const [locale, suffix] of [
    ["en-GB", ""],
    ["zh-CN", ".zh-CN"],
  ]) {
    const open = () => browser.newPage({ locale: String(locale), colorScheme: "light" });
    save(`first-screen${suffix}.png`, await firstScreen(await open()));
    save(`failure${suffix}.png`, animatedPng(await storyFrames(await open())));
  }
} finally {
  await browser.close();
}
