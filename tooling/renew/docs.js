/** The generated pages of docs/: the API reference, the list of metrics, what quotes claims and figures, and seeds. */
import { readdirSync } from "node:fs";
import { apiReference } from "../api-reference.js";
import { BUNDLED_FOLDERS } from "../source-folders.js";
import { generating, loadProduct, readText, withPart } from "./step.js";

const METRICS = "docs/metrics.md";

/** @type {import("./step.js").Step} */
export const docs = {
  files: [...BUNDLED_FOLDERS, "tooling/api-reference.js", "docs"],
  ignored: ["docs/pictures"],

  ...generating(async () => {
    const pages = await apiReference();
    const { GENERATED_PAGES, listMetrics, renewSeeds } = await loadProduct();
    pages.set(METRICS, withPart(readText(METRICS), "metrics", listMetrics()));
    for (const { path, write } of GENERATED_PAGES)
      pages.set(
        path,
        write(() => readText(path)),
      );
    for (const name of readdirSync(new URL("../../docs", import.meta.url), { recursive: true, encoding: "utf8" })) {
      const path = `docs/${name}`;
      if (name.endsWith(".md")) pages.set(path, await renewSeeds(pages.get(path) ?? readText(path)));
    }
    return pages;
  }),
};
