/** `npm run dev`: serves the report page from its sources, and reloads it when one of them changes. */
import { existsSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { createServer } from "vite";
import { packForPage } from "../files/pack-for-page.js";
import { computeBuildHash } from "./build-hash.js";
import { bundle, JSX, readLessons } from "./build-page.js";

const root = join(import.meta.dirname, "..");
const REPORT = join(root, "out/report.json");

/** The worker takes a second to bundle, so it is kept until a source changes. @type {Promise<string> | undefined} */
let worker;

/** Fills in page.html as a build does, except that Vite serves the program and its styles. */
async function devPage() {
  const hash = computeBuildHash(root);
  worker ??= bundle("report-ui/program.ts", hash).then(({ script }) => packForPage(script));
  /** @type {Readonly<Record<string, string>>} */
  const parts = {
    "{{build}}": hash.slice(0, 7),
    "{{lessons}}": packForPage(readLessons()),
    // Only the worker reads this element here.
    "{{program}}": await worker,
  };
  const report = existsSync(REPORT) ? packForPage(readFileSync(REPORT, "utf8")) : "";
  return (
    readFileSync(join(root, "report-ui/page.html"), "utf8")
      // The policy allows only the scripts and styles of a build.
      .replace(/<meta\s+http-equiv="Content-Security-Policy"[^>]*>/, "")
      .replace('<template id="report">', (start) => start + report)
      .replace(
        "<script>{{loader}}</script>",
        `<script>globalThis.__FAULTLINE_BUILD__ = "${hash}";</script><script type="module" src="/report-ui/program.ts"></script>`,
      )
      .replaceAll(/\{\{[a-z-]+\}\}/g, (name) => parts[name] ?? "")
  );
}

const server = await createServer({
  configFile: false,
  root,
  appType: "custom",
  // As in a build, this rewrites `light-dark()` for the browsers that lack it.
  css: { transformer: "lightningcss" },
  oxc: { jsx: JSX },
  optimizeDeps: { entries: ["report-ui/program.ts"] },
  server: { host: "localhost", watch: { ignored: ["**/dist/**", "**/test/**"] } },
});

// Vite knows only what the page imports, which leaves out the worker's copy, the lessons, the report and page.html.
server.watcher.on("all", (_, path) => {
  const isSource = /\.(tsx?|json|html)$/.test(path) && !relative(root, path).startsWith("out");
  if (!isSource && path !== REPORT) return;
  if (isSource && !path.endsWith(".tsx")) worker = undefined;
  server.ws.send({ type: "full-reload" });
});

server.middlewares.use((request, response, next) => {
  if (request.url?.split("?")[0] !== "/") return next();
  devPage()
    .then((html) => server.transformIndexHtml("/", html))
    .then((html) => response.setHeader("Content-Type", "text/html; charset=utf-8").end(html), next);
});

await server.listen();
server.printUrls();
