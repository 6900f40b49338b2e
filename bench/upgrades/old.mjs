// The old build keeps a log, and a snapshot that is one JSON object with escaped values.
import { appendFileSync, truncateSync } from "node:fs";
import { isNewer, NO_VERSION, readRecords, replaceFile, serve, sync } from "./quorum.mjs";

const RECORDS_PER_SNAPSHOT = 25;
const versions = new Map();
const load = (key) => versions.get(key) ?? NO_VERSION;

const [snapshot = {}] = readRecords("snapshot.json");
for (const [key, [counter, value]] of Object.entries(snapshot)) versions.set(key, [counter, decodeURIComponent(value)]);
for (const [key, version] of readRecords("log")) if (isNewer(version, load(key))) versions.set(key, version);
appendFileSync("log", "");
sync(".");

let records = 0;
function store(key, version) {
  appendFileSync("log", `\n${JSON.stringify([key, version])}\n`);
  sync("log");
  versions.set(key, version);
  if (++records % RECORDS_PER_SNAPSHOT !== 0) return;
  const entries = [...versions].map(([each, [counter, value]]) => [each, [counter, encodeURIComponent(value)]]);
  replaceFile("snapshot.json", JSON.stringify(Object.fromEntries(entries)));
  truncateSync("log");
}

serve(process.argv.slice(2), {
  load,
  store,
  encodeStore: (version) => ({ version }),
  decodeStore: ({ version }) => version,
});
