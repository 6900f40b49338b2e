/** Reads a stored value. Some browsers throw for pages opened from files, or if storage is disabled. */
export function recall(name: string): string | undefined {
  try {
    return localStorage.getItem(`faultline-${name}`) ?? undefined;
  } catch {
    return undefined;
  }
}

/** Stores a value for later visits. */
export function keep(name: string, value: string): void {
  try {
    localStorage.setItem(`faultline-${name}`, value);
  } catch {
    // The value then applies to this visit only.
  }
}
