/** The generated pages of docs/: the references, the list of metrics, what quotes claims and figures, and seeds. */
import { cpSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { bundleForNode } from "../programs/bundle-for-node.js";
import { withDescription, withIntroduction } from "./introduction.js";
import { generateApiPages } from "./sample.js";
import { COMMAND_INPUTS, generating, loadProduct, readText, ROOT, withPart } from "./step.js";
import { unsupportedReference } from "./unsupported-reference.js";

const METRICS = "docs/json.md";
const DESIGNS = "docs/designs.md";
const OWN_TESTS = "docs/own-tests.md";
const COMMAND_REFERENCE = "tooling/renew/command-reference.ts";
const TEMPLATES = "cli/project/templates";

/** @returns {Promise<typeof import("./command-reference.ts")>} */
async function loadCommandReference() {
  const folder = mkdtempSync(join(tmpdir(), "faultline-commands-"));
  process.once("exit", () => rmSync(folder, { recursive: true }));
  // The help of `init` lists the templates, which that command looks for beside dist/, as in the installed package.
  cpSync(join(ROOT, TEMPLATES), join(folder, TEMPLATES), { recursive: true });
  return import(pathToFileURL(await bundleForNode(join(ROOT, COMMAND_REFERENCE), join(folder, "dist"))).href);
}

/** @type {import("./step.js").Step} */
export const docs = {
  inputs: {
    sample: [...COMMAND_INPUTS.sample, "api"],
    files: [
      ...COMMAND_INPUTS.files,
      COMMAND_REFERENCE,
      "tooling/renew/setting-table.ts",
      "tooling/renew/unsupported-reference.js",
      "tooling/renew/unsupported-tables.ts",
      "package.json",
      "README.md",
      "README.zh-CN.md",
      "docs",
    ],
    ignored: [...COMMAND_INPUTS.ignored, "docs/pictures"],
  },

  ...generating(async () => {
    const pages = await generateApiPages();
    const { GENERATED_PAGES, listMetrics, renewSeeds, collectUnsupported, tabulateSettings } = await loadProduct();
    pages.set("docs/unsupported.md", unsupportedReference(collectUnsupported()));
    pages.set(DESIGNS, withPart(readText(DESIGNS), "settings", tabulateSettings()));
    pages.set(METRICS, withPart(readText(METRICS), "metrics", listMetrics({ forClaims: false })));
    pages.set(OWN_TESTS, withPart(readText(OWN_TESTS), "metrics", listMetrics({ forClaims: true })));
    for (const { path, write } of GENERATED_PAGES)
      pages.set(
        path,
        write(() => readText(path)),
      );
    for (const name of readdirSync(new URL("../../docs", import.meta.url), { recursive: true, encoding: "utf8" })) {
      const path = `docs/${name}`;
      if (name.endsWith(".md")) pages.set(path, await renewSeeds(pages.get(path) ?? readText(path)));
    }
    const { commandReference } = await loadCommandReference();
    // This page comes after the others of docs/, because it quotes their commands with the renewed seeds.
    pages.set("docs/commands.md", await commandReference(pages));
    pages.set("README.md", withIntroduction(readText("README.md"), "en"));
    pages.set("README.zh-CN.md", withIntroduction(readText("README.zh-CN.md"), "zh-CN"));
    return pages.set("package.json", withDescription(readText("package.json")));
  }),
};
