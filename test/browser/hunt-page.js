/** Hunts a server before and after a bug is planted in it, deletes the server, and reads the pages of both hunts. */
import { execFile } from "node:child_process";
import { appendFileSync, cpSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { pattern, saying } from "../support/bundled-saying.js";

/** @typedef {Pick<import("./hazard-table.js").Tools, "check" | "checkAccess" | "open">} Tools */

const root = join(import.meta.dirname, "../..");
const HUNT = [join(root, "cli/faultline.js"), "hunt", ..."--seed 1 --tries 0 --workers 1".split(" ")];
const MARKUP = "<img src=x onerror=alert(1)></template><script>alert(2)</script>";
const BUG = `if (data.size > 0) throw new Error("${MARKUP}");`;

/**
 * @param {Tools} tools
 * @param {string} folder an empty one
 */
export async function readHuntPage(tools, folder) {
  const { check, checkAccess, open } = tools;
  await writePages(tools, folder);
  const { page, problems } = await open();
  page.on("dialog", () => check("a server's output is never executed", false));
  const visit = async (/** @type {string} */ name) => {
    await page.goto(pathToFileURL(join(folder, name)).href);
    await page.waitForSelector(".hunt-dot, .diagram-number");
  };
  const openTimeline = async () => {
    await page.getByRole("link", { name: "Timeline", exact: true }).click();
    await page.waitForSelector(".row-event");
  };

  await visit("failed.html");
  check("the headline counts the findings", (await page.innerText("h1")).startsWith("store.mjs: 1 finding in"));
  check("a server's page has no tabs about other designs", (await page.locator(".page-nav a").count()) === 1);
  check("a crash shows its source line", (await page.textContent(".hunt-source li:last-child code"))?.trim() === BUG);
  check("a crash shows its stack", (await page.innerText(".hunt-stack")).includes("store.mjs:"));
  const steps = await page.locator(".hunt-steps li").count();
  const numbers = await page.locator(".diagram-number").allTextContents();
  const isNumbered = numbers.length === steps && numbers.every((number, place) => number === String(place + 1));
  check("the lanes of a small case have each step of the story", steps > 0 && isNumbered, numbers);
  const [row, mark] = await Promise.all(
    [".hunt-steps li", ".diagram-number"].map((part) => page.locator(`${part}[data-tone="harm"]`).boundingBox()),
  );
  const isLevel = !!row && !!mark && mark.y > row.y && mark.y + mark.height < row.y + row.height;
  check("the number of a step stands in the row of its sentence", isLevel, [row, mark]);
  await page.getByRole("button", { name: "Server's log" }).click();
  check("one click shows the log", (await page.innerText(".hunt-log")).includes(MARKUP));
  check("a server's output stays text", (await page.locator("main img, main script").count()) === 0);
  await checkAccess(page, "the page of a failed hunt");
  await openTimeline();
  await page.reload();
  await page.waitForSelector(".row-event");
  await page.click(".page-nav a");
  await page.getByRole("link", { name: "Animation", exact: true }).click();
  await page.waitForSelector(".story-steps .is-wrong");

  await visit("built-in.html");
  check("a built-in design keeps the lessons and the playground", (await page.locator(".page-nav a").count()) > 1);
  await openTimeline();

  await visit("transactions.html");
  await readTransactions(tools, page);

  await page.setViewportSize({ width: 390, height: 844 });
  await page.emulateMedia({ colorScheme: "dark" });
  for (const name of ["transactions.html", "failed.html", "clean.html"]) {
    await visit(name);
    check(`${name} fits a phone`, (await page.evaluate("document.documentElement.scrollWidth")) === 390);
  }
  check("a run without a finding is plotted", (await page.locator(".hunt-dot").count()) > 0);
  const untested = await page.innerText(".hunt-untested");
  check("a pass says what it did not test", /installSnapshot[^]*a lost disk/.test(untested), untested);
  await checkAccess(page, "the page of a clean hunt");
  await openTimeline();
  check("the pages of hunts caused no errors or requests", problems.length === 0, problems);
  await page.close();
}

/**
 * @param {Tools} tools
 * @param {import("playwright-core").Page} page
 */
async function readTransactions({ check, checkAccess }, page) {
  await page.waitForSelector(".edge-arrow");
  const [columns, ...counts] = await Promise.all(
    ["th b", ".edge-arrow", ".edge-label", "li"].map((part) => page.locator(`.transactions ${part}`).count()),
  );
  const hasEdges = counts.every((count) => count === columns && count >= 2);
  check("each transaction of a cycle has an arrow, its label and its sentence", hasEdges, [columns, counts]);
  const boxesOf = async (/** @type {string} */ part) =>
    Promise.all((await page.locator(part).all()).map((each) => each.boundingBox()));
  const marked = await boxesOf('.statement[data-weight="marked"]');
  const heads = await boxesOf(".edge-arrow path:last-child");
  const touches = heads.every((head) =>
    marked.some(
      (box) =>
        !!head &&
        !!box &&
        head.y > box.y &&
        head.y < box.y + box.height &&
        head.x > box.x - 12 &&
        head.x < box.x + box.width + 2,
    ),
  );
  check("each arrow ends at a marked statement", touches, [heads, marked]);
  const isText = (await page.innerText(".transactions")).includes("<img src=x onerror=alert(1)> \\u202e");
  check("SQL stays text", isText && (await page.locator("main img").count()) === 0);
  await checkAccess(page, "the page of a cycle");
  await page.getByRole("link", { name: "Animation", exact: true }).click();
  await page.waitForSelector(".story .edge-arrow");
}

/**
 * @param {Tools} tools
 * @param {string} folder
 */
async function writePages({ check }, folder) {
  const project = join(folder, "project");
  cpSync(join(root, "cli/project/templates/node-server"), project, { recursive: true });
  const hunt = (/** @type {string} */ words) => huntIn(project, words);

  const store = join(project, "store.mjs");
  appendFileSync(store, "function installSnapshot() { data.clear(); }\n");
  const clean = await hunt("./design.mjs --runs 13 --json");
  const isApart = clean.stderr.endsWith(" out/hunt.html\n") && clean.stdout.endsWith("}\n");
  check("with --json, the path of the page is on standard error", isApart, clean.stderr);
  renameSync(join(project, "out/hunt.html"), join(folder, "clean.html"));

  writeFileSync(store, readFileSync(store, "utf8").replace("await recover();", `$&\n${BUG}`));
  const failed = await hunt("./design.mjs --runs 20");
  const isLast = pattern` · ${saying("story-title-no-start")}.*\n.* out/hunt-\w+.html\n$`.test(failed.stdout);
  check("a hunt ends with its finding and its page", failed.status === 1 && isLast, failed.stdout);
  renameSync(join(project, "out/hunt.html"), join(folder, "failed.html"));

  for (const name of ["weak-database.mjs", "weak-database-design.mjs"])
    cpSync(join(import.meta.dirname, "fixtures", name), join(project, name));
  const raced = await hunt("./weak-database-design.mjs --runs 1 --reporter html=../transactions.html");
  check("a database without isolation fails its first run", raced.status === 1, raced.stdout);

  rmSync(join(project, "out"), { recursive: true });
  writeFileSync(join(project, "out"), "");
  const moved = await hunt("single --runs 1 --reporter html=../built-in.html");
  check("--reporter moves the page", moved.stdout.endsWith(" ../built-in.html\n"), moved.stdout);
  const { status, stdout, stderr } = await hunt("single --runs 1");
  const hasWarned = saying("hunt-page-unwritten").test(stderr) && !stdout.includes("hunt.html");
  check("a page that cannot be written costs only a warning", hasWarned && status === moved.status, stderr);
  rmSync(project, { recursive: true });
}

/**
 * @param {string} cwd
 * @param {string} words
 * @returns {Promise<{ status: number | null, stdout: string, stderr: string }>}
 */
function huntIn(cwd, words) {
  const env = { ...process.env, LC_ALL: "C", NO_COLOR: "1", FORCE_COLOR: undefined, FAULTLINE_HUNT_PAGE: undefined };
  return new Promise((resolve) => {
    const child = execFile(process.execPath, [...HUNT, ...words.split(" ")], { cwd, env }, (_, stdout, stderr) =>
      resolve({ status: child.exitCode, stdout, stderr }),
    );
  });
}
