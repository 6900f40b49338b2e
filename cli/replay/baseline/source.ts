import { existsSync, realpathSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { isOwnDesign } from "../../../topologies/definition/family.ts";
import { recordProgram } from "../../../files/worker-program.ts";
import { unlessGitFails } from "../../project/git.ts";
import { Repository } from "../../project/repository.ts";
import { withoutChanges } from "../../../topologies/definition/variant-name.ts";

/** Where the code of a design is kept. */
export interface Source {
  readonly repository: Repository;
  /** The path in the repository: the file of a user's design, or Faultline's root folder for a built-in design. */
  readonly path: string;
  readonly isBuiltIn: boolean;
}

/** Returns undefined if no repository has the design's code, as for a design of the installed package. */
export function sourceOf(topology: string): Source | undefined {
  const isBuiltIn = !isOwnDesign(topology);
  const file = withoutChanges(topology);
  const root = join(dirname(fileURLToPath(recordProgram)), "../..");
  if (!existsSync(isBuiltIn ? join(root, "tooling/build-cli.js") : file)) return undefined;
  const place = realpathSync(isBuiltIn ? root : file);
  const repository = unlessGitFails(() => Repository.around(isBuiltIn ? place : dirname(place)));
  const path = repository?.pathOf(place);
  return repository === undefined || path === undefined ? undefined : { repository, path, isBuiltIn };
}
