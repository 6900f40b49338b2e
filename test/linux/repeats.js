/** Checks that runs repeat, that a hunt finds a race, and that a case notices another library. */
import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { check } from "../package/tools.js";
import { saying } from "../support/bundled-saying.js";

const NOBODY = 65_534;

/**
 * @param {import("./project.js").Project} project
 * @param {readonly string[]} nodes the paths of other versions of Node
 */
export function checkRepeats(project, nodes) {
  const sources = project.design(project.compile("sources", "cc programs/sources.c"), { nodes: 2 });
  const [first = "", second] = [1, 2].map(() => project.listLines(sources).join("\n"));
  check(
    "random numbers, clocks and addresses repeat",
    first === second && first.includes("addresses 0x"),
    `${first}\n${second}`,
  );
  check(
    "the names of nodes are resolved",
    first.includes("n1 is 10.0.0.2\nlocalhost is 127.0.0.1\nunknown is unknown"),
    first,
  );

  const design = project.design(project.compile("store", "cc -pthread programs/store.c"));
  const [, script = ""] = project.command;
  const fingerprints = [process.execPath, ...nodes].map((node) => {
    const { status, stdout, text } = project.replay(design, ["--json"], { command: [node, script] });
    check(`a correct store with threads is safe under ${node}`, status === 0, text);
    return /"fingerprint": ?"([^"]+)"/.exec(stdout)?.[1];
  });
  check(
    "its fingerprint is the same each time",
    fingerprints[0] !== undefined && new Set(fingerprints).size === 1,
    fingerprints.join(),
  );
}

/** @param {import("./project.js").Project} project */
export function checkSpins(project) {
  const design = project.design(project.compile("spins", "cc -O1 -pthread programs/spins.c"));
  const [first = [], second = []] = [1, 2].map(() => project.listLines(design));
  check(
    "threads that spin for each other take turns, with or without PAUSE",
    first.includes("the order has 40 turns"),
    first.join("\n"),
  );
  check(
    "a loop that counts its rounds, in a register, in memory or in its stack, never gives way",
    ["a register", "memory", "its stack", "a stored variable"].every((place) =>
      first.includes(`no other thread ran while it counted in ${place}`),
    ),
    first.join("\n"),
  );
  check("the ticks of real time change nothing", first.join() === second.join(), [...first, ...second].join("\n"));
}

/** @param {import("./project.js").Project} project */
export function checkCase(project) {
  const buildLibrary = (/** @type {number} */ version) =>
    project.compile("libversion.so", `echo 'int version = ${version};' | cc -shared -xc -`);
  buildLibrary(1);
  const linking = `-Wl,--no-as-needed,-rpath,'$ORIGIN' -L${project.folder} -lversion`;
  const design = project.design(
    project.compile("saved", `cc -pthread programs/store.c programs/restart-crash.c ${linking}`),
  );
  const file = join(project.folder, "case.json");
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
  check("a crash is saved as a case", existsSync(file), saved.text);
  const { libraries } = JSON.parse(readFileSync(file, "utf8"));
  check(
    "the case names the libraries",
    "libversion.so" in libraries && "libc.so.6" in libraries,
    JSON.stringify(libraries),
  );
  buildLibrary(2);
  const { status, text } = project.faultline(["replay", file]);
  check(
    "its replay warns of the one that has changed",
    status === 1 && saying("linux-other-libraries", { names: "libversion.so" }).test(text),
    text,
  );
}

/** @param {import("./project.js").Project} project */
export function checkRace(project) {
  const design = project.design(project.compile("racy", "cc -pthread programs/store.c"), { args: ["race"] });
  const { status, text } = project.faultline([
    "hunt",
    design,
    "--seed",
    "1",
    "--runs",
    "600",
    "--time",
    "1h",
    "--tries",
    "0",
  ]);
  check("a hunt finds a race between two locks", status === 1, text);
}

/** @param {import("./project.js").Project} project */
export function checkWithoutHome(project) {
  const design = project.design(project.compile("store", "cc -pthread programs/store.c"));
  const temporary = join(project.folder, "temporary");
  mkdirSync(temporary);
  chmodSync(temporary, 0o1777);
  for (const folder of [project.folder, dirname(project.folder)]) chmodSync(folder, 0o755);
  const env = { XDG_CACHE_HOME: join(design, "no-folder"), TMPDIR: temporary };
  // Node may lie in root's home, where another user cannot start it, so it gives up root's rights once it runs.
  const preload = join(project.folder, "become-nobody.cjs");
  writeFileSync(
    preload,
    `if (process.getuid() === 0) { process.setgroups([]); process.setgid(${NOBODY}); process.setuid(${NOBODY}); }`,
  );
  const options = { env, command: project.command.toSpliced(1, 0, "--require", preload) };
  const { status, text } = project.faultline(
    ["run", "hazard-crash", "--design", design, "--seeds", "2", "--workers", "2"],
    options,
  );
  check("an unprivileged user without a cache can run a program", status === 0, text);
}
