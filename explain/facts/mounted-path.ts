import type { TraceEvent } from "../../host/trace.ts";

/** Returns the path by which a program knows a file. The trace has paths that begin at the top of the disk. */
export function pathOnMount(path: string, mountPoint = "/"): string {
  return path === "/" ? mountPoint : mountPoint.replace(/\/$/, "") + path;
}

/** Returns an event of a disk with the paths by which a program knows its files. */
export function withMountedPaths(event: TraceEvent, mountPoint: string): TraceEvent {
  const paths = ["path", "former"].flatMap((field) => {
    const path = event[field];
    return typeof path === "string" ? [[field, pathOnMount(path, mountPoint)] as const] : [];
  });
  return { ...event, ...Object.fromEntries(paths) };
}
