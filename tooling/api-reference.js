/** Generates docs/api-*.md from the declarations and comments of the public modules. `npm run renew` runs it. */
import { readFileSync } from "node:fs";
import { posix } from "node:path";
import { format } from "oxfmt";
import { exportsOf, firstSentenceOf, kindOf, publicText, usedBy } from "./api-declarations.js";
import { PAGES, RARE_MEMBERS } from "./api-pages.js";
import { MODULE_SOURCES } from "./library-modules.js";

const WIDTH = 120;
const KINDS = ["Functions", "Classes", "Constants", "Types"];

/** @typedef {import("./api-declarations.js").Declaration} Declaration */
/** @typedef {{ module: string, name: string, declaration: Declaration }} Export */

/** Returns the exports of all modules that package.json lists, in the order of the pages. @returns {Export[]} */
function allExports() {
  const { exports } = JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8"));
  const order = Object.keys(PAGES);
  return Object.keys(exports)
    .map((path) => posix.basename(path))
    .filter((module) => module !== "package.json")
    .sort((a, b) => order.indexOf(a) - order.indexOf(b))
    .flatMap((module) => {
      const source = MODULE_SOURCES[module];
      if (source === undefined || !order.includes(module)) throw new Error(`add ${module} to PAGES and MODULE_SOURCES`);
      return [...exportsOf(source)].map(([name, declaration]) => ({ module, name, declaration }));
    });
}

/** @type {(a: Declaration, b: Declaration) => boolean} */
const isSame = (a, b) => a.file === b.file && a.name === b.name;

/** @type {(a: { name: string }, b: { name: string }) => number} */
const byName = (a, b) => a.name.localeCompare(b.name, "en");

/** @param {Export} entry */
function isDescribed({ module, name }) {
  return Object.values(PAGES[module]?.sections ?? {}).some((names) => names.includes(name));
}

/**
 * Returns the one export under which the reference describes or lists a declaration; undefined if no module exports it.
 *
 * @param {Declaration} wanted
 * @param {readonly Export[]} all
 */
function mainExportOf(wanted, all) {
  const exported = all.filter(({ declaration }) => isSame(declaration, wanted));
  return exported.find(isDescribed) ?? exported[0];
}

/**
 * @param {Export} to
 * @param {string} from the module whose page has the link
 */
function linkTo(to, from) {
  const anchor = isDescribed(to) ? to.name : `other-${kindOf(to.declaration)}`;
  return `[\`${to.name}\`](${to.module === from ? "" : `api-${to.module}.md`}#${anchor.toLowerCase()})`;
}

/** @type {(declaration: Declaration, name: string) => string} */
const codeOf = ({ statements }, name) => statements.map((statement) => publicText(statement, name)).join("\n");

/** @param {Export} entry */
function describe({ name, declaration }) {
  const rare = RARE_MEMBERS[declaration.name]?.map((member) => `\`${member}\``);
  return [
    `### ${name}\n\`\`\`ts\n${codeOf(declaration, name)}\n\`\`\``,
    ...(rare === undefined ? [] : [`For rare needs, it also has ${rare.join(", ")}.`]),
  ];
}

/**
 * Returns the sections that list the exports which a module's page does not describe.
 *
 * @param {string} module
 * @param {readonly Export[]} all
 */
function listOtherExports(module, all) {
  const others = all.filter((each) => each.module === module && !isDescribed(each)).sort(byName);
  const mainOf = (/** @type {Export} */ entry) => mainExportOf(entry.declaration, all) ?? entry;
  const shared = others.filter((each) => mainOf(each).module !== module && mainOf(each).name === each.name);
  const lineOf = (/** @type {Export} */ entry) => {
    const main = mainOf(entry);
    const text = main === entry ? firstSentenceOf(entry.declaration) : `The same as ${linkTo(main, module)}.`;
    return `- \`${entry.name}\`: ${text}`;
  };
  const sections = KINDS.flatMap((kind) => {
    const lines = others.filter((each) => !shared.includes(each) && kindOf(each.declaration) === kind).map(lineOf);
    return lines.length === 0 ? [] : [`## Other ${kind.toLowerCase()}`, lines.join("\n")];
  });
  if (shared.length === 0) return sections;
  const links = shared.map((each) => linkTo(mainOf(each), module));
  return [...sections, "## Shared with other modules", `This module also exports ${links.join(", ")}.`];
}

/**
 * Returns the section for the types that a page's descriptions refer to, but that its module does not export.
 *
 * @param {string} module
 * @param {readonly Export[]} all
 */
