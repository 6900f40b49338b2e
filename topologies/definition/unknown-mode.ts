/** The id of a mode names an unknown switch or base. */
export class UnknownModeError extends Error {
  override readonly name = "UnknownModeError";
  /** The part of the id that is unknown. */
  readonly part: string;
  readonly what: "base" | "switch";
  readonly known: readonly string[];

  constructor(id: string, part: string, what: "base" | "switch", known: readonly string[]) {
    super(`mode '${id}' names the ${what} '${part}', which does not exist; choose from ${known.join(", ")}`);
    this.part = part;
    this.what = what;
    this.known = known;
  }
}
