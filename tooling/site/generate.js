import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { preview } from "vite";
import { build } from "vitepress";
import { groupPages, readPages, stagedName } from "./manual.js";
import { DEMO, HOME, PUBLISHED, ROOT, STAGED } from "./places.js";

/** Answers a wrong address with the site's own page for it, as GitHub Pages does. */
const NOT_FOUND = {
  name: "not-found",
  configurePreviewServer: (server) => () =>
    server.middlewares.use((request, response, next) => {
      // Vite has already turned the address of a page into the name of its file, and serves that file next.
      const [path] = request.url.split("?");
      if (path.endsWith(".html") && existsSync(join(PUBLISHED, path))) return next();
      response.writeHead(404, { "content-type": "text/html" }).end(readFileSync(join(PUBLISHED, "404.html")));
    }),
};

/**
 * Builds the site.
 *
 * @param {string} base the path at which it will be served, with a slash at both ends
 * @param {string} report the file of the report page
 */
export async function buildSite(base, report) {
  const pages = readPages();
  // The settings group the pages too, but Vite would print a stack with the error.
  groupPages(pages);
  stagePages(pages);
  cpSync(report, join(STAGED, "public", DEMO));
  // VitePress links Vue into the packages of the working directory, unless it is already there.
  process.chdir(HOME);
  await build(HOME, { base });
}

/**
 * Serves the built site to this machine only, and returns its address.
 *
 * @param {string} base
 * @param {number} port the next free one is taken if it is in use
 */
export async function serveSite(base, port) {
  const settings = { configFile: false, root: HOME, base, appType: "mpa", logLevel: "silent", plugins: [NOT_FOUND] };
  const server = await preview({ ...settings, build: { outDir: PUBLISHED }, preview: { host: "localhost", port } });
  return server.resolvedUrls.local[0];
}

/** @param {ReadonlyMap<string, import("./manual.js").Page>} pages */
function stagePages(pages) {
  rmSync(STAGED, { recursive: true, force: true });
  for (const { path, text, pictures } of pages.values()) {
    const file = join(STAGED, stagedName(path));
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
    for (const picture of pictures) cpSync(join(ROOT, picture), join(STAGED, picture));
  }
  // Each page becomes a module that imports Vue.
  symlinkSync(join(HOME, "node_modules"), join(STAGED, "node_modules"), "junction");
}
