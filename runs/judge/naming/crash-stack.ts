/** Reduces the stack of a crash to the functions by which the crash is known in other runs, and after an edit. */

/** Stands for a function of a compiled program that has no symbol for it. */
const NO_SYMBOL = "?";
/** The place alone is not enough, because it may be a routine for aborting whose name does not say so. */
const FUNCTIONS = 2;
/** A logger may have this many functions of its own between its method `Panic` and the panic itself. */
const MAX_ABORTING = 8;
export const MAX_NAME_LENGTH = 200;

/** `NAME (FILE:LINE)`; the name alone without debugging information; `FILE:LINE` for an anonymous function. */
const FRAME = /^(?:(.+) \(.+:\d+\)|(.+):(\d+)|(.+))$/;
const ADDRESS = /\+0x[\da-f]+$|^wasm-function\[\d+\]$/;
/** A compiler splits and copies functions, and gives these endings to the parts. */
const COMPILER_SUFFIX = /(\.(cold|part|isra|constprop|lto_priv|llvm)(\.\d+)?| \[clone [^\]]*\])+$/;
/** Only its name shows that a function serves to abort: `_serverAssert`, `log.Panicf`, `fatal_error`, `die`. */
const ABORTING_WORD = /\b(assert|assertion|panicf?|panicln|fatalf?|fatalln|unreachable)\b/;
/** These words also begin the names of ordinary functions, such as `checkHeader` and `abortTransaction`. */
const ABORTING_LAST_WORD = /\b(abort|die|fail|failed|crash|bug|throw|invariant|check|ensure|require|demand|must)$/;

export interface CrashStack {
  /** Innermost first. An anonymous function has the name of its file. */
  readonly stack: readonly string[];
  /** The line of the crash, only if its function is anonymous. */
  readonly line?: number | undefined;
}

interface Frame {
  readonly name: string;
  /** Present if the function is anonymous. */
  readonly line?: number;
}

/**
 * Returns the function that has failed and its caller; undefined if no function has a name. Of a program's routines for
 * aborting, only the one that the function has called is kept, because that tells its assertion from its panic.
 *
 * @param shown the frames of the program as people are shown them, innermost first
 */
export function reduceStack(shown: readonly string[]): CrashStack | undefined {
  const frames = shown.map(readFrame).filter(({ name }, at, all) => name !== all[at - 1]?.name);
  const names = frames.map(({ name }) => name);
  const own = names.findIndex((name) => name !== NO_SYMBOL && !isAborting(name));
  if (own < 0) return undefined;
  const called = names.slice(0, own).findLastIndex(isAborting);
  const outermost = names.slice(0, MAX_ABORTING).findLastIndex((name) => ABORTING_WORD.test(wordsOf(name)));
  const callers = names.flatMap((name, at) => (at >= own && at > outermost && name !== NO_SYMBOL ? at : []));
  const last = callers.slice(0, FUNCTIONS).at(-1) ?? outermost;
  const line = frames[own]?.line;
  return { stack: names.slice(Math.max(called, 0), last + 1), ...(line !== undefined && { line }) };
}

/** Whether the function that has failed has a name. Otherwise other functions may have the same stack. */
export function namesPlace({ stack, line }: CrashStack): boolean {
  return line === undefined && stack.find((name) => !isAborting(name)) !== NO_SYMBOL;
}

export function isSameStack(one: readonly string[], other: readonly string[]): boolean {
  return one.length === other.length && one.every((name, at) => isSameFunction(name, other[at] ?? ""));
}

/** Some versions of Node call the class of every static method "Function". */
function isSameFunction(one: string, other: string): boolean {
  const withoutClass = (name: string): string => name.replace(/^[^.]+\./, "Function.");
  return one === other || withoutClass(one) === other || one === withoutClass(other);
}

function readFrame(shown: string): Frame {
  const [, located, file, line, bare = ""] = FRAME.exec(shown) ?? [];
  if (file !== undefined) return { name: file.slice(0, MAX_NAME_LENGTH), line: Number(line) };
  const name = located ?? bare;
  return { name: ADDRESS.test(name) ? NO_SYMBOL : name.replace(COMPILER_SUFFIX, "").slice(0, MAX_NAME_LENGTH) };
}

function isAborting(name: string): boolean {
  const words = wordsOf(name);
  return ABORTING_WORD.test(words) || ABORTING_LAST_WORD.test(words);
}

/** Splits the name of a function, without its module or class, into words: "db::serverPanic" becomes "server panic". */
function wordsOf(name: string): string {
  return name
    .replace(/^.*[.:]/, "")
    .replaceAll(/(?<=[a-z])(?=[A-Z])|_/g, " ")
    .trim()
    .toLowerCase();
}
