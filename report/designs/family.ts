const FAMILIES = ["single", "shared-disk", "wal-stream", "raft", "sharded"] as const;

/** A design without its mode. On the page, `data-design={family}` sets `--design` to its colour. */
export type Family = (typeof FAMILIES)[number] | "other";

/** Returns "raft" for "raft:lease" and for its variants, such as "raft+bug"; "other" for a user's own design. */
export function familyOf(topology: string): Family {
  const [name] = topology.split(/[:+]/, 1);
  return FAMILIES.find((family) => family === name) ?? "other";
}
