import { basename } from "node:path";
import { inspect } from "node:util";
import { formatFrame, keepInnermost } from "../../program-stack.ts";
import type { FailedCall } from "../../program.ts";
import { describeEmitter } from "../failure/emitters.ts";
import { originalPlaces } from "../loader/source-maps.ts";
import type { NodeProcess } from "../process/node-process.ts";
import { isOwnPlace, REAL_NODE, type NotSimulatedError } from "../process/refusal.ts";
import type { ProgramCode } from "./program-code.ts";

/** `at NAME (FILE:LINE:COLUMN)`, or the place alone. */
const FRAME = /^\s+at (?:async )?(?:(.+?) \()?(\/.+):(\d+):\d+\)?$/gm;
/** These remedies exist only in `simulate`. */
const FOR_TESTS = /\bmodules\b|sim\.import|\bnode\b(?!:)/;

/** What the node learns of an error that has ended its program. */
interface CrashDescription {
  /** The lines for the log. The last one names the error, and has no place, so that cases survive an edit. */
  readonly lines: readonly string[];
  readonly frames: readonly string[];
}

export function describeCrash(process: NodeProcess, error: unknown, code: ProgramCode): CrashDescription {
  if (!(error instanceof Error))
    return { lines: [`Uncaught ${inspect(error, { breakLength: Infinity })}`], frames: [] };
  const frames = [...(error.stack ?? "").matchAll(FRAME)].flatMap(([, name, file = "", line]) => {
    if (!code.includes(file) || isOwnPlace(file)) return [];
    return formatFrame(name, basename(originalPlaces(`${file}:${line}`)));
  });
  const emitter = process.world.isWatched ? describeEmitter(process, error) : undefined;
  return {
    lines: [emitter ?? [], `${error.name}: ${error.message.replace(/\n[^]*/, "")}`].flat(),
    frames: keepInnermost(frames),
  };
}

/** Returns undefined for an error that no system call has caused, such as one for an invalid argument. */
export function describeFailedCall(error: unknown): FailedCall | undefined {
  const { syscall: name, code, path } = (error ?? {}) as NodeJS.ErrnoException;
  if (name === undefined || code === undefined) return undefined;
  return { name, code, text: `${name}(${path === undefined ? "…" : JSON.stringify(path)}) = -1 ${code}` };
}

/** Returns the words for a refusal that follow "the program". */
export function describeRefusal({ parts }: NotSimulatedError): string {
  const { userAction, reason, places } = parts;
  const [explanation, remedy = ""] = reason.split(/[:;] (.*)/s);
  const where = places.length === 0 ? "" : ` at ${places.join(" ← ")}`;
  return `${userAction}${where}, ${FOR_TESTS.test(remedy) ? explanation : reason}. ${REAL_NODE}`;
}
