/** Compiles the sources in ../shim/ with the user's compiler, once for each version of them. */

import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { contentHash } from "../../../files/content-hash.ts";
import { MessageError, text } from "../../../terminal/usage-error.ts";
import { buildOnce } from "../build-once.ts";

/** The stack protector would read its secret through the thread pointer, which belongs to the program. */
const COMMON = "-std=gnu11 -O2 -Wall -Wextra -fno-stack-protector";
const COMMANDS = {
  supervisor: `${COMMON} -fPIE -pie -Wl,-z,now supervisor.c seal.c traps.c spins.c local-calls.c`,
  hooks: `${COMMON} -fPIC -shared -nostdlib hooks.c`,
} as const;

/** Returns the paths of the compiled files. @throws MessageError */
export function buildShim(sources: string): Record<keyof typeof COMMANDS, string> {
  const contents = readdirSync(sources)
    .sort()
    .map((name) => readFileSync(join(sources, name)));
  const name = contentHash(Buffer.concat([...contents, Buffer.from(JSON.stringify(COMMANDS))]));
  const folder = buildOnce(name, (fresh) => {
    for (const [output, command] of Object.entries(COMMANDS)) compile(command, sources, join(fresh, output));
  });
  return { supervisor: join(folder, "supervisor"), hooks: join(folder, "hooks") };
}

function compile(command: string, cwd: string, output: string): void {
  // The compiler then writes to one disk only, which is the one to blame if it is full.
  const env = { ...process.env, TMPDIR: dirname(output) };
  const { error, status, stderr } = spawnSync("cc", [...command.split(" "), "-o", output], {
    cwd,
    env,
    encoding: "utf8",
  });
  if (error !== undefined) throw new MessageError(text("linux-no-compiler"));
  if (status === 0) return;
  const lines = stderr.trim().split("\n");
  throw new MessageError(
    text("linux-not-compiled", { reason: lines.find((line) => /error/i.test(line)) ?? lines[0] ?? "" }),
  );
}
