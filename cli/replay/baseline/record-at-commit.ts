import {
  copyFileSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  realpathSync,
  symlinkSync,
  cpSync,
  mkdtempSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join, sep } from "node:path";
import { spawnSync } from "node:child_process";
import { tmpdir } from "node:os";
import { CommitFiles } from "../../project/commit-files.ts";
import { foldersUp } from "../../../files/folders-up.ts";
import type { Repository } from "../../project/repository.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { installPackages } from "../../project/install-packages.ts";
import type { Terminal } from "../../../terminal/terminal.ts";
import { UsageError, wordsOf } from "../../../terminal/usage-error.ts";
import { recordProgram } from "../../../files/worker-program.ts";
import { cachePath, fillCache } from "../../../files/cache.ts";
import { record, type Answer, type RecordingContext } from "./record.ts";
import type { Source } from "./source.ts";

/**
 * Runs a plan on the design as it was at a commit. A user's design runs on this build's simulator, with today's
 * packages.
 */
export async function recordAtCommit(
  source: Source,
  hash: string,
  plan: Plan,
  recorder: RecordingContext,
  err: Terminal,
): Promise<Answer> {
  const { repository, path, isBuiltIn } = source;
  const temporary = realpathSync(mkdtempSync(join(tmpdir(), "faultline-twin-")));
  const folder = join(temporary, "commit");
  const place = join(folder, path);
  /** Writes the commit's files, and uses them. */
  const withFiles = async <T extends Answer | undefined>(use: () => Promise<T>): Promise<T | Answer> => {
    const files = new CommitFiles(repository, hash);
    files.write(folder);
    const used = join(repository.top, path);
    linkPackages(repository, files, folder, isBuiltIn ? used : dirname(used));
    const answer: T | Answer = existsSync(place)
      ? await use()
      : { is: "broken", reason: err.say("twin-no-file", { path: path || "." }) };
    if (answer === undefined || !("reason" in answer)) return answer;
    const notes = answer.is === "broken" ? files.missing.map((each) => wordsOf(each, err.language)) : [];
    return { ...answer, reason: [withoutFolder(answer.reason), ...notes].join("; ") };
  };
  try {
    if (!isBuiltIn) return await withFiles(() => record(recordProgram, { ...plan, topology: place }, recorder));
    const bundle = cachePath("bundles", hash);
    if (!existsSync(bundle)) {
      err.write(err.dim(`${err.say("twin-bundling", { commit: hash.slice(0, 8) })}\n`));
      const failure = await withFiles(() => bundleSources(place, folder, bundle, recorder.interrupted));
      if (failure !== undefined) return failure;
    }
    const program = join(bundle, "record-program.js");
    if (existsSync(program)) return await record(program, plan, recorder);
    return { is: "broken", reason: err.say("twin-no-file", { path: "cli/record-program.ts" }) };
  } catch (error) {
    if (recorder.interrupted.aborted) return { is: "broken", reason: "" };
    if (error instanceof UsageError) return { is: "broken", reason: withoutFolder(wordsOf(error.said, err.language)) };
    throw error;
  } finally {
    rmSync(temporary, { recursive: true, force: true });
  }
}

/** Shortens the paths in a text to what they are in the repository. */
function withoutFolder(reason: string): string {
  return reason.replaceAll(/[^\s'"(（：]*faultline-twin-\w+[/\\]commit[/\\]/g, "");
}

/** Bundles the program `faultline` of a checkout into the cache. @returns the reason, if bundling failed */
async function bundleSources(
  root: string,
  top: string,
  bundle: string,
  signal: AbortSignal,
): Promise<Answer | undefined> {
  const build = (): string | undefined => {
    const { status, stderr } = spawnSync(process.execPath, ["tooling/build-cli.js"], { cwd: root, encoding: "utf8" });
    return status === 0 ? undefined : (/^\w*Error.*/m.exec(stderr)?.[0] ?? stderr.trim().split("\n")[0] ?? "");
  };
  let reason = build();
  if (reason?.includes("PackageMismatchError") === true) {
    await installPackages(root, top, { signal, scripts: false });
    reason = build();
  }
  if (reason !== undefined) return { is: "broken", reason };
  await fillCache(bundle, (fresh) => {
    cpSync(join(root, "dist/cli"), fresh, { recursive: true, filter: (file) => !file.endsWith(".map") });
    writeFileSync(join(fresh, "package.json"), '{ "type": "module" }\n');
  });
  return undefined;
}

/**
 * Links the packages of the work tree into a copy of a commit: those above the design, and those of each package of the
 * repository, because pnpm installs the dependencies of a workspace's package beside it.
 *
 * @param used the design's folder in the work tree
 */
function linkPackages(repository: Repository, files: CommitFiles, copy: string, used: string): void {
  const link = (installed: string, links: string): void => {
    // Skip a folder that was committed as a symbolic link, because writing through it could leave the copy.
    if (!existsSync(installed) || entryAt(links)?.isDirectory() === false) return;
    mkdirSync(links, { recursive: true });
    for (const name of readdirSync(installed)) {
      const [entry, place] = [join(installed, name), join(links, name)];
      if (name.startsWith("@")) link(entry, place);
      if (!existsSync(entry) || entryAt(place) !== undefined || name.startsWith(".vite")) continue;
      const real = realpathSync(entry);
      // A package of the same repository, as in a workspace, is linked to its files in the commit.
      const path = name === "faultline" ? undefined : repository.pathOf(real);
      const isOwn = path !== undefined && !path.split(sep).includes("node_modules");
      // Use junctions, because symbolic links need a privilege on Windows.
      if (name === ".package-lock.json") copyFileSync(real, place);
      else symlinkSync(isOwn ? join(copy, path) : real, place, "junction");
    }
  };
  const manifests = [...files.paths].filter((path) => basename(path) === "package.json");
  const packages = manifests.flatMap((path) => foldersUp(join(repository.top, dirname(path)), repository.top));
  for (const folder of new Set([...foldersUp(used), ...packages])) {
    const path = repository.pathOf(folder);
    // Node also finds packages above the repository.
    link(join(folder, "node_modules"), join(copy, path ?? "..", "node_modules"));
  }
}

function entryAt(path: string) {
  return lstatSync(path, { throwIfNoEntry: false });
}
