import { join } from "node:path";

export const ROOT = join(import.meta.dirname, "../..");
/** The folder with the generator's packages and settings. */
export const HOME = import.meta.dirname;
/** The copies of the pages, under the names that they have on the site. */
export const STAGED = join(ROOT, "out/site/staged");
/** The finished site. */
export const PUBLISHED = join(ROOT, "out/site/html");
/** The name of the report page on the site. */
export const DEMO = "demo.html";
