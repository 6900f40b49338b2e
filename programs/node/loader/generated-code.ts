/** Tells the code that the loader adds to a module from the code that the user wrote. */

/** Ends what the loader puts before a module's first line. */
export const END_OF_PREAMBLE = "/*$fl_source*/";

/** The variable of a default export without a name. */
export const DEFAULT = "$fl_default";

/** Returns the offset at which a module's own code begins; 0 for a script that the loader has not compiled. */
export function measurePreamble(script: string): number {
  const at = script.indexOf(END_OF_PREAMBLE);
  return at < 0 ? 0 : at + END_OF_PREAMBLE.length;
}

export function originalName(name: string): string {
  return name === DEFAULT ? "default" : name;
}
