import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { parse } from "yaml";
import { check } from "../package/tools.js";
import { createProject, forgetCases, HUNT_RUNS, ROOT, start } from "./project.js";

const WORKFLOW = join(ROOT, "deploy/github/faultline.yml");
const HUNT_WORKFLOW = join(ROOT, "deploy/github/hunt.yml");
const EVEN_AFTER_A_FAILURE = "${{ !cancelled() }}";

/**
 * Lints all workflows, and runs the commands of the one for users.
 *
 * @param {string} programs the folder with actionlint and shellcheck
 * @param {string} folder an empty folder
 */
export async function checkGitHub(programs, folder) {
  const lint = (/** @type {string[]} */ files, input = "") =>
    spawnSync(join(programs, "actionlint"), ["-shellcheck", join(programs, "shellcheck"), ...files], {
      input,
      encoding: "utf8",
    });
  const own = join(ROOT, ".github/workflows");
  const files = [
    WORKFLOW,
    HUNT_WORKFLOW,
    join(ROOT, "cli/project/templates/workflow.yml"),
    ...readdirSync(own).map((name) => join(own, name)),
  ];
  const linted = lint(files);
  check(`actionlint accepts ${files.length} workflows`, linted.status === 0, linted.stdout + linted.stderr);
  const text = readFileSync(WORKFLOW, "utf8");
  const wrong = lint(["-"], text.replace("needs: shard", "needs: shards"));
  check("actionlint refuses a job that needs an unknown one", wrong.status === 1 && wrong.stdout.includes('"shards"'));

  const { shard, merge } = parse(text).jobs;
  const goesOn =
    shard.strategy["fail-fast"] === false &&
    [shard.steps.at(-1), merge].every((each) => each.if === EVEN_AFTER_A_FAILURE);
  check("a failed shard stops neither the others, nor its upload, nor the merge", goesOn);

  const project = createProject(join(folder, "checkout"));
  const codes = [];
  for (const number of shard.strategy.matrix.shard) {
    codes.push((await runJob(project, shard, { ...shard.env, SHARD: String(number) })).code);
    // Each job has its own checkout.
    forgetCases(project);
  }
  check("one shard of the workflow finds the bug", codes.toSorted((a, b) => a - b).join() === "0,0,0,1", codes.join());
  const summary = join(folder, "summary.md");
  const { code, output } = await runJob(project, merge, { GITHUB_STEP_SUMMARY: summary });
  const written = [summary, join(project, "site/index.html"), join(project, "out/junit.xml")].every(existsSync);
  check(
    "its merge annotates the bug and writes the reports",
    code === 1 && /^::error /m.test(output) && written,
    output,
  );
  await checkNightlyHunt(createProject(join(folder, "hunted")));
}

/** @param {string} project */
async function checkNightlyHunt(project) {
  const { hunt, merge } = parse(readFileSync(HUNT_WORKFLOW, "utf8")).jobs;
  const progress = join(
    project,
    hunt.steps.find((/** @type {any} */ step) => step.uses?.startsWith("actions/cache/save")).with.path,
  );
  const huntPart = async (/** @type {number} */ number) => {
    const cached = `${progress}.${number}`;
    if (existsSync(cached)) renameSync(cached, progress);
    await runJob(project, hunt, { SHARDS: String(hunt.env.SHARDS), SHARD: String(number) });
    renameSync(progress, cached);
    return JSON.parse(readFileSync(cached, "utf8")).state.runs;
  };
  for (const number of hunt.strategy.matrix.shard) await huntPart(number);
  check("a part of the nightly hunt goes on from its cache", (await huntPart(1)) === 2 * HUNT_RUNS);
  const { code, output } = await runJob(project, merge, {});
  // The seeds of a hunt are random, so its few runs may miss the bug, or test nothing.
  check(
    "its merge judges all parts, and writes one page",
    code <= 2 && existsSync(join(project, "out/hunt.html")),
    output,
  );
  rmSync(join(project, "out/2.blob"));
  check("its merge fails without one part", (await runJob(project, merge, {})).code === 254);
}

/**
 * Runs the command of Faultline that a job has.
 *
 * @param {string} project
 * @param {any} job
 * @param {Record<string, string>} environment
 */
async function runJob(project, job, environment) {
  const { run, env } = job.steps.find((/** @type {any} */ step) =>
    /^npx --no-install faultline (run|hunt|merge)/.test(step.run),
  );
  const page = env?.FAULTLINE_HUNT_PAGE && { FAULTLINE_HUNT_PAGE: env.FAULTLINE_HUNT_PAGE };
  const running = start(["bash", "-e", "-c", run], project, {
    HOME: dirname(project),
    npm_config_offline: "true",
    ...page,
    ...environment,
  });
  const [code] = await once(running.child, "close");
  return { code, output: running.output };
}
