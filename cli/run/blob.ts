import { createHash } from "node:crypto";
import * as v from "valibot";
import type { NamedReport } from "../../report/merge-reports.ts";
import { readSuiteReport, ReportFormatError, type SuiteReport } from "../../report/suite-report.ts";
import { writeOutput } from "../../files/output-file.ts";
import { fileError, readTextFile } from "../../files/read-text-file.ts";
import { text, type Text, type UsageError } from "../../terminal/usage-error.ts";

const BLOB_FORMAT = "faultline-blob";

/** The file of a shard's report. The checksum reveals a truncated or edited file. */
const blobSchema = v.strictObject({ format: v.literal(BLOB_FORMAT), sum: v.string(), report: v.unknown() });

/** Writes a shard's report for `faultline merge`. @throws OutputError */
export function writeBlob(path: string, report: SuiteReport): void {
  writeOutput(path, `${JSON.stringify({ format: BLOB_FORMAT, sum: sumOf(report), report })}\n`);
}

/** Reads a shard's report. @throws UsageError that names the file and what is wrong with it */
export function readBlob(path: string): NamedReport {
  const written = readTextFile("blob", path);
  let content: unknown;
  try {
    content = JSON.parse(written);
  } catch {
    throw foreign(path, text(written.startsWith(`{"format":"${BLOB_FORMAT}"`) ? "blob-cut" : "blob-foreign"));
  }
  const parsed = v.safeParse(blobSchema, content);
  if (!parsed.success) throw foreign(path, text("blob-foreign"));
  if (parsed.output.sum !== sumOf(parsed.output.report)) throw foreign(path, text("blob-changed"));
  try {
    return { name: path, report: readSuiteReport(parsed.output.report) };
  } catch (error) {
    if (!(error instanceof ReportFormatError)) throw error;
    throw foreign(path, error.said);
  }
}

function foreign(path: string, reason: Text): UsageError {
  return fileError("blob", path, reason, text("blob-hint"));
}

function sumOf(report: unknown): string {
  return createHash("sha256").update(JSON.stringify(report)).digest("hex");
}
