/** Decides by a sample whether the simulated folders behave as they did, so that a refactoring starts no step. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { BUNDLED_FOLDERS, SIMULATED_FOLDERS } from "../source-folders.js";
import { listTexts } from "./code.js";
import { digestAllFigures } from "./figures.js";
import { digestOf, digestOfFiles, listFiles, loadProduct, readState, readText, replaceFile, ROOT } from "./step.js";

/**
 * Digests of what steps use of the simulated folders.
 *
 * @typedef {object} Sample
 * @property {string} runs the fingerprints, verdicts and metrics of some runs of each design
 * @property {string} measurements the plans of the saved figures, and some measured values
 * @property {string} claims what the claims measure
 * @property {string} catalogue the lists of scenarios, designs, suites, claims and bugs, and the choice of a design
 * @property {string} texts the sentences in the code
 * @property {string} api the pages of the API, which quote types and comments
 */

/**
 * The digest of each part of the sample, with that of the sources which gave it.
 *
 * @typedef {Readonly<Record<string, { readonly sources: string, readonly digest: string }>>} Memos
 */

/** Keeps the sample of sources that started no step, and so did not get into the state. */
const LOCAL_MEMOS = "out/renew/memos.json";

const READMES = BUNDLED_FOLDERS.map((folder) => `${folder}/README.md`);

const SAMPLED_CODE = {
  files: [...SIMULATED_FOLDERS, "tooling/renew", "package-lock.json"],
  ignored: [...READMES, "tooling/renew/state.json"],
};

const API_SOURCES = {
  files: [
    ...BUNDLED_FOLDERS,
    "tooling/api-reference.js",
    "tooling/api-declarations.js",
    "tooling/api-pages.js",
    "tooling/library-modules.js",
    "package.json",
  ],
  ignored: [...READMES, "messages/en", "messages/zh-CN"],
};

/** @returns {Memos} */
export function readMemos() {
  return existsSync(join(ROOT, LOCAL_MEMOS)) ? JSON.parse(readText(LOCAL_MEMOS)) : {};
}

/** @typedef {Awaited<ReturnType<typeof loadProduct>>} Product */

/** @type {Readonly<Record<keyof Sample, (load: () => Promise<Product>) => Promise<string> | string>>} */
const PARTS = {
  runs: async (load) => (await load()).digestRuns(),
  async measurements(load) {
    const product = await load();
    return digestOf([await product.digestMeasurements(), ...digestAllFigures(product)].join());
  },
  claims: async (load) => (await load()).digestExperiments(),
  catalogue: async (load) => (await load()).digestCatalogue(),
  texts() {
    const texts = listFiles({ files: SIMULATED_FOLDERS })
      .filter((path) => path.endsWith(".ts"))
      .flatMap((path) => listTexts(path, readText(path)));
    return digestOf([...new Set(texts)].sort().join("\n"));
  },
  api: async () => digestOf([...(await generateApiPages())].join()),
};

/** The bundle of each version of the code. @type {Map<string, Promise<Product>>} */
const products = new Map();

/** @param {string} code */
function loadOnce(code) {
  const product = products.get(code) ?? loadProduct();
  products.set(code, product);
  return product;
}

/** The pages of the API quote only documentation comments, so other comments and empty lines do not count. */
function digestApiSources() {
  return digestOfFiles(API_SOURCES, (_, text) => text.replaceAll(/^\s*(\/\/.*)?(\n|$)/gm, ""));
}

/** The compiler takes a second to load, which a renewal without work should not spend. */
export async function generateApiPages() {
  return (await import("../api-reference.js")).apiReference();
}

/**
 * Returns today's digests of some parts of the sample.
 *
 * @param {readonly (keyof Sample)[]} wanted
 * @returns {Promise<Partial<Sample>>}
 */
export async function takeSample(wanted) {
  const code = digestOfFiles(SAMPLED_CODE);
  /** @type {Partial<Sample>} */
  const sample = {};
  for (const part of wanted) {
    const sources = part === "api" ? digestApiSources() : code;
    const known = [readState().memos[part], readMemos()[part]].find((memo) => memo?.sources === sources);
    if (known === undefined) console.log(`  comparing a sample: ${part}`);
    const digest = known?.digest ?? (await PARTS[part](() => loadOnce(code)));
    replaceFile(LOCAL_MEMOS, JSON.stringify({ ...readMemos(), [part]: { sources, digest } }));
    sample[part] = digest;
  }
  return sample;
}

/**
 * @param {import("./step.js").Inputs} inputs
 * @param {Partial<Sample>} sample
 */
export function digestInputs(inputs, sample) {
  return digestOf([...inputs.sample.map((part) => sample[part]), digestOfFiles(inputs)].join());
}
