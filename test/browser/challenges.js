/** Wins each challenge of the playground by clicking, and reads what Raft makes of the same acts. */
import { saying } from "../support/bundled-saying.js";

/** @typedef {Pick<import("./playground.js").Tools, "check" | "checkAccess" | "say" | "open" | "address">} Tools */

/** @param {Tools} tools */
export async function winChallenges({ check, checkAccess, say, open, address }) {
  const { page, problems } = await open();
  const settled = () => page.waitForSelector('.live-stage[aria-busy="false"]');
  /** @param {string} id @param {object} [params] */
  const press = async (id, params) => {
    await page
      .getByRole("button", { name: say(id, params), exact: true })
      .last()
      .click();
    await settled();
  };
  /** The clock stands still between clicks, so the speed of the machine decides nothing. @param {number} seconds */
  const wait = async (seconds) => {
    for (let second = 0; second < seconds; second++) await press("playground-skip");
  };
  /** @param {string} userAction @param {object} params */
  const act = async (userAction, params, seconds = 1) => {
    await press(`user-action-${userAction}`, params);
    await wait(seconds);
  };
  const write = async () => {
    await page.locator(".live-write").click();
    await wait(1);
  };
  /** @param {string} id */
  const begin = async (id) => {
    await page.getByRole("link", { name: say(`challenge-${id}`) }).click();
    await page.getByText(say(`challenge-goal-${id}`)).waitFor();
    await page.getByText(say("challenge-begin")).waitFor();
    await settled();
    await press("playground-pause");
  };
  /** @param {string} what @param {RegExp} explanation */
  const expectWin = async (what, explanation) => {
    const text = await page.locator('.challenge[data-won="true"] [role="status"]').innerText();
    check(`clicks win the challenge to ${what}, and the run explains it`, explanation.test(text), text);
  };
  /** @param {string} button @param {string} reason */
  const expectRaft = async (button, reason) => {
    await press(button);
    const text = await page.locator(".challenge-raft").innerText();
    const isTold = text.includes(say("challenge-raft-not")) && text.includes(say(reason));
    check("one click repeats the acts on Raft, and tells why they do not win there", isTold, text);
  };

  await page.goto(`${address}#playground`);
  await begin("lose-write");
  await press("challenge-hint");
  await press("challenge-steps");
  const hinted = await page.locator(".challenge-hints li").first().innerText();
  check(
    "the hint names the first step like its button",
    hinted === say("user-action-isolate", { host: "node-1" }),
    hinted,
  );
  await act("isolate", { host: "node-1" });
  await write();
  await page.getByText(say("challenge-kept", { node: "node-1", key: "x", value: 1 })).waitFor();
  await act("off", { host: "node-1" });
  await act("promote", { host: "node-2" }, 4);
  await expectWin("lose a write", saying("challenge-lost", { node: "node-1", key: "x", value: 1 }));
  await expectRaft("challenge-repeat", "challenge-guard-majority");
  await checkAccess(page, "a challenge that is won");
  await page.getByRole("link", { name: say("challenge-watch-raft") }).click();
  await page.waitForSelector('.playground .picture[data-colour="blue"]');
  await page.locator(".challenge-guard", { hasText: say("challenge-guard-majority") }).waitFor();
  await page.getByText(say("challenge-not-yet")).waitFor();
  check("the same acts can be watched on Raft, where the page says what protects the data", true);

  await begin("stale-read");
  await write();
  await act("isolate", { host: "node-3" });
  await write();
  await act("read-from", { key: "x", from: "node-3" });
  await expectWin("read a stale value", saying("challenge-stale", { key: "x", value: 2, got: 1, reader: "node-3" }));
  await expectRaft("challenge-repeat-careful", "challenge-guard-confirmed");

  await begin("two-leaders");
  await act("isolate", { host: "node-1" });
  await act("promote", { host: "node-2" }, 4);
  await expectWin("have two leaders", saying("challenge-both-primary", { older: "node-1", newer: "node-2" }));

  await begin("failed-read");
  for (let table = 0; table < 2; table++) {
    await write();
    await act("flush", { host: "primary" });
  }
  await act("read-from", { key: "x", from: "replica-1" });
  await act("compact", { host: "primary" });
  await act("read-from", { key: "x", from: "replica-1" });
  await expectWin("make a read fail", saying("challenge-failed", { node: "replica-1", key: "x" }));
  // The last mark is set by an effect, after the win has been drawn.
  const marks = page.getByRole("img", { name: say("challenge-won") });
  await marks.nth(3).waitFor();
  check("all four are marked as won", (await marks.count()) === 4);
  await page.getByRole("link", { name: say("challenge-story") }).click();
  await page.waitForSelector('.story[data-harm="failed-reads"]');
  check("a win opens as its story", true);

  await page.goto(`${address}#playground?challenge=<b>`);
  await page.getByRole("alert").filter({ hasText: "<b>" }).waitFor();
  check("an unknown challenge is named as text", true);
  check("the challenges caused no errors or requests", problems.length === 0, problems);
  await page.close();
}
