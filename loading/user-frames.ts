import { basename, isAbsolute, relative, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { existsSync } from "node:fs";
import type { CallLocator } from "../explain/contents/call-places.ts";
import type { CallPlace } from "../explain/contents/contents.ts";
import { isOwnDesign } from "../topologies/family.ts";
import { filesOfModule } from "./import-module.ts";

/** Between a user's call and its trace record lie up to about 25 frames of the simulator. */
const SEARCHED_FRAMES = 48;
const MAX_PLACES = 3;

/** Finds the files of a user's design on the stack. */
export class UserFrames {
  private readonly files: ReadonlySet<string>;
  private readonly folder = process.cwd();
  private readonly names = new Map<string, string | undefined>();

  /** @param design the path of a module that has been loaded */
  constructor(design: string) {
    const [entry = "", ...imported] = filesOfModule(design);
    const isInstalled = (file: string): boolean => file.split(sep).includes("node_modules");
    this.files = new Set([entry, ...imported.filter((file) => isInstalled(entry) || !isInstalled(file))]);
  }

  /** Returns the name under which a script is shown; undefined if it is not the user's. @param script a path or URL */
  nameOf(script: string): string | undefined {
    if (!this.names.has(script)) {
      const path = script.startsWith("file:") ? fileURLToPath(script) : script;
      this.names.set(script, this.files.has(path) ? this.shorten(path) : undefined);
    }
    return this.names.get(script);
  }

  /** @param which "running" leaves out the functions that only await the current one */
  find(which: "all" | "running"): CallPlace[] {
    return captureStack().flatMap((site) => {
      const file = this.nameOf(site.getFileName() ?? "");
      if (file === undefined || (which === "running" && site.isAsync())) return [];
      return { file, line: site.getLineNumber() ?? 0 };
    });
  }

  /** A report may be published, so it must not show the folders outside the project. */
  private shorten(path: string): string {
    const within = relative(this.folder, path);
    return within.startsWith("..") || isAbsolute(within) ? basename(path) : within.replaceAll(sep, "/");
  }
}

/** Returns undefined for a design that is no module of the user's. */
export function userFramesOf(design: string): UserFrames | undefined {
  return isOwnDesign(design) && existsSync(design) ? new UserFrames(design) : undefined;
}

/** Returns the function with which a recorder finds the lines of a user's design. */
export function callLocatorOf(design: string): CallLocator | undefined {
  const frames = userFramesOf(design);
  if (frames === undefined) return undefined;
  return () => {
    const places = frames.find("all");
    return places.length === 0 ? undefined : places.slice(0, MAX_PLACES);
  };
}

/** Takes the frames as objects, which is several times faster than to format and parse a stack. */
function captureStack(): NodeJS.CallSite[] {
  // oxlint-disable-next-line typescript/unbound-method -- It is only put back.
  const { prepareStackTrace, stackTraceLimit } = Error;
  const holder = { stack: [] as NodeJS.CallSite[] };
  Error.prepareStackTrace = (_, sites) => sites;
  Error.stackTraceLimit = SEARCHED_FRAMES;
  try {
    Error.captureStackTrace(holder);
    return holder.stack;
  } finally {
    Error.prepareStackTrace = prepareStackTrace;
    Error.stackTraceLimit = stackTraceLimit;
  }
}
