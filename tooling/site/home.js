/** The home page of the site. It has no file in the repository, where the README takes its place. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "./places.js";

export const HOME_PAGE = "index.md";

/** @type {string} */
export const DESCRIPTION = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")).description;

/** The class `home-page` in the theme's home.css arranges these blocks. */
export const HOME_TEXT = `---
layout: page
pageClass: home-page
sidebar: false
---

# Faultline

${DESCRIPTION}

- [**Test a server** in Node, Python, Java, Go, Rust, C or C++](docs/servers.md)
- [**Test a model** of your protocol, in JavaScript or TypeScript](docs/tutorial.md)
- [**Choose a design** for replication, by measured results](docs/choosing-a-design.md)

![The page of a hunt: a server lost an acknowledged write in a power loss, and numbered steps show why](docs/pictures/hunt.png)
`;
