import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { compress, UNPACK } from "./compress-records.js";

/**
 * Bundles the Chinese catalogue in compressed form, and unpacks it when its first text is needed. The texts get their ids
 * from the English files of the same names, because the ids are more than a quarter of a catalogue.
 *
 * @type {import("rolldown").Plugin}
 */
export const COMPRESS_CHINESE = {
  name: "compress-chinese",
  load: {
    filter: { id: /[\\/]messages[\\/]chinese\.ts$/ },
    handler(path) {
      const files = [...readFileSync(path, "utf8").matchAll(/ from "\.\/zh-CN\/(.+?)"/g)].map(([, file = ""]) => file);
      const parts = files.map((file) => {
        const ids = Object.keys(readTexts(join(dirname(path), "en", file)));
        const translated = readTexts(join(dirname(path), "zh-CN", file));
        const texts = ids.map((id) => translated[id] ?? this.error(`messages/zh-CN/${file} lacks the message ${id}`));
        // The English texts of some messages are in sources rather than in a file of the catalogue.
        return { texts, others: Object.entries(translated).filter(([id]) => !ids.includes(id)) };
      });
      return `
        ${UNPACK}
        ${files.map((file, index) => `import english${index} from "./en/${file}";`).join("")}
        const english = [${files.map((_, index) => `english${index}`).join()}];
        const listTexts = ({ texts, others }, part) => [...Object.keys(english[part]).map((id, at) => [id, texts[at]]), ...others];
        let texts;
        const find = (_, id) => (texts ??= new Map(unpack("${compress(parts)}").flatMap(listTexts))).get(id);
        export const chinese = /* @__PURE__ */ new Proxy({}, { get: find });`;
    },
  },
};

/** @param {string} path */
function readTexts(path) {
  return /** @type {Record<string, string>} */ (JSON.parse(readFileSync(path, "utf8")));
}
