/** Finds the pages of the site and its sidebar in the repository's Markdown. All paths begin at the repository's root. */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join, posix } from "node:path";
import MarkdownIt from "markdown-it";
import { HOME_PAGE, HOME_TEXT } from "./home.js";
import { ROOT } from "./places.js";

const INDEX = "docs/README.md";
export const CHINESE = ".zh-CN.md";

/** The languages in which source files are highlighted, by their extensions. Other files are shown as plain text. */
const LANGUAGES = {
  ".c": "c",
  ".cc": "c",
  ".go": "go",
  ".js": "js",
  ".json": "json",
  ".mjs": "js",
  ".rs": "rust",
  ".ts": "ts",
  ".yaml": "yaml",
  ".yml": "yaml",
};

/**
 * @typedef {object} Page
 * @property {string} path the file or folder that it shows
 * @property {string} text its Markdown
 * @property {string} title
 * @property {readonly Section[]} sections the text before the first `##` heading, and then each such section
 * @property {readonly string[]} pictures
 *
 * @typedef {object} Section
 * @property {string} heading
 * @property {string[]} links the files and folders that it links to
 */

const parser = new MarkdownIt({ html: true });

/**
 * Returns every page that a reader can reach from the home page, the READMEs, the manual or the examples.
 *
 * @returns {ReadonlyMap<string, Page>} by their paths
 * @throws {Error} if a link leads to no file
 */
export function readPages() {
  const pages = new Map();
  const paths = new Set([HOME_PAGE, "README.md", `README${CHINESE}`, ...listManual(), ...listExamples()]);
  for (const path of paths) {
    const page = readPage(path);
    pages.set(path, page);
    for (const link of page.sections.flatMap(({ links }) => links)) paths.add(link);
  }
  return pages;
}

/**
 * Returns the groups of the sidebar: the sections of the manual's index with the pages that they link to, the examples, and
 * the Chinese pages.
 *
 * @param {ReadonlyMap<string, Page>} pages
 * @returns {{ heading: string, pages: Page[] }[]}
 * @throws {Error} if the index lacks a page of the manual
 */
export function groupPages(pages) {
  const [introduction, ...sections] = pages.get(INDEX).sections;
  const examples = listExamples();
  const chinese = [...pages.keys()].filter((path) => path.endsWith(CHINESE));
  const placed = new Set();
  const place = (heading, paths) => {
    const fresh = [...new Set(paths)].filter((path) => path.endsWith(".md") && !placed.has(path));
    for (const path of fresh) placed.add(path);
    return { heading, pages: fresh.map((path) => pages.get(path)) };
  };
  // Each page appears once. The introduction comes last here, because a section is a better place for a page.
  const appended = [place("Examples", examples), place("简体中文", chinese)];
  const named = sections.map(({ heading, links }) => place(heading, links));
  const first = place("Overview", ["README.md", INDEX, ...introduction.links]);
  const missing = listManual().find((path) => !placed.has(path));
  if (missing !== undefined) throw new Error(`the sidebar lacks ${missing}; link to that page in ${INDEX}`);
  return [first, ...named, ...appended].filter((group) => group.pages.length > 0);
}

/**
 * Returns the file or folder that a link on a page names, or undefined for another site or a heading of the same page. As
 * on GitHub, a folder stands for its README.
 *
 * @param {string} folder that of the page
 * @param {string} link
 */
export function resolveLink(folder, link) {
  if (/^([a-z]+:|\/\/|#)/i.test(link)) return undefined;
  const named = decodeURIComponent(link.replace(/[?#].*/, ""));
  const path = posix.join(named.startsWith("/") ? "." : folder, named).replace(/\/$/, "");
  const readme = posix.join(path, "README.md");
  return existsSync(join(ROOT, readme)) ? readme : path;
}

/** Returns the name of the Markdown file from which the generator makes the page for a path. @param {string} path */
export function stagedName(path) {
  if (path === HOME_PAGE) return path;
  if (isFolder(path)) return `${path}/index.md`;
  // A README is the index of its folder, except at the root, where the home page is the index.
  return path.endsWith(".md") ? path.replace(/(?<=\/)README\.md$/, "index.md") : `${path}.md`;
}

/** @param {string} path @returns {Page} */
function readPage(path) {
  const text = readAsMarkdown(path);
  const folder = posix.dirname(stagedName(path));
  const find = (link) => {
    const target = resolveLink(folder, link);
    if (target === undefined) return [];
    if (!target.startsWith("..") && existsSync(join(ROOT, target))) return [target];
    throw new Error(`${path} links to ${link}, which is not in the repository; correct or remove the link`);
  };
  const sections = [{ heading: "", links: [] }];
  const pictures = [];
  let title;
  const tokens = parser.parse(text, {});
  for (const [at, { type, children }] of tokens.entries()) {
    if (type !== "inline") continue;
    const words = children.map(({ content }) => content).join("");
    if (tokens[at - 1].tag === "h1") title ??= words;
    if (tokens[at - 1].tag === "h2") sections.push({ heading: words, links: [] });
    for (const child of children) {
      if (child.type === "link_open") sections.at(-1).links.push(...find(child.attrGet("href")));
      if (child.type === "image") pictures.push(...find(child.attrGet("src")));
    }
  }
  return { path, text, title: title ?? path, sections, pictures };
}

/**
 * A source file becomes a page with its text, and a folder one with its files, so that links to them work without the
 * address of a repository.
 *
 * @param {string} path
 */
function readAsMarkdown(path) {
  if (path === HOME_PAGE) return HOME_TEXT;
  if (isFolder(path)) {
    const items = readdirSync(join(ROOT, path)).map((name) => `- [\`${name}\`](${encodeURIComponent(name)})\n`);
    return `# \`${path}/\`\n\n${items.join("")}`;
  }
  const text = readFileSync(join(ROOT, path), "utf8");
  if (path.endsWith(".md")) return text;
  // The fence must be longer than any in the file.
  const fence = "`".repeat(Math.max(2, ...(text.match(/`+/g) ?? []).map(({ length }) => length)) + 1);
  return `# \`${path}\`\n\n${fence}${LANGUAGES[posix.extname(path)] ?? ""}\n${text.trimEnd()}\n${fence}\n`;
}

function listManual() {
  const names = readdirSync(join(ROOT, "docs"), { recursive: true, encoding: "utf8" });
  return names.flatMap((name) => (name.endsWith(".md") ? `docs/${name.replaceAll("\\", "/")}` : [])).sort();
}

function listExamples() {
  const readmes = readdirSync(join(ROOT, "examples")).map((name) => `examples/${name}/README.md`);
  return readmes.filter((path) => existsSync(join(ROOT, path)));
}

/** @param {string} path */
function isFolder(path) {
  return statSync(join(ROOT, path)).isDirectory();
}
