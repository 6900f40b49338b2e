import { msg, type Translatable } from "../../../host/text/translatable.ts";

/** A system call that changes the disk, or that a fault of the disk can hit. */
export type DiskCall =
  | { readonly kind: "create" | "unlink" | "mkdir" | "rmdir" | "sync"; readonly path: string }
  | { readonly kind: "open" | "read" | "list" | "close"; readonly path: string }
  | { readonly kind: "chmod"; readonly path: string; readonly mode: number }
  | { readonly kind: "rename" | "link" | "symlink"; readonly path: string; readonly to: string }
  | { readonly kind: "truncate"; readonly path: string; readonly size: number }
  | {
      readonly kind: "write";
      readonly path: string;
      readonly position: number;
      readonly bytes: number;
      /** How many of the bytes fall into blocks that are already allocated to the file. */
      readonly allocated: number;
    };

/** Whether a call only looks at the disk. */
export function onlyReads({ kind }: DiskCall): boolean {
  return kind === "open" || kind === "read" || kind === "list";
}

/** Whether messages and reports count a call: it changes or syncs contents or names. */
export function isNumbered(call: DiskCall): boolean {
  return !onlyReads(call) && call.kind !== "close" && call.kind !== "chmod";
}

/** A fault that hits a call: it fails with an error, or a write takes fewer bytes than it was given. */
export type InjectedFault = { readonly error: "EIO" | "ENOSPC" } | { readonly most: number };

/** Describes a call in a few words. @param name returns the name to show for a path */
export function describeCall(call: DiskCall, name: (path: string) => string | Translatable): Translatable {
  const path = name(call.path);
  switch (call.kind) {
    case "create":
      return msg`create ${path}`;
    case "open":
      return msg`open ${path}`;
    case "read":
    case "list":
      return msg`read ${path}`;
    case "close":
      return msg`close ${path}`;
    case "chmod":
      return msg`set the mode of ${path} to ${call.mode.toString(8)}`;
    case "unlink":
      return msg`delete ${path}`;
    case "mkdir":
      return msg`make the folder ${path}`;
    case "rmdir":
      return msg`delete the folder ${path}`;
    case "sync":
      return msg`sync ${path}`;
    case "rename":
      return msg`rename ${path} to ${name(call.to)}`;
    case "link":
      return msg`link ${name(call.to)} to ${path}`;
    case "symlink":
      return msg`link ${name(call.to)} to ${call.path}`;
    case "truncate":
      return call.size === 0 ? msg`empty ${path}` : msg`cut ${path} to ${call.size} bytes`;
    case "write": {
      const count = call.bytes === 1 ? msg`1 byte` : msg`${call.bytes} bytes`;
      return call.position === 0 ? msg`write ${count} to ${path}` : msg`write ${count} at ${call.position} to ${path}`;
    }
  }
}
