/** Checks clusters whose nodes run different programs, in different runtimes. */
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { check } from "../package/tools.js";
import { pattern, saying } from "../support/bundled-saying.js";

/** @param {string} appendfsync */
function createAdapter(appendfsync) {
  return `import { serverDesign } from "faultline/server";
  export default serverDesign("./proxy.mjs", {
    nodes: ["proxy", "db"],
    programs: { db: "/usr/bin/redis-server" },
    clients: ["proxy"],
    port: ({ id }) => (id === "proxy" ? 7379 : undefined),
    args: ({ id }) => (id === "db" ? ["/etc/redis.conf"] : []),
    files: { "/etc/redis.conf": "protected-mode no\\ndir /data\\nappendonly yes\\nappendfsync ${appendfsync}" },
    fileSystem: "ext4",
    async read({ key }, { redis }) {
      const { value, error } = await redis("GET", key);
      if (error === undefined) return { ok: true, value };
    },
    async write({ key, value }, { redis }) {
      if ((await redis("SET", key, value)).error === undefined) return { ok: true };
    },
  });`;
}

/** @param {import("./project.js").Project} project */
export function checkProxy(project) {
  copyFileSync(join(import.meta.dirname, "programs/proxy.mjs"), join(project.folder, "proxy.mjs"));
  const hunt = (/** @type {string} */ appendfsync, /** @type {number} */ runs) => {
    writeFileSync(join(project.folder, "proxied.mjs"), createAdapter(appendfsync));
    const limits = ["--seed", "1", "--runs", String(runs), "--time", "1h", "--tries", "0", "--workers", "1"];
    return project.faultline(["hunt", "./proxied.mjs", ...limits, "--cases", "proxied-cases"]);
  };
  const synced = hunt("always", 20);
  check("a Node proxy before a Redis that syncs keeps its promises", synced.status === 0, synced.text);
  const unsynced = hunt("no", 40);
  check(
    "a hunt finds what a Redis behind it loses",
    saying("story-title-lost-write").test(unsynced.text),
    unsynced.text,
  );
}

/** @param {import("./project.js").Project} project */
export function checkNativeUpgrade(project) {
  const compileOld = (/** @type {string} */ flags) => project.compile("old", `cc -pthread ${flags} programs/store.c`);
  const upgradeFrom = compileOld("");
  const same = project.design(project.compile("new", "cc -pthread -O1 programs/store.c"), { upgradeFrom });
  const replayed = project.faultline(["replay", "rolling-upgrade", "--design", same, "--seed", "1", "--all"]);
  const oldBuild = saying("event-old-build-started", { program: "old" });
  const hasUpgraded = pattern`${oldBuild}.*${saying("event-new-build-started", { program: "new" })}`.test(
    replayed.text,
  );
  check("a native program is upgraded", replayed.status === 0 && hasUpgraded, replayed.text.slice(-2000));

  const refusing = project.compile("refusing", "cc -pthread programs/store.c programs/restart-crash.c");
  const file = join(project.folder, "upgrade.json");
  const design = project.design(refusing, { upgradeFrom });
  const saved = project.faultline([
    "shrink",
    "hazard-crash",
    "--design",
    design,
    "--seed",
    "1",
    "--tries",
    "1",
    "--out",
    file,
  ]);
  check(
    "a case names the old build",
    "upgradeFrom" in JSON.parse(readFileSync(file, "utf8")).otherPrograms,
    saved.text,
  );
  compileOld("-O2");
  const { text } = project.faultline(["replay", file]);
  const warning = saying("wasi-other-program-of", { option: "upgradeFrom" });
  check("its replay warns that the old build has changed", warning.test(text), text);
}
