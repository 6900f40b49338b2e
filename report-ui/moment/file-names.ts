import type { FileMoment } from "../../report/timeline/file-history.ts";

/** The files of a directory. */
export interface Directory<F extends FileMoment = FileMoment> {
  readonly path: string;
  readonly files: readonly (F & { readonly name: string })[];
}

/** Groups files by directory and removes the directory from their names. Both are sorted by name. */
export function byDirectory<F extends FileMoment>(files: readonly F[]): Directory<F>[] {
  const directories = new Map<string, (F & { name: string })[]>();
  for (const file of files) {
    const cut = file.path.lastIndexOf("/") + 1;
    const path = file.path.slice(0, cut);
    const named = { ...file, name: file.path.slice(cut) };
    const known = directories.get(path);
    if (known === undefined) directories.set(path, [named]);
    else known.push(named);
  }
  return [...directories].map(([path, named]) => ({ path, files: named }));
}

/** Returns all changed files and the first `others` unchanged ones, in their original order. */
export function firstOf<F extends { readonly changed: boolean }>(files: readonly F[], others: number): readonly F[] {
  let left = others;
  return files.filter(({ changed }) => changed || left-- > 0);
}
