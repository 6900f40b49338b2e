/** Opens each tab and one run in the installed Firefox. Puppeteer stays at version 24, because later ones need Node 22. */
import { existsSync } from "node:fs";
import { launch } from "puppeteer-core";
import { TIMEOUT } from "../../tooling/programs/chromium.js";

const RUN = "m1/0/primary-crash/wal-stream:async/1/timeline";

/** Firefox logs the rejection with which host/browser/message-port-drain.ts ends a batch, although a listener handles it. */
const END_OF_BATCH = "Error: end of a batch";

/** For each address, a part of its screen that appears last. Those of the last three need the page's worker. */
const SCREENS = {
  comparison: ".film",
  figures: "main svg",
  needs: ".decision-answer h2",
  document: "main details",
  verdicts: "main h1",
  "lesson?name=election": ".lesson-picture .machine",
  playground: ".live-stage .machine",
  [RUN]: ".row-event",
};

/** @param {import("./classroom.js").Tools} tools */
export async function visitInFirefox({ check, open, address }) {
  const inChromium = await open();
  await inChromium.goto(`${address}#${RUN}`);
  const fingerprint = await inChromium.textContent(".run-facts .mono");
  await inChromium.close();
  const executablePath =
    process.env.FIREFOX ?? ["/usr/bin/firefox-esr", "/usr/bin/firefox"].find((path) => existsSync(path));
  if (executablePath === undefined) throw new Error("no Firefox in /usr/bin: install it, or set FIREFOX to its path");
  const browser = await launch({ browser: "firefox", executablePath, timeout: TIMEOUT, protocolTimeout: TIMEOUT });
  try {
    const [page, version] = [await browser.newPage(), await browser.version()];
    page.setDefaultTimeout(TIMEOUT);
    /** @type {string[]} */
    const errors = [];
    page.on("pageerror", ({ message }) => {
      if (message !== END_OF_BATCH) errors.push(message);
    });
    await page.goto(address);
    await page.waitForSelector("main");
    for (const [screen, part] of Object.entries(SCREENS)) {
      await page.evaluate(goTo, screen);
      await page.waitForSelector(part);
      check(`${version} shows #${screen} without an error`, errors.length === 0, errors);
    }
    const own = await page.$eval(".run-facts .mono", ({ textContent }) => textContent);
    check("the run has the same fingerprint as in Chromium", own === fingerprint, [own, fingerprint]);
  } finally {
    await browser.close();
  }
}

/** Runs in the browser. Resolves once the last screen is gone, whose parts could pass for those of the next. */
function goTo(screen) {
  location.hash = screen;
  return new Promise((resolve) => addEventListener("hashchange", () => resolve(), { once: true }));
}
