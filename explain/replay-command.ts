/**
 * Returns the command that replays a seed.
 *
 * @param word the scenario's name, or the path of its file; options of a trace may follow, such as " --unit=s"
 * @param build warns the reader if their build differs; without it, no build is named
 */
export function seedReplay(word: string, topology: string, seed: number, build?: string): string {
  const subject = word
    .split(/ (?=--[a-z-]+=)/)
    .map(shellWord)
    .join(" ");
  const command = `npx faultline replay ${subject} --design ${shellWord(topology)} --seed ${seed}`;
  return build === undefined ? command : `${command} --build ${build}`;
}

/** Returns the command that replays a saved case or plan. */
export function fileReplay(file: string): string {
  return `npx faultline replay ${shellWord(file)}`;
}

/** Quotes a word for a shell if necessary. */
export function shellWord(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}
