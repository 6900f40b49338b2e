import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

export interface PackageManager {
  readonly name: string;
  readonly lockFiles: readonly string[];
  /** The arguments that install exactly what the lock file says. */
  readonly install: readonly string[];
  /** The command that adds a package for development. */
  readonly add: string;
  /** The command that starts the program of an installed package. */
  readonly exec: string;
  /** The command that installs this package manager on a machine that has only Node. */
  readonly setup?: string;
}

export const NPM: PackageManager = {
  name: "npm",
  lockFiles: ["package-lock.json", "npm-shrinkwrap.json"],
  install: ["ci"],
  add: "npm install --save-dev",
  exec: "npx",
};

/** Node has no Corepack since version 25. */
const COREPACK = "npm install --global --force corepack && corepack enable";

export const PNPM: PackageManager = {
  name: "pnpm",
  lockFiles: ["pnpm-lock.yaml"],
  install: ["install", "--frozen-lockfile"],
  add: "pnpm add --save-dev",
  exec: "pnpm exec",
  setup: COREPACK,
};

const MANAGERS: readonly PackageManager[] = [
  NPM,
  PNPM,
  {
    name: "yarn",
    lockFiles: ["yarn.lock"],
    install: ["install", "--frozen-lockfile"],
    add: "yarn add --dev",
    exec: "yarn",
    setup: COREPACK,
  },
  {
    name: "bun",
    lockFiles: ["bun.lock", "bun.lockb"],
    install: ["install", "--frozen-lockfile"],
    add: "bun add --dev",
    exec: "bun run",
    setup: "npm install --global bun",
  },
];

export const LOCK_FILES = MANAGERS.flatMap(({ lockFiles }) => lockFiles);

/** Returns the package manager whose lock file is in a folder. If there are several, `packageManager` decides. */
export function managerOf(folder: string): PackageManager | undefined {
  const found = MANAGERS.filter(({ lockFiles }) => lockFiles.some((file) => existsSync(join(folder, file))));
  return found.find(({ name }) => String(manifestOf(folder)["packageManager"]).startsWith(`${name}@`)) ?? found[0];
}

/** Returns the fields of a folder's package.json. One that is missing or damaged has none. */
export function manifestOf(folder: string): Readonly<Record<string, unknown>> {
  try {
    return { ...(JSON.parse(readFileSync(join(folder, "package.json"), "utf8")) as object) };
  } catch {
    return {};
  }
}
