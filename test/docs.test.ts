import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, test } from "vitest";
import { LAYERS } from "../.dependency-cruiser.js";

const ROOT = join(import.meta.dirname, "..");
const READMES = ["README.md", "README.zh-CN.md"];
const SOURCE_FOLDERS = Object.keys(LAYERS);
const FOLDERS = [...SOURCE_FOLDERS, "bench", "deploy", "docs", "test", "tooling", "\\.ci", "\\.github"];

function pagesIn(folder: string): string[] {
  const names = readdirSync(join(ROOT, folder), { recursive: true, encoding: "utf8" });
  return names.filter((name) => name.endsWith(".md")).map((name) => `${folder}/${name.replaceAll("\\", "/")}`);
}

const read = (page: string): string => readFileSync(join(ROOT, page), "utf8").replaceAll("\r\n", "\n");

/** Returns a page without its blocks of code, which may name the reader's own files. */
const prose = (page: string): string => read(page).replaceAll(/^ *```[\s\S]*?^ *```/gm, "");

/** Returns the targets of a page's links, except those to other sites. */
function linksOf(page: string): string[] {
  const targets = [
    ...prose(page)
      .replaceAll(/`[^`\n]*`/g, "")
      .matchAll(/\]\(([^)\s]+)\)/g),
  ];
  return targets.map(([, target = ""]) => target).filter((target) => !/^[a-z]+:/.test(target));
}

/** Returns the anchors that GitHub gives to the headings of a page. */
function anchorsOf(page: string): string[] {
  return [...prose(page).matchAll(/^#+ (.*)$/gm)].map(([, title = ""]) =>
    title
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, "")
      .replaceAll(" ", "-"),
  );
}

function leadsSomewhere(page: string, link: string): boolean {
  const [path = "", anchor] = decodeURIComponent(link).split("#");
  const target = path === "" ? page : join(dirname(page), path);
  if (!existsSync(join(ROOT, target))) return false;
  return anchor === undefined || !target.endsWith(".md") || anchorsOf(target).includes(anchor);
}

describe.each([...READMES, "CONTRIBUTING.md", ...["docs", ...SOURCE_FOLDERS].flatMap(pagesIn)])("%s", (page) => {
  test("links only to files and headings that exist", () => {
    expect(linksOf(page).filter((link) => !leadsSomewhere(page, link))).toEqual([]);
  });

  test("names only source paths that exist", () => {
    const named = prose(page).matchAll(new RegExp(`\`((?:${FOLDERS.join("|")})/[\\w./-]*)\``, "g"));
    const paths = [...named].map(([, path = ""]) => path);
    expect(paths.filter((path) => ![".", dirname(page)].some((from) => existsSync(join(ROOT, from, path))))).toEqual(
      [],
    );
  });
});

test.each(READMES)("%s links to every page of the docs", (readme) => {
  // A page that exists in both languages counts once.
  const inEnglish = (page: string): string => page.replace(".zh-CN.md", ".md");
  const linked = new Set(linksOf(readme).map(inEnglish));
  expect(pagesIn("docs").filter((page) => !linked.has(inEnglish(page)))).toEqual([]);
});
