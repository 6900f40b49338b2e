import { readFileSync } from "node:fs";
import { deflateRawSync } from "node:zlib";

const SUFFIX = ".compressed.js";

/** Code for a module of the bundle. It defines `unpack`, which reverses {@link compress}. */
export const UNPACK = `
  import { inflateSync, strFromU8, strToU8 } from "fflate/browser";
  const unpack = (text) => JSON.parse(strFromU8(inflateSync(strToU8(atob(text), true))));`;

/** @param {unknown} data */
export function compress(data) {
  return deflateRawSync(JSON.stringify(data), { level: 9 }).toString("base64");
}

/**
 * Bundles the saved figures, cases and outcomes of claims, and the recorded runs, in compressed form. Their names repeat so
 * often that they shrink to a quarter or less.
 *
 * @type {import("rolldown").Plugin}
 */
export const COMPRESS_RECORDS = {
  name: "compress-records",
  resolveId: {
    order: "pre",
    filter: { id: /\.json$/ },
    // Under its own name, the module would be parsed as JSON.
    async handler(source, importer) {
      const { id = "" } = (await this.resolve(source, importer)) ?? {};
      return /[\\/]((saved|scenarios[\\/]cases)[\\/][\w-]+|recorded-\w+|claims[\\/]outcomes)\.json$/.test(id)
        ? id + SUFFIX
        : null;
    },
  },
  load: {
    filter: { id: /\.json\.compressed\.js$/ },
    handler(id) {
      const packed = compress(JSON.parse(readFileSync(id.slice(0, -SUFFIX.length), "utf8")));
      return `${UNPACK} export default /* @__PURE__ */ unpack("${packed}");`;
    },
  },
};
