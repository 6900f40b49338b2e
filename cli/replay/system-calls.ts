import type { SystemCallEntry } from "../../host/system-call-log.ts";
import { formatMoment } from "../../messages/format.ts";
import type { Kernel } from "../../sim/kernel.ts";
import type { Terminal } from "../../terminal/terminal.ts";
import { isInScope, type Scope } from "./show-events.ts";

interface TimedEntry extends SystemCallEntry {
  readonly host: string;
  readonly time: number;
}

/** Collects the system calls of a replay, and prints them as `strace -f -T` does. */
export class SystemCallRecorder {
  private readonly scope: Scope;
  private readonly entries: TimedEntry[] = [];

  constructor(scope: Scope) {
    this.scope = scope;
  }

  /** Pass this to the run as its option `observe`. It never ends the run. */
  readonly observe = (kernel: Kernel): (() => boolean) => {
    kernel.onSystemCall = (host, entry) => {
      const timed = { ...entry, host, time: kernel.now };
      if (isInScope(this.scope, timed)) this.entries.push(timed);
    };
    return () => false;
  };

  print(out: Terminal): void {
    const { entries } = this;
    out.write("\n");
    if (entries.length === 0) out.write(`  ${out.say("replay-no-syscalls")}\n`);
    for (const [index, entry] of entries.entries()) {
      if (isWholeCall(entries[index - 1], entry)) continue;
      const { time, host, thread } = entry;
      out.write(`${formatMoment(time).padStart(13)} ${host} [pid ${thread}] ${describe(entry, entries[index + 1])}\n`);
    }
    out.write("\n");
  }
}

/** Whether two neighbours are the halves of one call, which then share a line. */
function isWholeCall(first: TimedEntry | undefined, second: TimedEntry): boolean {
  return (
    first?.kind === "begin" && second.kind === "end" && first.host === second.host && first.thread === second.thread
  );
}

function describe(entry: TimedEntry, next: TimedEntry | undefined): string {
  const { kind, name, text, time } = entry;
  if (kind === "note") return text;
  if (kind === "end") return `<... ${name} resumed>${text}`;
  if (next === undefined || !isWholeCall(entry, next)) return `${text} <unfinished ...>`;
  return text + next.text + (next.time > time ? ` <${formatMoment(next.time - time)}>` : "");
}