function listMentionedTypes(module, all) {
  const exported = all.filter((each) => each.module === module);
  const used = exported.filter(isDescribed).flatMap(({ declaration }) => usedBy(declaration));
  /** @type {Declaration[]} */
  const mentioned = [];
  // The loop also visits what it appends, because a type that no module exports may refer to further such types.
  for (const declaration of used) {
    if (exported.some((each) => isSame(each.declaration, declaration))) continue;
    if (mentioned.some((known) => isSame(known, declaration))) continue;
    mentioned.push(declaration);
    if (mainExportOf(declaration, all) === undefined) used.push(...usedBy(declaration));
  }
  if (mentioned.length === 0) return [];
  mentioned.sort(byName);
  const links = mentioned.flatMap((each) => mainExportOf(each, all) ?? []).map((each) => linkTo(each, module));
  const code = mentioned.filter((each) => mainExportOf(each, all) === undefined).map((each) => codeOf(each, each.name));
  return [
    "## Types that this module does not export",
    ...(links.length > 0 ? [`Other modules export ${links.join(", ")}.`] : []),
    ...(code.length > 0 ? [`The following cannot be imported by name.\n\n\`\`\`ts\n${code.join("\n\n")}\n\`\`\``] : []),
  ];
}

/**
 * Returns the page of a module, not yet formatted.
 *
 * @param {string} module
 * @param {import("./api-pages.js").ApiPage} page
 * @param {readonly Export[]} all
 * @throws {Error} if the page names something that the module does not export
 */
export function markdownOf(module, { purpose, guide, essentials, sections }, all) {
  const find = (/** @type {string} */ name) => {
    const found = all.find((each) => each.module === module && each.name === name);
    if (found === undefined) throw new Error(`tooling/api-pages.js: faultline/${module} does not export ${name}`);
    return mainExportOf(found.declaration, all) ?? found;
  };
  const rows = Object.entries(essentials).map(([name, use]) => `| ${linkTo(find(name), module)} | ${use} |`);
  const described = Object.entries(sections).flatMap(([title, names]) => [
    `## ${title}`,
    ...names.map(find).flatMap(describe),
  ]);
  const listed = listOtherExports(module, all);
  const remarks = ["Treat all fields as read-only."];
  if (described.some((text) => /\bDuration\b/.test(text))) remarks.push("A `Duration` is a number of nanoseconds.");
  if (listed.length > 0)
    remarks.push(
      "Less common names are only listed, at the end; your editor shows their whole declarations and comments.",
    );
  return [
    `# API: faultline/${module}`,
    "<!-- Written by tooling/api-reference.js from the comments in the source. Run `npm run renew` to renew it. -->",
    `\`faultline/${module}\` ${purpose}.\n${guide} shows how to use it.`,
    ["| start with | use it to |", "| --- | --- |", ...rows].join("\n"),
    remarks.join("\n"),
    ...described,
    ...listed,
    ...listMentionedTypes(module, all),
  ].join("\n\n");
}

/**
 * Moves a short comment behind its field, and joins the strings of a list or union, to which the formatter gives one
 * line each. The markers around the result keep `npm run format` from undoing this.
 *
 * @param {string} page
 */
function compact(page) {
  const shorter = page
    .replaceAll(/^ +\/\*\* (.*) \*\/\n(.*;)$/gm, (both, comment, field) => {
      const line = `${field} // ${comment}`;
      return line.length <= WIDTH ? line : both;
    })
    .replaceAll(/^(?: +(?:"[^"\n]*",|\| "[^"\n]*";?)\n){2,}/gm, (list) =>
      list.split(/\n(?= )/).reduce((text, line) => {
        const joined = `${text} ${line.trimStart()}`;
        return joined.length - text.lastIndexOf("\n") <= WIDTH ? joined : `${text}\n${line}`;
      }),
    )
    .replaceAll(/^(### .*\n)\n/gm, "$1");
  return `${shorter.replace(/^## /m, "<!-- prettier-ignore-start -->\n\n## ")}\n<!-- prettier-ignore-end -->\n`;
}

/** Returns the text of each page by its path. */
export async function apiReference() {
  /** @type {Map<string, string>} */
  const pages = new Map();
  const all = allExports();
  for (const [module, page] of Object.entries(PAGES)) {
    const path = `docs/api-${module}.md`;
    // The compiler gives each field a line of its own, even in the smallest type.
    const { code, errors } = await format(path, markdownOf(module, page, all), {
      printWidth: WIDTH,
      objectWrap: "collapse",
    });
    if (errors[0] !== undefined) throw new Error(`${path}: ${errors[0].message}`);
    pages.set(path, compact(code));
  }
  return pages;
}
