import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { onTestFinished } from "vitest";

type Files = Readonly<Record<string, string>>;

/** Nothing else is inherited, so tests that a Git hook has started do not act on the repository of that hook. */
export const PLAIN_ENVIRONMENT = {
  PATH: process.env["PATH"],
  LC_ALL: "C",
  GIT_AUTHOR_NAME: "A",
  GIT_AUTHOR_EMAIL: "a@example.com",
  GIT_COMMITTER_NAME: "A",
  GIT_COMMITTER_EMAIL: "a@example.com",
  GIT_ALLOW_PROTOCOL: "file",
};

/** Returns a folder that is removed after the test. Its name has a space, as users' folders may. */
export function scratchFolder(): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "faultline scratch-")));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

/** @param create the words of Git that make it in an empty folder */
export function scratchRepository(...create: string[]) {
  const top = scratchFolder();
  const git = (...words: string[]): string =>
    execFileSync("git", words, { cwd: top, encoding: "utf8", env: PLAIN_ENVIRONMENT, stdio: "pipe" }).trim();
  const write = (file: string, text: string): void => {
    mkdirSync(dirname(join(top, file)), { recursive: true });
    writeFileSync(join(top, file), text, { mode: text.startsWith("#!") ? 0o755 : 0o644 });
  };
  const commit = (subject: string, files: Files = {}): string => {
    for (const [file, text] of Object.entries(files)) write(file, text);
    git("add", ".");
    git("commit", "--quiet", "--message", subject);
    return git("rev-parse", "HEAD");
  };
  git(...(create.length === 0 ? ["init", "--initial-branch=main"] : create), ".");
  return { top, git, write, commit };
}

/** Returns the content of every file below a folder, also of those in ".git". */
export function contentOf(folder: string): Files {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const paths = files.map(({ parentPath, name }) => join(parentPath, name));
  return Object.fromEntries(paths.map((path) => [path, readFileSync(path, "latin1")]));
}
