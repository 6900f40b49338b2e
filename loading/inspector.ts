/**
 * Reads what JavaScript hides from a program: where a function stands, the variables that it closes over, and private
 * fields. It asks V8's inspector on this thread, which opens no port and answers at once.
 */
import type { Debugger, Profiler, Runtime, Session } from "node:inspector";
import type { SourceMapping } from "node:module";
import { runInThisContext } from "node:vm";
import { pathOfScript } from "./code-owner.ts";
import { readSourceMap } from "./source-map.ts";

export interface CodePlace {
  readonly path: string;
  readonly line: number;
  readonly column: number;
}

export interface CompiledScript {
  readonly scriptId: string;
  readonly path: string;
  readonly source: string;
  /** "" if it has none. */
  readonly sourceMapURL: string;
}

/** The inspector takes only source text, so values pass through an object that this expression reaches. */
const MAILBOX = `globalThis[Symbol.for("faultline.inspector")]`;
const GROUP = "faultline";
const KEPT_GROUP = "faultline-kept";

/** The properties of an object by their sort, such as `internalProperties`. */
type Properties = Partial<Record<string, Pick<Runtime.PropertyDescriptor, "name" | "value" | "get" | "set">[]>>;

class ThreadInspector {
  private readonly session: Session;
  private readonly mailbox: { value?: unknown; receive?: unknown };
  private readonly scripts = new Map<string, Pick<Debugger.ScriptParsedEventDataType, "url" | "sourceMapURL">>();
  private readonly keptHandles = new Map<object, string | undefined>();

  constructor() {
    this.session = new (process.getBuiltinModule("node:inspector").Session)();
    this.session.connect();
    this.session.on("Debugger.scriptParsed", ({ params: { scriptId, url, sourceMapURL = "" } }) => {
      if (url !== "") this.scripts.set(scriptId, { url, sourceMapURL });
    });
    // Jest runs tests with a global object of their own. An earlier copy of this module may have made the mailbox.
    this.mailbox = runInThisContext(`${MAILBOX} ??= {}`) as object;
    Reflect.set(globalThis, Symbol.for("faultline.inspector"), this.mailbox);
  }

  /** Returns an object's private fields, such as "#size", and internal slots, such as "[[Scopes]]", by their names. */
  readHidden(object: object, names: RegExp): [name: string, value: unknown][] {
    return this.withHandle(object, (objectId) => {
      const { internalProperties = [], privateProperties = [] } = this.listProperties(objectId);
      return [...internalProperties, ...privateProperties].flatMap(({ name, value }) =>
        value !== undefined && names.test(name) ? [[name, this.fetch(value)]] : [],
      );
    });
  }

  /**
   * Returns the slot "[[Scopes]]" of a function. Each run asks for that, so the function keeps its handle: with each new
   * one, the inspector would send the function's whole source.
   */
  readScopes(code: object): unknown {
    const objectId = this.keptHandles.get(code) ?? this.createHandle(code, KEPT_GROUP);
    this.keptHandles.set(code, objectId);
    const { result = [], internalProperties = [], privateProperties = [] } = this.listProperties(objectId);
    try {
      const scopes = internalProperties.find(({ name }) => name === "[[Scopes]]")?.value;
      return scopes && this.fetch(scopes);
    } finally {
      this.mailbox.value = undefined;
      // The handles in the answer have joined the group that is kept.
      for (const { value, get, set } of [...result, ...internalProperties, ...privateProperties]) {
        for (const part of [value, get, set])
          if (part?.objectId !== undefined) this.post("Runtime.releaseObject", { objectId: part.objectId });
      }
    }
  }

