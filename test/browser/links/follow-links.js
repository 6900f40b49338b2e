/** Follows each link of the screens, and compares the data of its target with what the link and its place name. */
import { readRun, unfold, visit } from "./visit.js";

/** @typedef {import("playwright-core").Page} Page */
/** @typedef {Awaited<ReturnType<typeof listLinks>>[number]} Link */

/** The screens, each with the part that is new on it. */
const SCREENS = {
  "#comparison": "main",
  "#comparison?version=repaired": "main",
  "#comparison?modes=all": "main",
  "#figures": "main",
  "#figures?hazard=partition": ".chart-fates",
  "#figures?hazard=disk-lost": ".chart-fates",
  "#figures?figure=writes-back&design=raft:read-index": ".figure-runs",
  "#figures?figure=lost-writes&design=wal-stream:async": ".figure-runs",
  "#document": "main",
  // Every design misses one of these needs, and so offers the run that shows it.
  "#needs?rpo=0s&rto=1s": "main",
  "#needs?load=200000": ".decision-answer",
  "#needs?system=three-regions": "main",
};

/** @param {import("./run.js").Tools} tools */
export async function followLinks({ same, page, open, address }) {
  await page.goto(address);
  /** @type {Link[]} */
  const links = [];
  for (const [screen, part] of Object.entries(SCREENS)) {
    await visit(page, screen);
    await unfold(page);
    const found = await listLinks(page.locator(part), screen);
    same(`${screen} has links`, found.length > 0, true);
    links.push(...found);
  }
  // In this order, a screen is seldom built anew.
  const targets = [...new Set(links.map(({ href }) => href))].sort();
  // A page uses one processor, so two pages share the list.
  const remaining = targets.values();
  const follow = async (/** @type {Page} */ tab) => {
    for (const href of remaining) {
      await visit(tab, href);
      const target = await readTarget(tab, href);
      for (const link of links.filter((each) => each.href === href)) {
        const named = namedBy(link);
        const seen = Object.keys(named).map((name) => [name, target(name, named[name])]);
        same(`${link.screen}: "${link.text}" at ${href.slice(0, 120)}`, Object.fromEntries(seen), named);
      }
    }
  };
  const second = await open();
  await second.goto(address);
  await Promise.all([page, second].map(follow));
  process.stdout.write(`${links.length} links lead to ${targets.length} addresses\n`);
}

/**
 * Returns the links of a screen, with what their places say about them.
 *
 * @param {import("playwright-core").Locator} part
 * @param {string} screen
 */
function listLinks(part, screen) {
  return part.locator("a[href]").evaluateAll(
    (all, from) =>
      all.map((link) => ({
        screen: from,
        href: String(link.getAttribute("href")),
        text: String(link.textContent).trim(),
        design:
          link.dataset.picked ??
          link.closest("[data-topology]")?.dataset.topology ??
          link.closest("[data-charted]")?.dataset.charted ??
          link.closest("[data-of]")?.dataset.of.split(" ")[1],
        harm: link.dataset.harm,
        isCell: link.matches(".hazard-cell"),
        isInapplicable: link.dataset.severity === "inapplicable",
        figure: link.closest("[data-figure]")?.dataset.figure,
        value: link.closest("[data-figure]") ? link.firstChild.textContent : undefined,
        need: link.closest("[data-need]")?.dataset.need,
        proves: link.closest(".claim-proof")?.closest("[data-claim]").dataset.claim,
        system: link.closest("article").querySelector('select[name="system"]')?.value,
      })),
    screen,
  );
}

/**
 * Returns what the target of a link must show. The address is used only where the link's place does not say it.
 *
 * @param {Link} link
 * @returns {Record<string, unknown>}
 */
