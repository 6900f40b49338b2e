/** Checks the stories of the compiled examples. Faultline cannot read their files, so no story may draw their copies. */
import { check } from "../package/tools.js";
import { run } from "../support/run.js";
import { COLUMNS } from "./comparisons.js";

/** @typedef {{ time: number, hosts: string[], wrong: boolean, text: string, causes: object[] }} Step */
/** @typedef {{ title: string, steps: Step[], copies: object | null, omitted: string[] }} Story */

const DESIGNS = ["etcd-raft/flawed.mjs", "etcd-raft/store.wasm", "goleveldb/shared-disk.mjs", "goleveldb/alone.mjs"];
const MAX_LINES = 34;
const MAX_LINES_OF_CAUSE = 8;

/** @param {string} project */
export async function checkStories(project) {
  for (const design of DESIGNS) {
    let stories = 0;
    for (const scenario of Object.values(COLUMNS)) {
      const words = `replay ${scenario} --design ./${design} --seed 1`;
      const command = [process.execPath, "node_modules/faultline/cli/faultline.js", ...words.split(" ")];
      /** @type {{ story: Story | null, events: { time: number, host: string, violation: boolean }[] }} */
      const { story, events } = JSON.parse((await run([...command, "--json", "--all"], project)).stdout);
      if (story === null) continue;
      stories++;
      const { stdout } = await run(command, project);
      // The story stands between the plan and the verdict, which are the first and the last paragraph.
      const text = stdout.trim().split("\n\n").slice(1, -1).join("\n\n");
      const room = MAX_LINES + MAX_LINES_OF_CAUSE * story.steps.flatMap(({ causes }) => causes).length;
      check(`${words} tells a short story`, text.includes(story.title) && text.split("\n").length <= room, stdout);
      check("it has no record of copies", story.copies === null, stdout);
      // The marked step may name a node, but has the time at which a client saw the failure.
      const untraced = story.steps.filter(
        ({ time, hosts, wrong }) =>
          !events.some((event) => event.time === time && (wrong ? event.violation : hosts.includes(event.host))),
      );
      check("each step has its event in the trace", untraced.length === 0, JSON.stringify(untraced));
    }
    check(`${design} has a story`, stories > 0, "no scenario had anything to explain");
  }
}
