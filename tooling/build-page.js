import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, utimesSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { constants, gzipSync } from "node:zlib";
import { packForPage } from "../files/pack-for-page.js";
import { computeBuildHash } from "./build-hash.js";
import { joinLicenses } from "./licenses.js";
import { replaceFolder } from "./replace-folder.js";

const root = dirname(dirname(fileURLToPath(import.meta.url)));

/** The first versions with DecompressionStream, which the page needs to unpack its data. */
const TARGET = ["chrome105", "firefox113", "safari16.4"];

const LICENSES = "licenses.md";

export const JSX = /** @type {const} */ ({ runtime: "automatic", importSource: "preact" });

/**
 * Bundles the report page into dist/page/report.html: a single file that contains its styles and program, and a
 * placeholder for a report's data. Commands read it from report.html.gz, and the package has only that copy.
 */
export async function buildPage() {
  const start = new Date();
  const hash = computeBuildHash(root);
  const page = await bundle("report-ui/program.ts", hash);
  const loader = await bundle("report-ui/loader.ts", hash);
  const licenses = joinLicenses([page, loader].map((part) => part.licenses));
  const html = assemble(readFileSync(join(root, "report-ui/page.html"), "utf8"), hash, {
    ...page,
    licenses: `# Faultline\n\n${readFileSync(join(root, "LICENSE"), "utf8")}\n${licenses}`,
    loader: loader.script,
  });
  await replaceFolder(join(root, "dist/page"), async (folder) => {
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, "report.html"), html);
    // Most of the page is Base64. Short matches in it are chance, and cost more bits than they save.
    writeFileSync(join(folder, "report.html.gz"), gzipSync(html, { strategy: constants.Z_FILTERED }));
    writeFileSync(join(folder, LICENSES), licenses);
    // Date the page back to when it was begun, so that sources changed in the meantime count as newer.
    utimesSync(join(folder, "report.html.gz"), start, start);
  });
}

/**
 * @typedef {object} Bundle
 * @property {string} script
 * @property {string} style
 * @property {string} licenses those of the packages in the script, as Markdown with a section for each
 */

/**
 * @param {string} entry
 * @param {string} hash the build's hash
 * @returns {Promise<Bundle>} one classic script and the style sheets that it imports
 */
export async function bundle(entry, hash) {
  const { build } = await import("vite");
  const built = await build({
    configFile: false,
    root,
    logLevel: "silent",
    define: {
      __FAULTLINE_BUILD__: JSON.stringify(hash),
      "process.env.NODE_ENV": JSON.stringify("production"),
    },
    oxc: { jsx: JSX },
    build: {
      write: false,
      target: TARGET,
      modulePreload: false,
      cssCodeSplit: false,
      assetsInlineLimit: 0,
      license: { fileName: LICENSES },
      rolldownOptions: {
        input: join(root, entry),
        output: { format: "iife", entryFileNames: "program.js", codeSplitting: false },
      },
    },
  });
  const [{ output }] = /** @type {[import("vite").Rolldown.RolldownOutput]} */ (Array.isArray(built) ? built : [built]);
  const script = output.flatMap((part) => (part.type === "chunk" ? [part.code] : []));
  const assets = (/** @type {string} */ ending) =>
    output
      .flatMap((part) => (part.type === "asset" && part.fileName.endsWith(ending) ? [String(part.source)] : []))
      .join("\n");
  if (script.length !== 1) throw new Error(`${entry} became ${script.length} scripts rather than one`);
  return { script: /** @type {string} */ (script[0]), style: assets(".css"), licenses: assets(LICENSES) };
}

/**
 * @param {string} html
 * @param {string} hash the build's hash
 * @param {Bundle & { readonly loader: string }} programs
 */
function assemble(html, hash, { script, style, licenses, loader }) {
  // Escape these, because an HTML parser recognises them even inside a JavaScript string.
  const starter = loader.replaceAll(/<(?=\/script|!--)/gi, "\\x3C");
  const sheet = style.trim();
  const parts = {
    "{{build}}": hash.slice(0, 7),
    "{{loader-hash}}": hashOf(starter),
    "{{program-hash}}": hashOf(script),
    "{{style-hash}}": hashOf(sheet),
    "{{style}}": sheet,
    "{{program}}": packForPage(script),
    "{{loader}}": starter,
    // Users publish the page alone, so it carries the notices, as text that can be read without running it.
    "{{licenses}}": licenses.replaceAll("&", "&amp;").replaceAll("<", "&lt;"),
    "{{lessons}}": packForPage(readLessons()),
  };
  // Replace all placeholders in one pass, so that text which looks like one in an inserted part stays as it is.
  return html.replaceAll(/\{\{[a-z-]+\}\}/g, (name) => parts[/** @type {keyof typeof parts} */ (name)] ?? name);
}

/** Returns the lessons as a JSON list, in the order of their index. */
export function readLessons() {
  const folder = join(root, "report-ui/lesson/lessons");
  const read = (/** @type {string} */ name) =>
    /** @type {unknown} */ (JSON.parse(readFileSync(join(folder, name), "utf8")));
  const names = /** @type {string[]} */ (read("index.json"));
  return JSON.stringify(names.map((name) => read(`${name}.json`)));
}

/** @param {string} text */
function hashOf(text) {
  return `'sha256-${createHash("sha256").update(text).digest("base64")}'`;
}

if (process.argv[1] !== undefined && pathToFileURL(process.argv[1]).href === import.meta.url) await buildPage();
