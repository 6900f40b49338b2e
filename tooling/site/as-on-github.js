/** Makes VitePress read Markdown as GitHub does. Left alone, it would take parts of a page for a template of Vue. */
import { posix } from "node:path";
import { renderMermaidSVG } from "beautiful-mermaid";
import { slug } from "github-slugger";
import readHtmlBlock from "markdown-it/lib/rules_block/html_block.mjs";
import { CHINESE, resolveLink, stagedName } from "./manual.js";

/** Matches the start of any tag other than the few that pages may use. Vue would take `<T>` for a component. */
const OTHER_TAG = /<(?!\/?(?:br|details|summary|kbd|sub|sup)\s*\/?>)/g;

/** Matches characters that fill two columns of a terminal. The style sheet widens them, so that tables in output line up. */
const WIDE = /[\p{Script=Han}\u3000-\u303f\uff01-\uff60]+/gu;

/** @type {import("vitepress").MarkdownOptions} */
export const AS_ON_GITHUB = {
  theme: { light: "github-light-default", dark: "github-dark-default" },
  anchor: { slugify: (title) => slug(title) },
  // These would swallow braces at the end of a line, and turn `:)` into a picture.
  attrs: { disable: true },
  emoji: { shortcuts: {} },
  config(markdown) {
    markdown.disable(["snippet", "toc"]);
    // With the rule of VitePress, any tag at the start of a line begins a block of HTML.
    markdown.block.ruler.at("html_block", readHtmlBlock, { alt: ["paragraph", "reference", "blockquote"] });
    markdown.core.ruler.push("links-to-pages", redirectLinks);

    const { rules } = markdown.renderer;
    const renderHtml = (tokens, at) => tokens[at].content.replaceAll(/<!--[^]*?-->/g, "").replaceAll(OTHER_TAG, "&lt;");
    rules.html_block = renderHtml;
    rules.html_inline = renderHtml;

    const renderCode = rules.fence;
    rules.fence = (tokens, at, ...rest) =>
      tokens[at].info === "mermaid"
        ? drawDiagram(tokens[at].content)
        : renderCode(tokens, at, ...rest).replaceAll(WIDE, '<span class="wide">$&</span>');

    const renderPage = markdown.render.bind(markdown);
    markdown.render = (text, page) => {
      // Vue evaluates what stands between double braces.
      const html = renderPage(text, page).replaceAll(/\{(?=\{)/g, "&#123;");
      // Without the language, a browser may choose the Japanese forms of characters.
      return page.relativePath.endsWith(CHINESE) ? `<div lang="zh-CN">${html}</div>` : html;
    };
  },
};

/** Points each link to a file of the repository at the page that shows this file. */
function redirectLinks({ tokens, env: page }) {
  const links = tokens.flatMap(({ children }) => children ?? []).filter(({ type }) => type === "link_open");
  for (const link of links) {
    const address = link.attrGet("href");
    const target = resolveLink(posix.dirname(page.relativePath), address);
    if (target !== undefined) link.attrSet("href", `/${stagedName(target)}${/#.*/.exec(address)?.[0] ?? ""}`);
  }
}

/** @param {string} source in Mermaid's language */
function drawDiagram(source) {
  // The site must load nothing from other hosts, such as the font that this picture asks for.
  const picture = renderMermaidSVG(source, { muted: "#1f2328", font: "Arial" }).replaceAll(/^\s*@import .*$/gm, "");
  const address = `data:image/svg+xml;base64,${Buffer.from(picture).toString("base64")}`;
  return `<p><img class="diagram" alt="Diagram" src="${address}"></p>\n`;
}
