/** Finds out which of the user's functions a thread has called, with V8's own coverage. No code is changed for that. */
import { existsSync, readFileSync } from "node:fs";
import type { SourceMap, SourceMapping } from "node:module";
import { partitionPoint } from "../host/partition-point.ts";
import { measurePreamble, originalName } from "../programs/node/loader/generated-code.ts";
import { ownerOfCode, pathOfScript } from "./code-owner.ts";
import { connectInspector, isCoverageMeasured, type CompiledScript, type ThreadInspector } from "./inspector.ts";
import { readSourceMap } from "./source-map.ts";

export interface CoveredFunction {
  readonly name: string;
  /** The file that was loaded. `path` and `line` say where the function was written. */
  readonly script: string;
  readonly path: string;
  readonly line: number;
  readonly isCalled: boolean;
}

export interface ThreadCoverage {
  readonly runs: number;
  /** It lacks the functions inside one that was never called, because V8 has not compiled them. */
  readonly functions: readonly CoveredFunction[];
}

interface ReportedFunction {
  readonly name: string;
  readonly offset: number;
  readonly isCalled: boolean;
}

interface ReportedScript {
  readonly path: string;
  /** By offset and name. V8 may report a function first as not called, and later as called. */
  readonly functions: Map<string, ReportedFunction>;
}

/** A script that matches this may load a further one at any time. */
const LOADS_MODULES = /require|\bimport\s*\(/i;

export class FunctionCoverage {
  private readonly inspector: ThreadInspector;
  /** By the id of the script. */
  private readonly reported = new Map<string, ReportedScript>();
  private readonly adopted: CoveredFunction[] = [];
  private notedRuns = 0;
  private nextCollection = 1;
  private isStopped = false;

  /**
   * Call this before the user's code is loaded. Returns undefined while the user's own coverage tool runs, because V8 has
   * one set of counts for a thread, and reading them clears them.
   */
  static start(): FunctionCoverage | undefined {
    const inspector = isCoverageMeasured() ? undefined : connectInspector();
    return inspector && new FunctionCoverage(inspector);
  }

  private constructor(inspector: ThreadInspector) {
    this.inspector = inspector;
    inspector.startCoverage();
  }

  get runs(): number {
    return this.notedRuns;
  }

  /**
   * Call this after each run. V8 inlines only functions that it has reported, but each report costs as much as a run.
   *
   * @param mayStop whether the measurement may end once every function has been called. For a server it must go on,
   *   because any later run may load a further program
   */
  noteRun(mayStop = false): void {
    if (++this.notedRuns < this.nextCollection || this.isStopped) return;
    this.nextCollection *= 3;
    this.collect();
    const scripts = [...this.reported.values()];
    if (mayStop && scripts.length > 0 && scripts.every(isComplete)) this.stop();
  }

  /** Adds what an earlier command has measured in runs that this thread need not repeat. */
  adopt(functions: readonly CoveredFunction[]): void {
    for (const each of functions) this.adopted.push(each);
  }

  read(): ThreadCoverage {
    this.collect();
    const scripts = this.inspector.readScripts([...this.reported.keys()]);
    const functions = scripts.flatMap((script) =>
      locateFunctions(script, [...(this.reported.get(script.scriptId)?.functions.values() ?? [])]),
    );
    return { runs: this.runs, functions: [...this.adopted, ...functions] };
  }

  stop(): void {
    this.isStopped = true;
    this.inspector.stopCoverage();
  }

  private collect(): void {
    if (this.isStopped) return;
    for (const { scriptId, url, functions } of this.inspector.takeCoverage()) {
      // A server can also load a module from its simulated disk.
      if (ownerOfCode(url) !== "user" || !existsSync(pathOfScript(url))) continue;
      const script: ReportedScript = this.reported.get(scriptId) ?? { path: pathOfScript(url), functions: new Map() };
      this.reported.set(scriptId, script);
      for (const { functionName: name, ranges } of functions) {
        for (const { startOffset: offset, count } of ranges) {
          const key = `${offset} ${name}`;
          const isCalled = count > 0 || script.functions.get(key)?.isCalled === true;
          script.functions.set(key, { name, offset, isCalled });
        }
      }
    }
  }
}

/** Whether later runs can add nothing. V8 reports the functions inside a function as soon as that one is called. */
function isComplete({ path, functions }: ReportedScript): boolean {
  if ([...functions.values()].some(({ isCalled }) => !isCalled)) return false;
  return existsSync(path) && !LOADS_MODULES.test(readFileSync(path, "utf8"));
}

/** Leaves out the functions that a compiler has added, and those of the packages in a bundle. */
function locateFunctions(script: CompiledScript, functions: readonly ReportedFunction[]): CoveredFunction[] {
  const { path, source, sourceMapURL } = script;
  const map = readSourceMap(path, sourceMapURL);
  const preamble = measurePreamble(source);
  const lineStarts = [preamble, ...Array.from(source.matchAll(/\n/g), ({ index }) => index + 1)];
  return functions.flatMap(({ name, offset, isCalled }) => {
    // V8 also takes a whole script for a function, and the initializers of a class's fields.
    if (offset < preamble || (offset === 0 && name === "") || name.startsWith("<")) return [];
    const line = partitionPoint(lineStarts, (start) => start <= offset) - 1;
    const place = map === undefined ? { path, line } : findOriginal(map, line, offset - (lineStarts[line] ?? 0));
    if (place === undefined || ownerOfCode(place.path) !== "user") return [];
    return { name: originalName(name), script: path, path: place.path, line: place.line + 1, isCalled };
  });
}

/** Lines count from 0. Returns undefined for a line that was not compiled from any source. */
function findOriginal(map: SourceMap, line: number, column: number): { path: string; line: number } | undefined {
  // The loader of servers keeps lines but moves columns, so a function may begin before the first entry of its line.
  const { originalSource, originalLine = 0 } =
    [column, Number.MAX_SAFE_INTEGER]
      .map((each): Partial<SourceMapping> => map.findEntry(line, each))
      .find(({ generatedLine }) => generatedLine === line) ?? {};
  return originalSource === undefined ? undefined : { path: pathOfScript(originalSource), line: originalLine };
}
