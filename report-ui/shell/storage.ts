/** "localStorage" lasts from visit to visit, and "sessionStorage" for as long as the browser's tab is open. */
type Store = "localStorage" | "sessionStorage";

/** Reads a stored value. Some browsers throw for pages opened from files, or if storage is disabled. */
export function recall(name: string, store: Store = "localStorage"): string | undefined {
  try {
    return window[store].getItem(`faultline-${name}`) ?? undefined;
  } catch {
    return undefined;
  }
}

export function keep(name: string, value: string, store: Store = "localStorage"): void {
  try {
    window[store].setItem(`faultline-${name}`, value);
  } catch {
    // The value then applies until the page is loaded again.
  }
}