function namedBy(link) {
  const { href, text, design, figure, value, system } = link;
  const [screen = "", query] = href.slice(1).split("?");
  const settings = Object.fromEntries(new URLSearchParams(query));
  if (isRun(href)) return namedByRunLink(link, settings["finding"] ?? screen.split("/").slice(8).join("/"));
  if ("claim" in settings) return { claim: /[A-Z]\w*-[\w-]+/.exec(text)?.[0] };
  if (value !== undefined) return { figure, design, value, isInView: true };
  if ("mark" in settings || "figure" in settings) {
    const [id = settings["figure"], marked = settings["design"], variant] = settings["mark"]?.split(" ") ?? [];
    const ofSystem = variant === undefined ? { system: system ?? settings["system"] } : {};
    return { figure: id, design: design ?? marked, ...ofSystem, isInView: true };
  }
  if ("what-if" in settings) return { variant: settings["what-if"] };
  if (screen === "figures") return { system };
  if (screen === "needs") return design === undefined ? { system: settings["system"], fits: true } : { chosen: design };
  return { screen };
}

/** The topics that explain why a need is missed. */
const TOPICS = { lost: "lost-writes", writesBackWithin: "write-return-time" };

/**
 * @param {Link} link
 * @param {string} inAddress the topic
 */
function namedByRunLink({ design, harm, isCell, isInapplicable, need, proves }, inAddress) {
  const ofDesign = design === undefined ? {} : { design };
  // A hazard for replicas does nothing to a design without them, so that run may have no story.
  if (isInapplicable) return ofDesign;
  const topic = TOPICS[/** @type {keyof typeof TOPICS} */ (need)] ?? decodeURIComponent(inAddress);
  // The run of a safe cell has only one story. Every other link must name its topic.
  const about = isCell && topic === "" ? {} : { topic };
  return { ...ofDesign, ...(isCell && { harm }), ...about, hasSteps: true, ...(proves && { claims: proves }) };
}

/** @param {string} href */
function isRun(href) {
  return /^#(m1|run)\//.test(href);
}

/**
 * Returns a function that tells a property of the open screen. Where several values are right, it prefers the wanted one.
 *
 * @param {Page} page
 * @param {string} href
 * @returns {Promise<(name: string, wanted: unknown) => unknown>}
 */
async function readTarget(page, href) {
  /** @type {Record<string, unknown>} */
  const shown = isRun(href) ? await readStory(page) : await readScreen(page);
  return (name, wanted) => (Array.isArray(shown[name]) && shown[name].includes(wanted) ? wanted : shown[name]);
}

/** @param {Page} page */
async function readStory(page) {
  const { topic, harm, steps, ...run } = await readRun(page);
  // The story of a harm is that of a finding, if the design forbids the harm.
  const topics = [topic, harm];
  // A read that misses a lost write is stale too. It stands for the stale reads only if the run has no others.
  const otherReads = await page.locator('.run-others a[href$="/stale-reads"]').count();
  if (harm === "lost-writes" && otherReads === 0) topics.push("stale-reads");
  return { ...run, harm, topic: topics, hasSteps: steps > 0 };
}

/** @param {Page} page */
function readScreen(page) {
  return page.locator("body").evaluate((body) => {
    const find = (/** @type {string} */ selector) => body.querySelector(selector);
    const [figure, design] = find(".figure-runs")?.dataset.of.split(" ") ?? [];
    const mark = find('.chart a[aria-current="true"]') ?? find('.figure[aria-expanded="true"]');
    const box = mark?.getBoundingClientRect();
    return {
      screen: find('.page-nav [aria-current="page"]')?.hash.slice(1).split("?")[0],
      system: find('select[name="system"]')?.value,
      claim: find(".claim.asked")?.dataset.claim,
      figure,
      design,
      value: mark?.querySelector("title")?.textContent.match(/\d.*$/)?.[0],
      isInView: box !== undefined && box.top >= 0 && box.bottom <= body.ownerDocument.defaultView.innerHeight,
      // The page keeps the rows that earlier links have added.
      variant: [...body.querySelectorAll("tr[data-base]")].map(({ dataset }) => dataset.topology),
      chosen: find(".candidate")?.dataset.topology,
      fits: find(".candidate:first-child:not(:has(.bad))") !== null,
    };
  });
}
