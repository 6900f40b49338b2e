/** Converts Node's open modes, such as "r+" or "wx", to POSIX flags, and says what the flags allow. */
import { constants } from "node:fs";

const { O_APPEND, O_CREAT, O_DSYNC, O_EXCL, O_RDONLY, O_RDWR, O_SYNC, O_TRUNC, O_WRONLY } = constants;

const NAMED: Readonly<Record<string, number>> = {
  r: O_RDONLY,
  rs: O_RDONLY | O_SYNC,
  "r+": O_RDWR,
  "rs+": O_RDWR | O_SYNC,
  w: O_TRUNC | O_CREAT | O_WRONLY,
  "w+": O_TRUNC | O_CREAT | O_RDWR,
  a: O_APPEND | O_CREAT | O_WRONLY,
  "a+": O_APPEND | O_CREAT | O_RDWR,
  as: O_APPEND | O_CREAT | O_WRONLY | O_SYNC,
  "as+": O_APPEND | O_CREAT | O_RDWR | O_SYNC,
};

/** Converts an open mode such as "r+" or "wx" to its number. @throws TypeError if Node has no such mode */
export function openFlags(flags: unknown): number {
  if (typeof flags === "number") return flags;
  // Node accepts the letters after the first in any order.
  const text = typeof flags === "string" ? flags : "r";
  const [first = "", ...rest] = text;
  const letters = ["s", "+"].filter((letter) => rest.includes(letter)).join("");
  const known = rest.every((letter) => "xs+".includes(letter)) ? NAMED[first + letters] : undefined;
  if (known === undefined) {
    throw Object.assign(new TypeError(`The argument 'flags' is invalid. Received '${text}'`), {
      code: "ERR_INVALID_ARG_VALUE",
    });
  }
  return rest.includes("x") ? known | O_EXCL : known;
}

export function mayRead(flags: number): boolean {
  return (flags & O_WRONLY) === 0;
}

export function syncsWrites(flags: number): boolean {
  return (flags & (O_SYNC | O_DSYNC)) !== 0;
}

export function mayWrite(flags: number): boolean {
  return (flags & (O_WRONLY | O_RDWR)) !== 0;
}
