/** The generated pages of docs/: the API reference, and what quotes claims and figures. */
import { apiReference } from "../api-reference.js";
import { BUNDLED_FOLDERS } from "../source-folders.js";
import { generating, loadProduct, readText } from "./step.js";

/** @type {import("./step.js").Step} */
export const docs = {
  files: [...BUNDLED_FOLDERS, "library", "tooling/api-reference.js", "docs"],
  ignored: ["docs/pictures"],

  ...generating(async () => {
    const pages = await apiReference();
    for (const { path, write } of (await loadProduct()).GENERATED_PAGES)
      pages.set(
        path,
        write(() => readText(path)),
      );
    return pages;
  }),
};
