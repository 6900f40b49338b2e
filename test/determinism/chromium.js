import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { build } from "vite";
import { computeBuildHash } from "../../tooling/build-hash.js";
import { launchChromium, TIMEOUT } from "../../tooling/programs/chromium.js";

/** Runs the worker in the page. Given as text, because it uses names that exist only in browsers. */
const RUN_WORKER = `(part) => new Promise((resolve, reject) => {
  const worker = new Worker("/worker.js", { type: "module" });
  worker.onerror = (event) => reject(new Error(event.message));
  worker.onmessage = ({ data }) => ("error" in data ? reject(new Error(data.error)) : resolve(data.value));
  worker.postMessage(part);
})`;

const root = join(import.meta.dirname, "../..");

/**
 * @param {string} folder
 * @returns {Promise<string>} the bundled worker's source
 */
async function bundleWorker(folder) {
  await build({
    configFile: false,
    root,
    logLevel: "error",
    define: { __FAULTLINE_BUILD__: JSON.stringify(computeBuildHash(root)) },
    build: {
      target: "es2022",
      outDir: join(folder, "page"),
      minify: false,
      modulePreload: false,
      rolldownOptions: {
        input: join(root, "test/browser/page/worker.ts"),
        output: { entryFileNames: "worker.js", codeSplitting: false },
      },
    },
  });
  return readFileSync(join(folder, "page/worker.js"), "utf8");
}

/**
 * Serves the page and its worker on this machine only.
 *
 * @param {string} worker
 * @returns {Promise<{ url: string, close: () => void }>}
 */
function serve(worker) {
  const server = createServer((request, response) => {
    const isWorker = request.url === "/worker.js";
    response.setHeader("content-type", isWorker ? "text/javascript" : "text/html");
    response.end(isWorker ? worker : "<!doctype html><title>Faultline</title>");
  });
  return new Promise((resolve) => {
    server.listen(0, "127.0.0.1", () => {
      const address = server.address();
      if (address === null || typeof address === "string") throw new Error("no port to serve on");
      resolve({ url: `http://127.0.0.1:${address.port}/`, close: () => server.close() });
    });
  });
}

/**
 * Runs the checks of the browser's drain, and then a part of the sample, in a worker of headless Chromium.
 *
 * @param {string} folder for the bundle
 * @param {string} part
 * @returns {Promise<{ readonly platform: string, readonly runs: readonly string[] }>}
 * @throws {Error} if the drain breaks its contract
 */
export async function runInChromium(folder, part) {
  const server = await serve(await bundleWorker(folder));
  const browser = await launchChromium();
  try {
    const page = await browser.newPage();
    page.setDefaultTimeout(TIMEOUT);
    await page.goto(server.url);
    /** @type {import("../browser/browser-answer.ts").BrowserAnswer} */
    const { faults, stepsPerSecond, runs } = await page.evaluate(`(${RUN_WORKER})(${JSON.stringify(part)})`);
    if (faults.length > 0) throw new Error(`the drain breaks its contract in Chromium: ${faults.join("; ")}`);
    console.log(`Chromium's drain keeps its contract, at ${(stepsPerSecond / 1e6).toFixed(1)} M steps/s`);
    return { platform: `Chromium ${browser.version()}`, runs };
  } finally {
    await browser.close();
    server.close();
  }
}
