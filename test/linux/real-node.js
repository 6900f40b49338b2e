/** Runs Node's own executable as a native program, with what the simulated Node refuses. */
import { copyFileSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { check } from "../package/tools.js";
import { UNDECIDED } from "./project.js";

/** @param {import("./project.js").Project} project */
export function checkRealNode(project) {
  const script = join(project.folder, "threaded/store.mjs");
  mkdirSync(join(project.folder, "threaded"));
  copyFileSync(join(import.meta.dirname, "programs/threaded-store.mjs"), script);
  project.compile("threaded/addon.node", "cc -shared -fPIC programs/addon.c");
  const replay = (/** @type {string} */ design) =>
    project.faultline(["replay", "calm-requests", "--design", design, "--seed", "1", "--json"]);

  const refused = replay(project.design(script, { disk: "none" }, "simulated-node"));
  const namesRemedy = refused.status === UNDECIDED && refused.text.includes("docs/languages.md#real-node");
  check("the simulated Node refuses a worker thread, and names real Node", namesRemedy, refused.text.slice(0, 2000));

  const options = { disk: "none", args: ["/app/store.mjs"], hostFolders: [{ path: "threaded", at: "/app" }] };
  const design = project.design(process.execPath, options, "real-node");
  const [first, second] = [replay(design), replay(design)];
  check("real Node serves with a worker thread and a native addon", first.status === 0, first.text.slice(0, 2000));
  const [one, other] = [first, second].map(({ stdout }) => JSON.parse(stdout).fingerprint);
  check("its run repeats", one !== undefined && one === other, `${one} and ${other}`);
}
