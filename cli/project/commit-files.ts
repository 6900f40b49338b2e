import { existsSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text, type Sentence } from "../../terminal/usage-error.ts";
import { Repository } from "./repository.ts";

/** The commit of a repository or of one of its submodules. */
interface Tree {
  /** Relative to the top of the outermost repository. */
  readonly path: string;
  readonly gitDir: string;
  readonly hash: string;
}

/** Turns off the user's Git settings that would omit files from the copy, or write to the repository. */
const PLAIN_INDEX = ["sparseCheckout", "splitIndex", "fsmonitor"].flatMap((name) => ["-c", `core.${name}=false`]);

/** The files of a commit, with those of its submodules as far as the clone has them. Nothing is fetched for them. */
export class CommitFiles {
  /** Relative to the top of the repository. */
  readonly paths = new Set<string>();
  /** Names each submodule whose files are missing. Many a design does not need them, so that is no error. */
  readonly missing: Sentence[] = [];
  private readonly trees: Tree[] = [];
  private readonly top: string;

  /** @throws GitError */
  constructor({ top, gitDir }: Repository, hash: string) {
    this.top = top;
    this.add({ path: "", gitDir, hash });
  }

  /** Writes the files to a folder, by way of a temporary index. @throws GitError */
  write(folder: string): void {
    const temporary = mkdtempSync(join(tmpdir(), "faultline-index-"));
    try {
      for (const [at, { path, gitDir, hash }] of this.trees.entries()) {
        mkdirSync(join(folder, path), { recursive: true });
        const words = [...PLAIN_INDEX, "read-tree", "--reset", "-u", "--no-recurse-submodules", hash];
        new Repository(join(folder, path), gitDir).git(words, { env: { GIT_INDEX_FILE: join(temporary, `${at}`) } });
      }
    } finally {
      rmSync(temporary, { recursive: true, force: true });
    }
  }

  private add(tree: Tree): void {
    this.trees.push(tree);
    const repository = new Repository(this.top, tree.gitDir);
    const entries = repository.git(["ls-tree", "-r", "-z", "--full-tree", tree.hash]);
    for (const [, type, hash = "", name = ""] of entries.matchAll(/\d+ (\w+) (\w+)\t([^\0]+)/g)) {
      const path = join(tree.path, name);
      if (type !== "commit") {
        this.paths.add(path);
        continue;
      }
      const gitDir = [join(this.top, path, ".git"), ...storesOfSubmodule(repository, tree.hash, name)]
        .filter((place) => existsSync(place))
        .map((place) => new Repository(this.top, place))
        .find((each) => each.commit(hash) !== undefined)
        ?.git(["rev-parse", "--absolute-git-dir"]);
      if (gitDir === undefined) this.missing.push(text("submodule-missing", { path, commit: hash }));
      else this.add({ path, gitDir, hash });
    }
  }
}

/**
 * Returns the possible Git directories of a submodule. Git stores it under its name, not its path, even after it was
 * moved or removed. A linked work tree may lack its own copy, so the common directory is listed too.
 */
function storesOfSubmodule(repository: Repository, hash: string, path: string): string[] {
  const settings = repository.ask("config", "-z", `--blob=${hash}:.gitmodules`, "--list") ?? "";
  const name =
    [...settings.matchAll(/submodule\.([^\0\n]+)\.path\n([^\0]+)/g)].find((each) => each[2] === path)?.[1] ?? path;
  return [join(repository.gitDir, "modules", name), repository.gitPath(join("modules", name))];
}
