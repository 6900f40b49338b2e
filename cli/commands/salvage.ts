import { isUtf8 } from "node:buffer";
import {
  CheckpointTargetError,
  DatabaseError,
  DatabaseExistenceError,
  DatabaseFailedError,
  type LostRange,
  salvageDatabase,
  type SalvageReport,
} from "../../engine/index.ts";
import { OutputError } from "../../files/output-file.ts";
import { isFileSystemError } from "../../host/file-system-error.ts";
import { onDisk } from "../../library/engine/on-disk.ts";
import { printWrapped, type Terminal } from "../../terminal/terminal.ts";
import { text, UsageError } from "../../terminal/usage-error.ts";
import { defineCommand } from "../shell/command.ts";
import { ExitCode } from "../shell/exit-code.ts";

/** The version of the output of --json, which docs/json.md describes. */
const SCHEMA = "faultline-salvage/1";

/** A salvage only reads the old database, so these errors concern the new one. */
const UNWRITABLE = ["ENOSPC", "EROFS"];

export const salvage = defineCommand({
  name: "salvage",
  forms: [{ usage: "FROM TO", help: "help-salvage", options: { json: { help: "help-salvage-json" } } }],
  maxWords: 2,
  notes: [{ help: "help-salvage-exit-codes" }],

  async run({ values, words: [from = "", to = ""] }, { out, interrupted }) {
    if (from === "" || to === "") throw new UsageError(text("error-salvage-usage"));
    const report = await salvageDatabase(onDisk(from), onDisk(to), { signal: interrupted }).catch((error: unknown) => {
      throw explain(error, from, to);
    });
    if (values.json === true) {
      const lost = report.lost.map((range) => ({ ...range, gte: toHex(range.gte), lte: toHex(range.lte) }));
      out.write(`${JSON.stringify({ schema: SCHEMA, keys: report.keys, lost }, undefined, 2)}\n`);
    } else {
      print(out, report, to);
    }
    return report.lost.length === 0 ? ExitCode.AS_EXPECTED : ExitCode.VIOLATION;
  },
});

function explain(error: unknown, from: string, to: string): unknown {
  if (error instanceof DatabaseExistenceError) return new UsageError(text("error-salvage-source", { from }));
  if (error instanceof CheckpointTargetError) return new UsageError(text("error-salvage-target", { from, to }));
  if (!(error instanceof DatabaseError) && !isFileSystemError(error)) return error;
  const cause = error instanceof DatabaseFailedError ? error.cause : error;
  if (isFileSystemError(cause) && UNWRITABLE.includes(cause.code)) return new OutputError(to, cause);
  return new UsageError(text("error-salvage-failed", { from, to, reason: error.message }));
}

function print(out: Terminal, { keys, lost }: SalvageReport, to: string): void {
  printWrapped(out, out.say("salvage-written", { keys, to }), "");
  printWrapped(out, out.say(lost.length === 0 ? "salvage-complete" : "salvage-lost"), "");
  for (const range of lost) out.write(`  ${describeRange(out, range)}\n`);
}

function describeRange(out: Terminal, { file, cause, gte, lte }: LostRange): string {
  const keys = gte && lte ? out.say("salvage-range", { first: quote(gte), last: quote(lte) }) : out.say("salvage-all");
  return out.say(`salvage-file-${cause}`, { file, keys });
}

/** Shows a key as text if it is printable, and otherwise in hexadecimal. */
function quote(key: Uint8Array): string {
  const decoded = Buffer.from(key).toString();
  return isUtf8(key) && !/\p{C}/u.test(decoded) ? JSON.stringify(decoded) : `0x${toHex(key)}`;
}

function toHex(key: Uint8Array | undefined): string | null {
  return key === undefined ? null : Buffer.from(key).toString("hex");
}
