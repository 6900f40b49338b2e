/** Formats seconds as precisely as an estimate deserves: "40 s", "12 min" or "3.5 h". */
export function roughly(seconds: number): string {
  if (seconds < 100) return `${Math.ceil(seconds)} s`;
  return seconds < 6_000 ? `${Math.ceil(seconds / 60)} min` : `${(seconds / 3600).toFixed(1)} h`;
}

/** Formats the seconds that have passed: "121 s", "12 min" or "3.5 h". Unlike an estimate, it never rounds up. */
export function formatElapsed(seconds: number): string {
  if (seconds < 600) return `${Math.floor(seconds)} s`;
  return seconds < 6_000 ? `${Math.floor(seconds / 60)} min` : `${(Math.floor(seconds / 360) / 10).toFixed(1)} h`;
}
