import { attempt } from "./lib/attempt.mjs";

await attempt("counter", "refused", "nothing.mjs", "notes.txt", "settings.json", "refused/common/syntax.js");
const refused = ["of-node", "of-common", "of-json", "typed", "passed-on", "conflict", "assigns", "undeclared", "early"];
await attempt(...refused.map((name) => `refused/${name}.mjs`));
// A second attempt ends in the same way, and runs nothing again.
await attempt("refused/of-node.mjs", "refused/early.mjs");
