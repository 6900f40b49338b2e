/** A function of the user that no run has called. */
export interface UncalledFunction {
  /** "" for an anonymous function. */
  readonly name: string;
  /** The path from the working directory. */
  readonly file: string;
  readonly line: number;
}

/** The code that no run of a hunt has reached. */
export interface UnreachedCode {
  /** For a model or a server in JavaScript or TypeScript. Only the command line measures this. */
  readonly functions?: { readonly total: number; readonly uncalled: readonly UncalledFunction[] };
  /** The coverage points of a built-in design. */
  readonly points?: { readonly total: number; readonly unreached: readonly string[] };
}

export function describeUncalled({ name, file, line }: UncalledFunction): string {
  return name === "" ? `${file}:${line}` : `${name} (${file}:${line})`;
}
