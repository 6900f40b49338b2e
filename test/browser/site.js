/**
 * Starts `npm run docs` below a path, as on GitHub Pages, and uses the site like a reader: reads the home page, follows every
 * link, searches, and replays a run in the demo.
 */
import { spawn } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { launchChromium, TIMEOUT } from "../../tooling/programs/chromium.js";
import { check } from "../package/tools.js";
import { run } from "../support/run.js";

/** @typedef {import("playwright-core").Page} Page */

const root = join(import.meta.dirname, "../..");
const { description } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));

const PHONE = { width: 390, height: 844 };
const LAPTOP = { width: 1440, height: 900 };

/** Returns the address that the server prints. @param {import("node:stream").Readable} output */
async function readAddress(output) {
  for await (const line of createInterface(output)) {
    console.log(line);
    if (line.startsWith("open: ")) return line.slice("open: ".length);
  }
  throw new Error("npm run docs ended without serving the site");
}

/**
 * Runs in the browser. Fetches all that can be reached from the home page, and finds the links that lead nowhere.
 *
 * @param {string} home
 */
async function crawl(home) {
  const links = [{ from: "", to: home, isLoaded: false }];
  /** The anchors of each file, or undefined if it is missing. */
  const anchors = new Map();
  const broken = [];
  for (const { from, to, isLoaded } of links) {
    const { origin, pathname, hash, protocol } = new URL(to);
    const file = origin + pathname;
    // A reader may follow a link to another host, but a page must not load anything from there.
    if (protocol === "data:" || (origin !== location.origin && !isLoaded)) continue;
    if (file.startsWith(home) && !anchors.has(file)) {
      const response = await fetch(file);
      const isPage = response.headers.get("content-type")?.startsWith("text/html") === true;
      const page = new DOMParser().parseFromString(isPage ? await response.text() : "", "text/html");
      anchors.set(file, response.ok ? [...page.querySelectorAll("[id]")].map(({ id }) => id) : undefined);
      for (const element of page.querySelectorAll("[href], [src]")) {
        const target = element.getAttribute("href") ?? element.getAttribute("src");
        links.push({ from: pathname, to: new URL(target, file).href, isLoaded: element.tagName !== "A" });
      }
    }
    const anchor = decodeURIComponent(hash.slice(1));
    const known = anchors.get(file);
    if (known === undefined || (anchor !== "" && !known.includes(anchor))) broken.push(`${from} links to ${to}`);
  }
  return { files: [...anchors.keys()].map((file) => file.slice(home.length)), links: links.length, broken };
}

/** @param {Page} page @param {string} home */
async function followLinks(page, home) {
  const { files, links, broken } = await page.evaluate(crawl, home);
  check(`${links} links lead to files and anchors of the site`, broken.length === 0, broken.join("\n"));
  const manual = readdirSync(join(root, "docs"), { recursive: true, encoding: "utf8" }).map((name) => `docs/${name}`);
  const wanted = [...manual, "README.md", "README.zh-CN.md", "CONTRIBUTING.md", "examples/etcd/README.md"]
    .filter((path) => path.endsWith(".md"))
    .map((path) => path.replace(/(?<=\/)README\.md$/, "").replace(/\.md$/, ".html"));
  const missing = wanted.filter((file) => !files.includes(file));
  check(`a reader reaches all of ${wanted.length} pages`, missing.length === 0, missing.join("\n"));
}

/** @param {Page} page @param {string} home */
async function readHomePage(page, home) {
  const ways = { "Test a server": "servers", "Test a model": "tutorial", "Choose a design": "choosing-a-design" };
  const linkTo = (/** @type {string} */ name) => page.getByRole("link", { name });
  for (const [name, file] of Object.entries(ways)) {
    const address = await linkTo(name).evaluate((link) => link.href);
    check(`"${name}" leads to its guide`, address === `${home}docs/${file}.html`, address);
  }
  const picture = page.getByRole("img", { name: "The page of a hunt" });
  check("the picture of a hunt has loaded", await picture.evaluate((image) => image.naturalWidth > 0));
  const parts = [page.getByText(description), ...Object.keys(ways).map(linkTo), picture];
  for (const size of [PHONE, LAPTOP]) {
    await page.setViewportSize(size);
    const boxes = await Promise.all(parts.map((part) => part.boundingBox()));
    const fits = boxes.every(
      (box) => box !== null && box.x + box.width <= size.width && box.y + box.height <= size.height,
    );
    check(
      `at ${size.width} px, the sentence, the ways in and the picture are on the first screen`,
      fits,
      JSON.stringify(boxes),
    );
  }
}

