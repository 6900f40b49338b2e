export const imported = new Map<string, string>();

let snapshot: Readonly<Record<string, string>> = {};

export function recall(key: string): string | undefined {
  return snapshot[key];
}

export function remember(key: string, value: string): void {
  snapshot = { ...snapshot, [key]: value };
}
