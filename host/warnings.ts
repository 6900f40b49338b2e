/** Something that a user wrote which is legal, but may not mean what the user thinks. */
export interface Warning {
  readonly kind:
    | "ignored-key"
    | "short-duration"
    | "short-sleeps"
    | "unknown-host"
    | "short-name"
    | "memory-only"
    | "outside-disk"
    | "integers-refused"
    | "never-compacted"
    | "loopback-only"
    | "unknown-outcomes"
    | "trial-repeats"
    | "change-not-shown"
    | "late-import";
  /** The file, field or function that was given it, or the address of a listener. */
  readonly where: string;
  /** The key, the number of nanoseconds or writes, the host, the port, the operation, or the mode that a short name means. */
  readonly key: string;
  /** The valid keys or hosts, the host of a listener, or a request and its reply. */
  readonly known?: readonly string[];
}

/** Gives each warning once, although a scenario makes the same call for every seed. No run can read this state. */
class Warnings {
  private readonly given = new Set<string>();
  private print = printToConsole;

  add(warning: Warning): void {
    const id = `${warning.kind} ${warning.where} ${warning.key}`;
    if (this.given.has(id)) return;
    this.given.add(id);
    this.print(warning);
  }

  /** Lets the command line warn in the user's language. */
  printWith(print: (warning: Warning) => void): void {
    this.given.clear();
    this.print = print;
  }
}

export const warnings = new Warnings();

export function printToConsole({ kind, where, key, known = [] }: Warning): void {
  const problem = {
    "ignored-key": `ignores '${key}'; it knows ${known.join(", ")}`,
    "short-duration": `is ${key} nanoseconds; for milliseconds, write ${key} * MILLISECOND`,
    "short-sleeps": `keeps pausing for ${key} nanoseconds, which makes runs slow; if you mean milliseconds, write ${key} * MILLISECOND`,
    "unknown-host": `names '${key}', which is no host; the hosts are ${known.join(", ")}`,
    "short-name": `means ${key}`,
    "late-import": "awaits import(), for which the simulation does not wait; import at the top of the file",
    "integers-refused": `answers only with errors, such as '${key}'; if it expects strings, use wasiDesign(FILE, { strings: true })`,
    "memory-only": `writes no file, so a crash loses its data; to test it without crashes, give its design the option disk: "none"`,
    "outside-disk":
      "is not on the server's disk, so a restart loses what it writes there; if that is data, set 'mountPoint'",
    "never-compacted": `renamed or removed no file in ${key} writes. If it ever rotates or compacts its files, lower its size limits so that the hunt tests that code. Otherwise, ignore this warning`,
    "unknown-outcomes": `has had no fault, but many calls of the adapter's '${key}' gave no result (${known.join(", ")}). Faultline can check little about such calls, so return a result whenever the server's reply is clear`,
    "trial-repeats": `has not passed the adapter check yet, because the adapter's '${key}' keeps failing (${known.join(", ")}); Faultline repeats the call for up to 30 simulated seconds`,
    "change-not-shown": `has had no fault, but reads in the adapter check did not show an acknowledged '${key}' (${known.join(", ")}); if the server is right, correct the adapter`,
    "loopback-only": `is the only address on which ${known.join(", ")} listens at port ${key}, so it refused another node; make it listen on :${key}, for example through 'args'`,
  }[kind];
  // oxlint-disable-next-line determinism/globals -- every platform has a console, and no run depends on what it shows
  const { console } = globalThis as unknown as { readonly console: { warn(text: string): void } };
  console.warn(`faultline: ${where} ${problem}`);
}
