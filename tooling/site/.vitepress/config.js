import { AS_ON_GITHUB } from "../as-on-github.js";
import { DESCRIPTION } from "../home.js";
import { groupPages, readPages, stagedName } from "../manual.js";
import { DEMO, PUBLISHED, STAGED } from "../places.js";

/** A page with this comment is found only by the text before its first section. */
const NOT_SEARCHED = "<!-- not searched";

const pages = readPages();
const pagesByName = new Map([...pages.values()].map((page) => [stagedName(page.path), page]));
const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: repository } = process.env;

/** The sidebar takes HTML. */
const asHtml = (text) => text.replaceAll("&", "&amp;").replaceAll("<", "&lt;");

/** Returns the HTML that the search reads for a page. It leaves out source files. */
function renderForSearch(text, page, markdown) {
  if (!pagesByName.get(page.relativePath).path.endsWith(".md")) return "";
  const html = markdown.render(text, page);
  return text.includes(NOT_SEARCHED) ? html.split("<h2")[0] : html;
}

/**
 * Splits a text into words; Chinese has no spaces between them. VitePress copies the source of this function into the site,
 * so it must use nothing else of this file. An option such as `--shard` is a word of its own, or the many pages about shards
 * would crowd it out. The index also gets its parts.
 *
 * @param {string} text
 * @param {string} [field] undefined for a search
 */
function splitWords(text, field) {
  const option = /(?<![\w-])--[a-z][a-z\d-]*/g;
  const rest = field === undefined ? text.replaceAll(option, " ") : text;
  const splitChinese = (run) => [...new Intl.Segmenter("zh", { granularity: "word" }).segment(run)];
  const words = (rest.match(/[\p{L}\p{N}]+/gu) ?? []).flatMap((run) =>
    /\p{Script=Han}/u.test(run) ? splitChinese(run).map(({ segment }) => segment) : run,
  );
  return [...(text.match(option) ?? []), ...words];
}

/** @type {import("vitepress").UserConfig} */
export default {
  title: "Faultline",
  description: DESCRIPTION,
  srcDir: STAGED,
  outDir: PUBLISHED,
  // Without an icon, browsers ask for one at the root of the host, which is not ours on GitHub Pages.
  head: [["link", { rel: "icon", href: "data:," }]],
  // These are examples. The links to files were checked when the pages were read.
  ignoreDeadLinks: "localhostLinks",
  markdown: AS_ON_GITHUB,
  // The index of the search is one large chunk, which is loaded only when a reader searches.
  vite: { build: { chunkSizeWarningLimit: Infinity } },
  themeConfig: {
    nav: [
      { text: "Overview", link: "/README" },
      { text: "Manual", link: "/docs/" },
      // With a target, the browser loads the report itself. VitePress would look for it among its own pages.
      { text: "Live demo", link: `/${DEMO}`, target: "_self" },
      { text: "简体中文", link: "/README.zh-CN" },
    ],
    socialLinks: repository === undefined ? undefined : [{ icon: "github", link: `${server}/${repository}` }],
    sidebar: groupPages(pages).map((group, at) => ({
      text: asHtml(group.heading),
      collapsed: at > 1,
      items: group.pages.map(({ path, title }) => ({ text: asHtml(title), link: `/${stagedName(path)}` })),
    })),
    notFound: {
      title: "No such page",
      quote: "The page may have moved. The search finds it by its words.",
      linkText: "Go to the home page",
    },
    search: {
      provider: "local",
      options: { _render: renderForSearch, miniSearch: { options: { tokenize: splitWords } } },
    },
  },
};
