import { once } from "node:events";
import { createServer, type Server } from "node:http";
import { changedSource } from "../../report/changed-source.ts";
import { wholeNumber } from "../../terminal/arguments.ts";
import { ExitCode } from "../shell/exit-code.ts";
import { ownParts } from "../run/report-extras.ts";
import { reportPage } from "../../files/report-page.ts";
import { readSavedReport, REPORT_PATH } from "../inputs/saved-report.ts";
import { text, UsageError } from "../../terminal/usage-error.ts";
import { defineCommand } from "../shell/command.ts";

/** Listen on the loopback interface only, because a report may contain confidential details. */
const ADDRESS = "127.0.0.1";
const DEFAULT_PORT = 4123;

export const ui = defineCommand({
  name: "ui",
  forms: [
    {
      usage: "[REPORT.json]",
      help: "help-report-file",
      params: { path: REPORT_PATH },
      options: { port: { value: "N", help: "help-ui-port", params: { port: DEFAULT_PORT } } },
    },
  ],
  maxWords: 1,

  async run({ values, words: given }, context) {
    const { out, interrupted } = context;
    const port = values.port === undefined ? DEFAULT_PORT : wholeNumber("port", values.port, 0, 65_535);
    const path = given[0] ?? REPORT_PATH;
    // Report a damaged file here rather than in the browser.
    const first = readSavedReport(path);
    const own = await ownParts(first, context, path);
    const server = createServer((request, response) => {
      // Check the Host header, because another site could otherwise read the report by DNS rebinding.
      if (!isOwnHost(request.headers.host)) {
        response.writeHead(421).end();
        return;
      }
      if (request.url !== "/") {
        response.writeHead(404).end();
        return;
      }
      try {
        const report = readSavedReport(path);
        // The report may have been rewritten since the server started. If its sources differ, the recorded runs are
        // stale.
        const isSame = changedSource(first.sources, report.sources) === undefined;
        const page = reportPage(report, isSame ? own : { ...own, runs: [] });
        response.writeHead(200, { "content-type": "text/html; charset=utf-8", "cache-control": "no-store" }).end(page);
      } catch (error) {
        const message = error instanceof Error ? error.message : String(error);
        response.writeHead(500, { "content-type": "text/plain; charset=utf-8" }).end(message);
      }
    });
    const address = `http://${ADDRESS}:${await listen(server, port)}/`;
    out.write(`${out.say("ui-serving", { path })}\n\n${out.say("console-open")}  ${out.cyan(address)}\n`);
    if (!interrupted.aborted) await once(interrupted, "abort");
    server.close();
    server.closeAllConnections();
    return ExitCode.AS_EXPECTED;
  },
});

/** Returns whether a request is addressed to this machine, by a name that no other site can have. */
function isOwnHost(host = ""): boolean {
  return /^(127\.0\.0\.1|localhost)(:\d+)?$/i.test(host);
}

/** Starts listening. @returns the port @throws UsageError if the port is in use */
function listen(server: Server, port: number): Promise<number> {
  return new Promise((resolve, reject) => {
    server.on("error", (error: NodeJS.ErrnoException) => {
      const taken = error.code === "EADDRINUSE";
      reject(taken ? new UsageError(text("error-port-taken", { port }), text("error-port-other")) : error);
    });
    server.listen(port, ADDRESS, () => {
      const address = server.address();
      resolve(address !== null && typeof address === "object" ? address.port : port);
    });
  });
}
