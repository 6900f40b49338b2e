/** Writes the template of each installed server, and runs it. The guide docs/databases.md runs the template `web-app`. */
import { delimiter, dirname } from "node:path";
import { fromCondaForge } from "../../tooling/programs/conda-forge.js";
import { check } from "../package/tools.js";

const ALL = ["hot-key", "counter", "set", "bank", "list-append"];
/** Debian 12's NATS has a bug that loses concurrent updates of counters and sets. */
const SCENARIOS = { redis: ALL, etcd: ALL, nats: ["hot-key"], postgresql: ALL };

/** @param {import("./project.js").Project} project */
export function checkServerTemplates(project) {
  const etcd = dirname(fromCondaForge(["etcd=3.4.16"], "etcd"));
  const env = { PATH: [process.env["PATH"], etcd].join(delimiter) };
  for (const [template, scenarios] of Object.entries(SCENARIOS)) {
    const folder = `template-${template}`;
    const written = project.faultline(["init", folder, "--template", template], { env });
    const run = ["run", ...scenarios, "--design", `./${folder}/design.mjs`, "--seeds", "1"];
    const { status, text } = project.faultline(run, { env });
    check(`the template ${template} keeps its promises`, status === 0, written.text + text);
  }
}
