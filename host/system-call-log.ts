/** An entry in the log of a native program's system calls. */
export interface SystemCallEntry {
  /** "begin" and "end" have the two halves of a call's text. A "note" is about a signal, or the end of a process. */
  readonly kind: "begin" | "end" | "note";
  readonly thread: number;
  /** The name of the call; "" for a note. */
  readonly name: string;
  readonly text: string;
}
