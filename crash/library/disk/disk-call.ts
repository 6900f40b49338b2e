import { said, type Said } from "../../../checkers/said.ts";

/** A system call that changes the disk. */
export type DiskCall =
  | { readonly kind: "create" | "unlink" | "mkdir" | "rmdir" | "sync"; readonly path: string }
  | { readonly kind: "rename" | "link" | "symlink"; readonly path: string; readonly to: string }
  | { readonly kind: "truncate"; readonly path: string; readonly size: number }
  | {
      readonly kind: "write";
      readonly path: string;
      readonly position: number;
      readonly bytes: number;
      /** How many of the bytes come into blocks that the file has already. */
      readonly allocated: number;
    };

/** A fault that strikes a call: it fails with an error, or a write takes fewer bytes than it was given. */
export type Strike = { readonly error: "EIO" | "ENOSPC" } | { readonly most: number };

/** Describes a call in a few words. @param name returns the name to show for a path */
export function describeCall(call: DiskCall, name: (path: string) => string | Said): Said {
  const path = name(call.path);
  switch (call.kind) {
    case "create":
      return said`create ${path}`;
    case "unlink":
      return said`delete ${path}`;
    case "mkdir":
      return said`make the folder ${path}`;
    case "rmdir":
      return said`delete the folder ${path}`;
    case "sync":
      return said`sync ${path}`;
    case "rename":
      return said`rename ${path} to ${name(call.to)}`;
    case "link":
      return said`link ${name(call.to)} to ${path}`;
    case "symlink":
      return said`link ${name(call.to)} to ${call.path}`;
    case "truncate":
      return call.size === 0 ? said`empty ${path}` : said`cut ${path} to ${call.size} bytes`;
    case "write": {
      const count = call.bytes === 1 ? said`1 byte` : said`${call.bytes} bytes`;
      return call.position === 0
        ? said`write ${count} to ${path}`
        : said`write ${count} at ${call.position} to ${path}`;
    }
  }
}
