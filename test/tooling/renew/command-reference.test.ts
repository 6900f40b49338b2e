// @module-tag slow
import { expect, test } from "vitest";
import { commands } from "../../../cli/commands/all.ts";
import { allOptions } from "../../../terminal/syntax.ts";
import { readPage } from "../../../tooling/manual/pages.js";
import { commandReference } from "../../../tooling/renew/command-reference.ts";

const sectionOf = (page: string, name: string): string =>
  page.split(/^## /m).find((section) => section.startsWith(`${name}\n`)) ?? "";

const all = await Promise.all([...commands.values()].map((load) => load()));

test.each(all)("docs/commands.md has every form and option of $name", (command) => {
  const section = sectionOf(readPage("docs/commands.md"), command.name);
  const [withoutExamples = ""] = section.split("For example, from");
  expect(withoutExamples.match(/^- `faultline /gm)).toHaveLength(command.forms.length);
  const named = new Set(withoutExamples.match(/(?<=--)[\w-]+/g));
  expect([...allOptions(command).keys()].filter((option) => !named.has(option))).toEqual([]);
});

test("an option that many commands share is described once, and each of them links to it", async () => {
  const page = await commandReference(new Map());
  expect(page.match(/^\| `--workers N` /gm)).toHaveLength(1);
  expect(sectionOf(page, "Common options")).toContain("| `--workers N` |");
  expect(sectionOf(page, "hunt")).toMatch(/\(#common-options\):.*`--workers N`/);
});

test("the examples of a command come from the page that uses it most, without their comments", async () => {
  const manual = new Map([
    ["docs/a.md", "# A\nnpx faultline list raft\n"],
    ["docs/b.md", "# B\nnpx faultline list  # the useful names\nnpx faultline list --all\n"],
  ]);
  expect(sectionOf(await commandReference(manual), "list")).toContain(
    "[B](b.md):\n\n- `npx faultline list`\n- `npx faultline list --all`\n",
  );
});
