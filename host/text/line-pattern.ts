/** Returns a line of a program's log without its numbers and their lists, which differ between lines of one kind. */
export function patternOfLine(line: string): string {
  return line.replaceAll(/\w*\d[\w.]*/g, "0").replaceAll(/0(, ?0)+/g, "0");
}
