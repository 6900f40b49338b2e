/** The frames of the page's first screen. Recording them takes about ten seconds, which `npm start` should not spend. */
import { loadProduct, readText, replaceFile } from "./step.js";

const RECORDED = "report-ui/film/recorded-films.json";

/** Runs all scripts, and returns the text of the file. It has a line for each frame, so that a difference is readable. */
async function record() {
  const { recordFilms, NodeDrain } = await loadProduct();
  const text = JSON.stringify(await recordFilms(new NodeDrain()));
  return `${text.replaceAll(/(?<=[[,])(?=\{"(request|nodes)")|(?="[\w:-]+":(\{"primary"|\[\{"request"))/g, "\n")}\n`;
}

/** @type {import("./step.js").Step} */
export const films = {
  inputs: {
    sample: ["runs", "catalogue"],
    files: ["explain", "report-ui/engine-room", "report-ui/film", "report-ui/playground"],
    ignored: ["explain/README.md"],
  },

  async renew() {
    const text = await record();
    if (text === readText(RECORDED)) return [];
    replaceFile(RECORDED, text);
    return [RECORDED];
  },

  async check() {
    return (await record()) === readText(RECORDED) ? [] : [`${RECORDED} has other frames than its runs`];
  },
};
