import { execFileSync } from "node:child_process";
import { cpSync } from "node:fs";
import { join } from "node:path";

/** Copies the example for PostgreSQL into a folder, and makes its images. Returns the design for a command that runs there. */
export function preparePostgres(folder: string, design = "./alone.mjs"): string {
  cpSync("examples/postgresql", folder, { recursive: true });
  execFileSync("sh", [join(folder, "make-images.sh")]);
  return design;
}
