import type { Message } from "./text/message.ts";
import { warningTexts } from "./text/warning-texts.ts";

/** Something that a user wrote which is legal, but may not mean what the user thinks. */
export interface Warning {
  readonly kind:
    | "ignored-key"
    | "short-duration"
    | "short-sleeps"
    | "unknown-host"
    | "short-name"
    | "memory-only"
    | "integers-refused"
    | "no-restart"
    | "loopback-only"
    | "unknown-outcomes"
    | "adapter-check-sql-error"
    | "change-not-shown"
    | "late-import";
  /** The file, field or function that was given it, or the address of a listener. */
  readonly where: string;
  /** The key, the number of nanoseconds or writes, the host, the port, the operation, or the mode that a short name means. */
  readonly key: string;
  /** The valid keys or hosts, the host of a listener, or a request and its reply. */
  readonly known?: readonly string[];
}

interface WarningMessage extends Message {
  readonly id: keyof typeof warningTexts;
}

/** Gives each warning once, although a scenario makes the same call for every seed. No run can read this state. */
class Warnings {
  private readonly given = new Set<string>();
  private readonly collections = new Set<Map<string, Warning>>();
  private print = printToConsole;
  private isMuted = false;

  add(warning: Warning): void {
    if (this.isMuted) return;
    const id = `${warning.kind} ${warning.where} ${warning.key}`;
    for (const collection of this.collections) if (!collection.has(id)) collection.set(id, warning);
    if (this.given.has(id)) return;
    this.given.add(id);
    this.print(warning);
  }

  /** Does some work, and lists the warnings that it has added, including those that were given before. */
  async collect<Result>(work: () => Promise<Result>): Promise<{ result: Result; added: Warning[] }> {
    const collection = new Map<string, Warning>();
    this.collections.add(collection);
    try {
      return { result: await work(), added: [...collection.values()] };
    } finally {
      this.collections.delete(collection);
    }
  }

  /** Drops the warnings of some work that is not what the user has configured. */
  async mute<Result>(work: () => Promise<Result>): Promise<Result> {
    this.isMuted = true;
    return work().finally(() => void (this.isMuted = false));
  }

  /** Lets the command line warn in the user's language. */
  printWith(print: (warning: Warning) => void): void {
    this.given.clear();
    this.print = print;
  }
}

export const warnings = new Warnings();

/** Returns a warning as a message of the catalogues. */
export function describeWarning({ kind, where, key, known = [] }: Warning): WarningMessage {
  return { id: `warning-${kind}`, params: { where, key, known: known.join(", ") } };
}

export function printToConsole(warning: Warning): void {
  const { id, params } = describeWarning(warning);
  const text = warningTexts[id].replaceAll(/\{(\w+)\}/g, (_, name: string) => String(params[name]));
  // oxlint-disable-next-line determinism/globals -- every platform has a console, and no run depends on what it shows
  const { console } = globalThis as unknown as { readonly console: { warn(text: string): void } };
  console.warn(`faultline: ${text}`);
}
