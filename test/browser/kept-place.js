/** Leaves a screen and comes back to it, by Back, by a reload, or after changing the language. */

/** @typedef {import("./classroom.js").Tools} Tools */

/** A failover loses x = 1. The reader then writes x again, and reads the new value. */
const OVERWRITTEN_LOSS = [
  "540064471.write.x",
  "553830361.isolate.node-1",
  "1123377879.write.x",
  "1523377880.off.node-1",
  "2023377881.operate.node-2.promote",
  "3423409042.read.x",
  "5594637270.write.x",
  "6731127031.read.x",
].join("_");

/** @param {Tools} tools */
export async function keepWin({ check, say, open, address }) {
  const page = await open();
  await page.goto(`${address}#playground?challenge=lose-write&design=wal-stream:async&did=${OVERWRITTEN_LOSS}`);
  await page.waitForSelector('.challenge-status [role="status"] b');
  check("a win outlasts a later write of its key", await page.isVisible('.challenge[data-won="true"]'));
  const harm = await page.getAttribute(".live-verdict section", "data-harm");
  check("and the verdict beside it names the same loss", harm === "lost-writes", harm);
  const stars = page.getByRole("img", { name: say("challenge-won") });
  await stars.waitFor();
  await page.goto(`${address}#playground`);
  await page.reload();
  await page.waitForSelector(".challenge-list");
  check("a reload keeps its star", (await stars.count()) === 1);
  await page.close();
}

/** @param {Tools} tools */
export async function keepKeys({ check, open, address }) {
  const page = await open();
  await page.goto(`${address}#lesson?name=write-path`);
  const step = () => page.getAttribute(".lesson-slide[data-step]", "data-step");
  for (const [choice, key, language] of [
    ['.page-choices label[lang="zh-CN"]', "ArrowRight", "zh-CN"],
    ['.page-choices label[lang="en"]', "ArrowLeft", "en"],
    [".page-choices button >> nth=0", "Space", "en"],
  ]) {
    const before = await step();
    await page.click(choice);
    await page.keyboard.press(key);
    const [after, shown] = [await step(), await page.getAttribute("html", "lang")];
    check(`after a click in the header, ${key} changes the slide`, after !== before && shown === language, [
      after,
      shown,
    ]);
  }
  await page.close();
}

/** @param {Tools} tools */
export async function keepFolds({ check, open, address }) {
  const page = await open();
  const look = () =>
    page.evaluate(() => JSON.stringify([[...document.querySelectorAll("details")].map(({ open }) => open), scrollY]));
  await page.goto(`${address}#document`);
  await page.locator("details > summary").last().click();
  await page.locator("details[open] details > summary").last().click();
  await page.waitForSelector("details[open] details[open] > :not(summary)");
  const before = await look();
  // A real click would first scroll up to the header.
  await page.dispatchEvent('.page-nav a[href^="#lesson"]', "click");
  await page.waitForSelector(".lesson-list a");
  for (const [way, go] of Object.entries({ Back: () => page.goBack(), "a reload": () => page.reload() })) {
    await go();
    await page.waitForSelector("details[open] details[open] > :not(summary)");
    check(`${way} keeps the open folds and the scroll position`, (await look()) === before, [before, await look()]);
  }
  await page.close();
}

/** @param {Tools} tools */
export async function keepPeriod({ check, open, address }) {
  const page = await open();
  await page.goto(`${address}#m1/0/primary-crash/wal-stream:async/1/timeline?level=distinct&period=0-9000000000`);
  await page.getByRole("search").locator("input").fill("starts again");
  await page.keyboard.press("Enter");
  await page.waitForURL(/follow=/);
  await page.reload();
  await page.locator(".row-event", { hasText: "starts again" }).first().waitFor();
  check("a search finds the words of a row, and keeps the period", await page.isVisible(".timeline-period"));
  await page.close();
}
