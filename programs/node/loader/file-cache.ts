import { outside } from "../process/current.ts";

const caches: Map<string, unknown>[] = [];

/**
 * Returns a function that works once for each file, with the real file system. All seeds and nodes share its results.
 */
export function oncePerFile<T>(work: (file: string) => T): (file: string) => T {
  const cache = new Map<string, T>();
  caches.push(cache);
  return (file) => {
    if (!cache.has(file))
      cache.set(
        file,
        outside(() => work(file)),
      );
    return cache.get(file) as T;
  };
}

/** Forgets the user's own files, which may have changed since the last test. Installed packages are taken to stay. */
export function forgetOwnFiles(): void {
  for (const cache of caches) {
    for (const file of cache.keys()) if (file.startsWith("/") && !file.includes("/node_modules/")) cache.delete(file);
  }
}
