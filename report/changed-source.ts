import type { SuiteReport } from "./suite-report.ts";

/** The user's system: all on which results depend although the build hash does not cover it. */
export type Sources = NonNullable<SuiteReport["sources"]>;

/**
 * Names a file or another part that differs between two runs; undefined if none does. A file may have moved: machines
 * install packages in different places.
 */
export function changedSource(before: Sources = [], now: Sources = []): string | undefined {
  return lostSource(before, now) ?? lostSource(now, before);
}

/** Names the part that says how Faultline has made a disk image. */
export function nameRecipe(image: string): string {
  return `recipe of ${image}`;
}

/** Each machine makes such an image by itself, and `initdb` never writes the same bytes twice. So only its recipe counts. */
export function withoutMadeImages(sources: Sources = []): Sources {
  const names = new Set(sources.map(nameSource));
  return sources.filter((source) => !names.has(nameSource({ ...source, part: nameRecipe(source.part ?? "") })));
}

function lostSource(own: Sources, others: Sources): string | undefined {
  const hashes = new Map(others.map((source) => [nameSource(source), source.hash]));
  const contents = new Set(hashes.values());
  const edited = own.find((source) => (hashes.get(nameSource(source)) ?? source.hash) !== source.hash);
  const lost = edited ?? own.find(({ hash }) => !contents.has(hash));
  return lost && nameSource(lost);
}

function nameSource({ path, part }: Sources[number]): string {
  return part === undefined ? path : `${path} (${part})`;
}
