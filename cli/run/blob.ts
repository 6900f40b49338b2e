import { createHash } from "node:crypto";
import { existsSync, readFileSync, statSync } from "node:fs";
import * as v from "valibot";
import { isTooDeep } from "../../checkers/text/nesting.ts";
import type { NamedReport } from "../../report/merge-reports.ts";
import { readSuiteReport, ReportFormatError, type SuiteReport } from "../../report/suite-report.ts";
import { writeOutput } from "../../files/output-file.ts";
import type { OwnParts } from "../../files/report-page.ts";
import { fileError, readTextFile } from "../../files/read-text-file.ts";
import { text, type Text, type UsageError } from "../../terminal/usage-error.ts";

const BLOB_FORMAT = "faultline-blob";
const BLOB_START = `{"format":"${BLOB_FORMAT}"`;

/** The file of a shard's report. The checksum reveals a truncated or edited file. */
const blobSchema = v.strictObject({
  format: v.literal(BLOB_FORMAT),
  sum: v.string(),
  report: v.unknown(),
  /** What the page of a hunt shows of its runs. The machine that merges need not have the server. */
  page: v.exactOptional(v.custom<OwnParts>(() => true)),
});

export interface Blob extends NamedReport {
  readonly page: OwnParts | undefined;
}

/** Writes a shard's report for `faultline merge`. @throws OutputError */
export function writeBlob(path: string, report: SuiteReport, page?: OwnParts): void {
  writeOutput(path, `${JSON.stringify({ format: BLOB_FORMAT, sum: sumOf(report, page), report, page })}\n`);
}

/** Cuts an earlier blob short, so that `merge` cannot take it for the result of a part that fails. @throws OutputError */
export function invalidateBlob(path: string): void {
  const isFile = existsSync(path) && statSync(path).isFile();
  if (isFile && readFileSync(path).toString("utf8", 0, BLOB_START.length) === BLOB_START) writeOutput(path, BLOB_START);
}

/** Reads a shard's report. @throws UsageError that names the file and what is wrong with it */
export function readBlob(path: string): Blob {
  const written = readTextFile("blob", path);
  let content: unknown;
  try {
    content = JSON.parse(written);
  } catch {
    throw foreign(path, text(written.startsWith(BLOB_START) ? "blob-cut" : "blob-foreign"));
  }
  const parsed = v.safeParse(blobSchema, content);
  if (!parsed.success || isTooDeep(content)) throw foreign(path, text("blob-foreign"));
  const { sum, report, page } = parsed.output;
  if (sum !== sumOf(report, page)) throw foreign(path, text("blob-changed"));
  try {
    return { name: path, report: readSuiteReport(report), page };
  } catch (error) {
    if (!(error instanceof ReportFormatError)) throw error;
    throw foreign(path, error.said);
  }
}

function foreign(path: string, reason: Text): UsageError {
  return fileError("blob", path, reason, text("blob-hint"));
}

function sumOf(report: unknown, page: OwnParts | undefined): string {
  return createHash("sha256")
    .update(JSON.stringify(page === undefined ? report : [report, page]))
    .digest("hex");
}
