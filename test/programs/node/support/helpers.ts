/** What a project keeps beside its tests: functions that they share, and its own client. */

export async function read(address: string): Promise<string> {
  return (await fetch(address)).text();
}

export function chain(address: string): Promise<string> {
  return fetch(address).then((response) => response.text());
}

export function watch(address: string): void {
  void (async () => {
    for (;;) await read(address);
  })();
}

export function leaveTimer(): void {
  setTimeout(() => void read("http://a/"), 100);
}

export async function readLater(address: string): Promise<string> {
  await new Promise((resolve) => setTimeout(resolve, 100));
  return read(address);
}

export function subscribe(address: string): void {
  fetch(address).catch(() => undefined);
}

export function refuse(): never {
  throw new Error("a wrong answer");
}
