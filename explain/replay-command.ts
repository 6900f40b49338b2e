/** Builds the commands that pages and outputs offer. */

const SHORT = "npx faultline";
/** The package of our name on npm is a stranger's. Without this option, npx runs it wherever Faultline is not installed. */
const GUARDED = "npx --no-install faultline";

/** Changes the commands in a text so that they fail if Faultline is not installed. */
export function withoutDownload(text: string): string {
  return text.replaceAll(SHORT, GUARDED);
}

/** Returns a command of Faultline, with each word quoted as a shell needs it. */
export function formatCommand(...words: readonly string[]): string {
  // A page cannot know where its commands are pasted. The command line calls withoutDownload where that is needed.
  const program = "document" in globalThis ? GUARDED : SHORT;
  return [program, ...words.map(shellWord)].join(" ");
}

/** Whether a line of advice is a command, and not a path or a line of code. */
export function isCommand(line: string): boolean {
  return withoutDownload(line).startsWith(`${GUARDED} `);
}

/**
 * Returns the command that replays a seed.
 *
 * @param word the scenario's name, or the path of its file; options of a trace may follow, such as " --unit=s"
 * @param build warns the reader if their build differs; without it, no build is named
 */
export function seedReplay(word: string, topology: string, seed: number, build?: string): string {
  const subject = word.split(/ (?=--[a-z-]+=)/);
  const ofBuild = build === undefined ? [] : ["--build", build];
  return formatCommand("replay", ...subject, "--design", topology, "--seed", String(seed), ...ofBuild);
}

/** Returns the command that replays a saved case or plan. */
export function fileReplay(file: string): string {
  return formatCommand("replay", file);
}

/**
 * Quotes a word for a shell if necessary. Only double quotes work in sh, cmd.exe and PowerShell alike, so single quotes
 * are left for words with a character that some shell interprets within double quotes.
 */
export function shellWord(word: string): string {
  if (/^[\w@%+=:,./-]+$/.test(word)) return word;
  return /["$`!\n“”„]|\\\\|\\$/.test(word) ? `'${word.replaceAll("'", `'\\''`)}'` : `"${word}"`;
}
