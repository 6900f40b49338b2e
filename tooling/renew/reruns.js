/** What the reruns for the story of each cell of the table find, so that the page and `replay` need not run them. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { digestOfFiles, loadProduct, readText, replaceFile, ROOT } from "./step.js";

/** @typedef {import("../../explain/story/reruns/recorded-reruns.ts").CellReruns} CellReruns */

const RECORDED = "explain/story/reruns/recorded-reruns.json";

/** Names the cells that an unfinished renewal has done, and the sources that it did them with. */
const PROGRESS = "out/renew/reruns.json";

const FILES = ["explain", "report/hazard-table.ts", "report/recorded-hazards.json"];
const README = "explain/README.md";

/** The gate repeats the reruns of this many cells. Results for a run that has changed are not used, so they mislead nobody. */
const SAMPLE_SIZE = 3;

/** @returns {readonly CellReruns[]} */
function readRecorded() {
  return JSON.parse(readText(RECORDED));
}

/** @param {readonly CellReruns[]} all @param {string} address */
function formatCell(all, address) {
  return all.filter(({ cell }) => cell === address).map((each) => JSON.stringify(each));
}

/** @param {string} sources @returns {string[]} */
function readDone(sources) {
  const progress = existsSync(join(ROOT, PROGRESS)) ? JSON.parse(readText(PROGRESS)) : undefined;
  return progress?.sources === sources ? progress.done : [];
}

/** @type {import("./step.js").Step} */
export const reruns = {
  inputs: { sample: ["runs", "catalogue"], files: FILES, ignored: [README] },

  async renew() {
    const { build, listHarmedCells, rerunCell } = await loadProduct();
    const sources = `${build} ${digestOfFiles({ files: FILES, ignored: [README, RECORDED] })}`;
    const cells = listHarmedCells();
    const done = readDone(sources);
    const renewed = [];
    for (const cell of cells.filter(({ address }) => !done.includes(address))) {
      const [before, found] = [readRecorded(), await rerunCell(cell)];
      const lines = cells.flatMap(({ address }) => formatCell(address === cell.address ? found : before, address));
      replaceFile(RECORDED, `[\n${lines.join(",\n")}\n]\n`);
      done.push(cell.address);
      replaceFile(PROGRESS, JSON.stringify({ sources, done }));
      if (differ(before, found, cell.address)) renewed.push(cell.address);
    }
    return renewed;
  },

  async check() {
    const { listHarmedCells, rerunCell } = await loadProduct();
    const [recorded, cells] = [readRecorded(), listHarmedCells()];
    const outdated = new Set(cells.filter(({ address }) => formatCell(recorded, address).length === 0));
    const distance = Math.ceil(cells.length / SAMPLE_SIZE);
    for (const cell of cells.filter((_, place) => place % distance === distance >> 1)) {
      if (differ(recorded, await rerunCell(cell), cell.address)) outdated.add(cell);
    }
    return [...outdated].map(({ address }) => `the reruns of cell ${address} in ${RECORDED} are out of date`);
  },
};

/** @param {readonly CellReruns[]} one @param {readonly CellReruns[]} other @param {string} address */
function differ(one, other, address) {
  return formatCell(one, address).join() !== formatCell(other, address).join();
}
