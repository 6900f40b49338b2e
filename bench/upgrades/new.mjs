// The new build keeps its snapshot as lines, like the log, and converts that of the old build when it starts. The
// variable FLAW plants one mistake:
//
// - escaped-values: the conversion does not decode the values of the old snapshot.
// - removed-early: the conversion removes the old snapshot before the new one is saved.
// - new-message: the build still sends the old form of a message beside its own, but reads only its own.
import { appendFileSync, existsSync, truncateSync, unlinkSync } from "node:fs";
import { isNewer, NO_VERSION, readRecords, replaceFile, serve, sync } from "./quorum.mjs";

const { FLAW } = process.env;
const RECORDS_PER_SNAPSHOT = 25;
const versions = new Map();
const load = (key) => versions.get(key) ?? NO_VERSION;

function saveSnapshot() {
  replaceFile("snapshot.lines", [...versions].map((entry) => JSON.stringify(entry)).join("\n"));
}

function convertSnapshot() {
  const [snapshot] = readRecords("snapshot.json");
  for (const [key, [counter, value]] of Object.entries(snapshot))
    versions.set(key, [counter, FLAW === "escaped-values" ? value : decodeURIComponent(value)]);
  if (FLAW === "removed-early") unlinkSync("snapshot.json");
  saveSnapshot();
  if (FLAW !== "removed-early") unlinkSync("snapshot.json");
}

if (existsSync("snapshot.json")) convertSnapshot();
for (const [key, version] of [...readRecords("snapshot.lines"), ...readRecords("log")])
  if (isNewer(version, load(key))) versions.set(key, version);
appendFileSync("log", "");
sync(".");

let records = 0;
function store(key, version) {
  appendFileSync("log", `\n${JSON.stringify([key, version])}\n`);
  sync("log");
  versions.set(key, version);
  if (++records % RECORDS_PER_SNAPSHOT !== 0) return;
  saveSnapshot();
  truncateSync("log");
}

serve(process.argv.slice(2), {
  load,
  store,
  encodeStore: ([counter, value]) => ({ counter, value, version: [counter, value] }),
  decodeStore: ({ counter = 0, value = null, version }) => (FLAW === "new-message" ? [counter, value] : version),
});
