/** The failure that both READMEs replay from its seed. */
import { BUNDLED_FOLDERS } from "../source-folders.js";
import { faultline, generating, readText, RenewError, withPart } from "./step.js";

const REPLAY = "replay hazard-compaction --design shared-disk:as-written --seed 1";

const READMES = [
  { path: "README.md", command: REPLAY },
  { path: "README.zh-CN.md", command: `${REPLAY} --lang zh-CN` },
];

/**
 * Returns a command with the title and the steps of its story, and its last line, which has the fingerprint.
 *
 * @param {string} command
 */
function quoteReplay(command) {
  const words = command.split(" ");
  // Without the option, the language would be that of this machine.
  const { status, stdout } = faultline(words.includes("--lang") ? words : [...words, "--lang", "en"]);
  if (status !== 1) throw new RenewError(`faultline ${command} must find a violation, but exited with ${status}`);
  const [, title, steps] = stdout.split("\n\n");
  const verdict = stdout.trimEnd().split("\n").at(-1);
  return ["```", `$ npx faultline ${command}`, "", title, "", steps, "  …", verdict, "```"].join("\n");
}

/** @type {import("./step.js").Step} */
export const readme = {
  files: [...BUNDLED_FOLDERS, "package-lock.json", ...READMES.map(({ path }) => path)],

  ...generating(() => {
    const pages = READMES.map(
      ({ path, command }) => /** @type {const} */ ([path, withPart(readText(path), "replay", quoteReplay(command))]),
    );
    return Promise.resolve(new Map(pages));
  }),
};