/** @param {Page} page */
async function readLongPage(page) {
  await page.setViewportSize(LAPTOP);
  await page.getByRole("link", { name: "Overview" }).click();
  const outline = page.locator(".VPDocAsideOutline .outline-link").first();
  await outline.waitFor({ state: "attached" });
  check(`at ${LAPTOP.width} px, a long page shows its outline`, await outline.isVisible());
  const replay = page.locator(".vp-doc pre", { hasText: "npx faultline replay" });
  const hidden = await replay.evaluate((block) => block.scrollWidth - block.clientWidth);
  check("the output of a command fits beside the outline", hidden === 0, `${hidden} px are hidden`);
}

/** Returns the addresses of the results. @param {Page} page @param {string} words */
async function search(page, words) {
  await page.getByRole("button", { name: "Search" }).click();
  // The box first shows the results of the last search.
  await page.fill("#localsearch-input", "qqqqqq");
  await page.waitForSelector(".no-results");
  await page.fill("#localsearch-input", words);
  await page.waitForSelector("a.result");
  return page.locator("a.result").evaluateAll((results) => results.map(({ href }) => href));
}

/** @param {Page} page */
async function trySearch(page) {
  const chinese = await search(page, "阶段");
  check("a Chinese word is found", chinese[0].includes(".zh-CN.html"), chinese.join("\n"));
  await page.keyboard.press("Escape");

  const option = await search(page, "--shard");
  check("an option is found, not its word", /docs\/(ci|commands)\.html/.test(option[0]), option.join("\n"));
  await page.keyboard.press("Escape");

  const results = await search(page, "Raft");
  const claims = results.filter((address) => address.includes("claim-list"));
  check("the lists of claims do not crowd the results", results.length > 10 && claims.length <= 2, results.join("\n"));
  await page.locator("a.result").first().click();
  await page.waitForURL(results[0]);
  const heading = page.locator(`.vp-doc [id="${decodeURIComponent(new URL(results[0]).hash.slice(1))}"]`);
  const title = await heading.textContent();
  check("the first result of a search for Raft opens a section about it", /raft/i.test(title), title);
}

/** @param {Page} page @param {string} home */
async function mistypeAddress(page, home) {
  const response = await page.goto(`${home}docs/no-such-page`);
  await page.locator(".NotFound a").click();
  await page.waitForURL(home);
  check("a wrong address gets a page that leads home", response.status() === 404, String(response.status()));
}

/** @param {Page} page */
async function tryDemo(page) {
  await page.getByRole("link", { name: "Live demo" }).first().click();
  await page.locator('a[href^="#comparison"]').first().waitFor();
  await page.goto(`${page.url().replace(/#.*/, "")}#comparison?modes=all`);
  await page.locator("td > .hazard-cell[href]").first().click();
  await page.waitForSelector(".story");
  const shown = await page.locator(".run-facts .mono").textContent();
  const { stdout } = await run([process.execPath, "cli/faultline.js", "replay", page.url(), "--json"], root);
  check(
    "a cell of the demo replays with the fingerprint of the command line",
    shown === JSON.parse(stdout).fingerprint,
    shown,
  );
}

const words = ["tooling/site/run.js", "--base", "/faultline/", "--port", "0"];
const server = spawn(process.execPath, words, { cwd: root, stdio: ["ignore", "pipe", "inherit"] });
try {
  const home = await readAddress(server.stdout);
  const browser = await launchChromium();
  try {
    const page = await browser.newPage();
    page.setDefaultTimeout(TIMEOUT);
    /** @type {string[]} */
    const problems = [];
    page.on("pageerror", (error) => problems.push(error.message));
    page.on("console", (message) => {
      if (message.type() === "error") problems.push(message.text());
    });
    page.on("request", (request) => {
      const address = request.url();
      if (!address.startsWith(home) && !/^(blob|data):/.test(address)) problems.push(`requested ${address}`);
    });
    // The button of the search works only once the page's script has run.
    await page.goto(home, { waitUntil: "networkidle" });
    await page.waitForFunction(() => document.querySelector("#app").__vue_app__ !== undefined);
    await followLinks(page, home);
    await readHomePage(page, home);
    await readLongPage(page);
    await trySearch(page);
    await tryDemo(page);
    check("the site shows no error, and loads nothing from elsewhere", problems.length === 0, problems.join("\n"));
    await mistypeAddress(page, home);
  } finally {
    await browser.close();
  }
} finally {
  server.kill();
}
