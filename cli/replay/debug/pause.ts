import type { Debugger, Session } from "node:inspector";
import { runInThisContext } from "node:vm";

const CONDITION_KEY = "faultline.break-at";

/**
 * Pauses the debugger now, below a comment. The statement is in a script of its own, because debuggers skip those in
 * node_modules. They hide Faultline's frames for the same reason, so that the user's frame comes next.
 */
export function pauseHere(comment: string): void {
  runInThisContext(`// ${comment.replaceAll(/\s+/g, " ")}\ndebugger;\n`, { filename: "faultline-break-at.js" });
}

/** Pauses the debugger at whichever statement of the user's runs next, by a breakpoint on each of them. */
export class StatementBreakpoints {
  private readonly session: Session;
  private readonly locations: Debugger.Location[] = [];
  private added: Debugger.BreakpointId[] = [];

  /** @param shouldPause is asked at each statement while the breakpoints are set */
  constructor(isUsersScript: (url: string) => boolean, shouldPause: () => boolean) {
    Reflect.set(globalThis, Symbol.for(CONDITION_KEY), shouldPause);
    // A session on this thread answers at once, and a pause at its breakpoints reaches every debugger.
    this.session = new (process.getBuiltinModule("node:inspector").Session)();
    this.session.connect();
    const scripts: string[] = [];
    this.session.on("Debugger.scriptParsed", ({ params }) => {
      if (isUsersScript(params.url)) scripts.push(params.scriptId);
    });
    this.session.post("Debugger.enable");
    for (const scriptId of scripts) this.findLocations({ scriptId, lineNumber: 0 });
  }

  set(): void {
    if (this.added.length > 0) return;
    const condition = `globalThis[Symbol.for("${CONDITION_KEY}")]()`;
    for (const location of this.locations) {
      this.session.post("Debugger.setBreakpoint", { location, condition }, (error, result) => {
        // V8 lists some locations twice, and refuses the second breakpoint.
        if (error === null) this.added.push(result.breakpointId);
      });
    }
  }

  clear(): void {
    for (const breakpointId of this.added) this.session.post("Debugger.removeBreakpoint", { breakpointId });
    this.added = [];
  }

  close(): void {
    this.session.disconnect();
    Reflect.deleteProperty(globalThis, Symbol.for(CONDITION_KEY));
  }

  /** V8 returns at most 1,000 locations at a time. */
  private findLocations(start: Debugger.Location): void {
    const found: Debugger.Location[] = [];
    this.session.post("Debugger.getPossibleBreakpoints", { start }, (error, result) => {
      if (error === null) found.push(...result.locations);
    });
    this.locations.push(...found);
    const last = found.at(-1);
    if (last !== undefined && found.length > 1) this.findLocations(last);
  }
}