  /** Returns where a function begins; undefined for a native or bound function. */
  locate(code: object): Debugger.Location | undefined {
    return this.readHidden(code, /^\[\[FunctionLocation/)[0]?.[1] as Debugger.Location | undefined;
  }

  /** Returns the file of a location; "" for code that has none. */
  pathOf({ scriptId }: Debugger.Location): string {
    if (!this.scripts.has(scriptId)) {
      this.scripts.set(scriptId, { url: "" });
      // The debugger announces all scripts when it starts.
      this.post("Debugger.enable");
      this.stopDebugger();
    }
    return pathOfScript(this.scripts.get(scriptId)?.url ?? "");
  }

  /** Returns where a function stands in its file, also if a test runner has compiled that file. */
  placeOf(code: object): CodePlace | undefined {
    const location = this.locate(code);
    if (location === undefined) return undefined;
    const { scriptId, lineNumber, columnNumber = 0 } = location;
    const path = this.pathOf(location);
    const mapUrl = this.scripts.get(scriptId)?.sourceMapURL ?? "";
    const map = mapUrl.startsWith("data:") ? readSourceMap(path, mapUrl) : undefined;
    const entry: Partial<SourceMapping> =
      map?.payload.sources.length === 1 ? map.findEntry(lineNumber, columnNumber) : {};
    const { originalLine = lineNumber, originalColumn = columnNumber } = entry;
    return { path, line: originalLine + 1, column: originalColumn + 1 };
  }

  /**
   * Evaluates an expression inside each of some functions whenever it is called, and passes the value to `receive`.
   * The expression is the condition of a breakpoint that never pauses.
   *
   * @returns the function that ends this
   */
  evaluateAtCalls(expressions: ReadonlyMap<object, string>, receive: (value: never) => void): () => void {
    this.mailbox.receive = receive;
    this.post("Debugger.enable");
    const added = [...expressions].map(([code, expression]) =>
      this.withHandle(code, (objectId) => {
        const condition = `void ${MAILBOX}.receive(${expression})`;
        return this.post("Debugger.setBreakpointOnFunctionCall", { objectId, condition });
      }),
    );
    return () => {
      for (const breakpoint of added) this.post("Debugger.removeBreakpoint", breakpoint);
      this.mailbox.receive = undefined;
      this.stopDebugger();
    };
  }

  /** Makes V8 note which functions are called. Exact counts would turn its optimizing compiler off. */
  startCoverage(): void {
    this.post("Profiler.enable");
    this.post("Profiler.startPreciseCoverage", { callCount: false, detailed: false });
  }

  /** Returns the functions that were first called since the last time, and the functions directly inside them. */
  takeCoverage(): Profiler.ScriptCoverage[] {
    return (this.post("Profiler.takePreciseCoverage") as Profiler.TakePreciseCoverageReturnType).result;
  }

  stopCoverage(): void {
    this.post("Profiler.disable");
  }

  /** Returns scripts as V8 has got them, which is after any compiler. */
  readScripts(scriptIds: readonly string[]): CompiledScript[] {
    this.post("Debugger.enable");
    try {
      return scriptIds.map((scriptId) => {
        const { url = "", sourceMapURL = "" } = this.scripts.get(scriptId) ?? {};
        const answer = this.post("Debugger.getScriptSource", { scriptId }) as Debugger.GetScriptSourceReturnType;
        return { scriptId, path: pathOfScript(url), source: answer.scriptSource, sourceMapURL };
      });
    } finally {
      this.stopDebugger();
    }
  }

  /** A running debugger makes each `await` several times as slow. But V8 drops its counts of blocks when it stops. */
  private stopDebugger(): void {
    if (this.mailbox.receive === undefined && !isCoverageMeasured()) this.post("Debugger.disable");
  }

  private withHandle<Result>(object: object, use: (objectId: string | undefined) => Result): Result {
    try {
      return use(this.createHandle(object, GROUP));
    } finally {
      this.mailbox.value = undefined;
      this.post("Runtime.releaseObjectGroup", { objectGroup: GROUP });
    }
  }

  private createHandle(object: object, objectGroup: string): string | undefined {
    this.mailbox.value = object;
    const answer = this.post("Runtime.evaluate", { expression: `${MAILBOX}.value`, objectGroup });
    return (answer as Runtime.EvaluateReturnType).result.objectId;
  }

  private listProperties(objectId: string | undefined): Properties {
    return this.post("Runtime.getProperties", { objectId, ownProperties: true });
  }

  private fetch({ objectId, unserializableValue, value }: Runtime.RemoteObject): unknown {
    if (unserializableValue !== undefined) return runInThisContext(unserializableValue);
    if (objectId === undefined) return value;
    const functionDeclaration = `function () { "use strict"; ${MAILBOX}.value = this; }`;
    this.post("Runtime.callFunctionOn", { objectId, functionDeclaration });
    return this.mailbox.value;
  }

  private post(method: string, params: object = {}): object {
    const answer: { error?: Error | null; result?: object | undefined } = {};
    this.session.post(method, params, (error, result) => Object.assign(answer, { error, result }));
    if (answer.error) throw answer.error;
    return answer.result ?? {};
  }
}

/** Whether a coverage tool of the user is at work. */
export function isCoverageMeasured(): boolean {
  const vitest = Reflect.get(globalThis, "__vitest_worker__") as
    | { readonly config?: { readonly coverage?: { readonly enabled?: boolean } } }
    | undefined;
  return Boolean(process.env["NODE_V8_COVERAGE"]) || vitest?.config?.coverage?.enabled === true;
}

export type { ThreadInspector };

let connected: ThreadInspector | undefined;

/** Returns undefined if Node was built without an inspector, or if its permission model forbids one. */
export function connectInspector(): ThreadInspector | undefined {
  if (!process.features.inspector || "permission" in process) return undefined;
  return (connected ??= new ThreadInspector());
}
