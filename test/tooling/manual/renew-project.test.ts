// @module-tag posix
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { isFailingHunt } from "../../../tooling/manual/hunts.js";
import { HAND_WRITTEN, readPage } from "../../../tooling/manual/pages.js";
import { renewProject } from "../../../tooling/manual/renew-project.js";
import { stepsOf } from "../../../tooling/manual/steps.js";

/** Stands for `npx faultline hunt DESIGN --seed N`. Seed 2 finds a crash, seeds 3 and 5 a lost write, and others nothing. */
const HUNT = `#!/bin/sh
case $5 in 2) finding=node-crashed ;; 3 | 5) finding=lost-write ;; *) exit 0 ;; esac
mkdir -p cases
echo '{ "shows": { "finding": "'$finding'" } }' > cases/blackouts-$5.json
echo "Found with seed $5, and saved as cases/blackouts-$5.json"
exit 1
`;

async function renew(page: string) {
  const home = mkdtempSync(join(tmpdir(), "faultline-renew-project-"));
  onTestFinished(() => rmSync(home, { recursive: true }));
  writeFileSync(join(home, "npx"), HUNT, { mode: 0o755 });
  return {
    home,
    ...(await renewProject(page, { home, variables: { PATH: [home, process.env["PATH"]].join(delimiter) } })),
  };
}

const block = (language: string, code: string): string => `\`\`\`${language}\n${code}\n\`\`\`\n\n`;

function guideWith(seed: number, comment: string, saved = seed): string {
  return [
    block("sh", `npx faultline hunt ./design.mjs --seed ${seed} --runs 9  # ${comment}`),
    block("text", `Found with seed ${seed}, and …`),
    block("sh", `cat cases/blackouts-${saved}.json`),
    block("text", "shows"),
    "After the repair:\n\n",
    block("sh", `npx faultline hunt ./design.mjs --seed ${seed} --runs 9`),
  ].join("");
}

test("a hunt that still fails keeps its seed", async () => {
  const page = guideWith(5, "lost-write; exits with 1");
  expect(await renew(page)).toEqual({ home: expect.any(String) as unknown, text: page });
});

test("a hunt that passes gets the first seed that fails, and the rest of the page gets its seed and case", async () => {
  expect((await renew(guideWith(7, "exits with 1"))).text).toBe(guideWith(2, "exits with 1"));
});

test("a hunt must show the finding that its comment names, and other findings leave no case", async () => {
  const { text, home } = await renew(guideWith(2, "lost-write; exits with 1"));
  expect(text).toBe(guideWith(3, "lost-write; exits with 1"));
  expect(readdirSync(join(home, "cases"))).toEqual(["blackouts-3.json"]);
});

test("a case is renamed if the same seed finds it in another run", async () => {
  expect((await renew(guideWith(5, "exits with 1", 8))).text).toBe(guideWith(5, "exits with 1"));
});

test("a hunt for which no seed is found is named, and stays as it is", { tags: ["slow"] }, async () => {
  const page = guideWith(7, "divergence; exits with 1");
  expect(await renew(page)).toMatchObject({ text: page, problem: expect.stringContaining("--seed 7") as unknown });
});

test("a line that cannot be renewed is named, and what stands before it is renewed", async () => {
  const pageWith = (word: string): string =>
    block("sh", "echo the data is safe") + block("text", `the data ${word} safe`) + block("text", "a write was lost");
  const { text, problem } = await renew(pageWith("was"));
  expect(text).toBe(pageWith("is"));
  expect(problem).toContain("a write was lost");
});

test("an indented excerpt stays indented, and generated parts are left alone", async () => {
  const generated = `<!-- generated: table -->\n${block("text", "not this output")}<!-- end -->\n\n`;
  const pageWith = (word: string): string =>
    generated +
    (block("sh", "echo the data is safe") + block("text", `the data ${word} safe`)).replaceAll(/^(?=.)/gm, "  ");
  expect((await renew(pageWith("was"))).text).toBe(pageWith("is"));
});

test("a whole output is replaced, unless only a duration differs", async () => {
  const pageWith = (shown: string): string =>
    `${block("sh", 'echo "met   (2.0 s)"')}<!-- output -->\n\n${block("text", shown)}`;
  expect((await renew(pageWith("missed   (1.3 s)"))).text).toBe(pageWith("met   (2.0 s)"));
  expect((await renew(pageWith("met   (1.3 s)"))).text).toBe(pageWith("met   (1.3 s)"));
});

test("every hunt of the manual that must fail is written so that its seed can be renewed", () => {
  const hunts = HAND_WRITTEN.flatMap((page) => stepsOf(readPage(page)))
    .flatMap((step) => (step.kind === "run" ? step.commands : []))
    .filter(({ command, status }) => status === 1 && command.includes("faultline hunt "));
  expect(hunts.length).toBeGreaterThan(0);
  expect(hunts.filter(({ command }) => !isFailingHunt(command))).toEqual([]);
});
