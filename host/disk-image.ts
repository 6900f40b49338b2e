/** What a new disk has at a path. It is a folder, unless it has content or a target. */
export interface DiskImageEntry {
  /** Absolute within the disk. A folder comes before its entries. */
  readonly path: string;
  readonly mode: number;
  /** All runs share these bytes, so nothing may change them. */
  readonly content?: Uint8Array | undefined;
  /** The path to which a symbolic link leads. */
  readonly target?: string | undefined;
}
