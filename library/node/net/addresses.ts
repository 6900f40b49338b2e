import dns from "node:dns";
import { getSystemErrorMap } from "node:util";
import type { Patches } from "../patches/patches.ts";
import type { NodeProcess } from "../process/node-process.ts";
import type { World } from "../world.ts";

export const LOOPBACK = "127.0.0.1";

const ERROR_NUMBERS = new Map([...getSystemErrorMap()].map(([errno, [code]]) => [code, errno]));

export function isLoopback(host: string): boolean {
  return /^(localhost|127\.\d+\.\d+\.\d+|\[?::1\]?)$/.test(host);
}

/** Whether an address stands for all of a machine's. */
export function isWildcard(host: string): boolean {
  return /^(0\.0\.0\.0|\[?::\]?|)$/.test(host);
}

/** Returns the IP address of a machine. The range is reserved for documentation (RFC 5737), so it leads nowhere. */
export function addressOf(world: World, name: string): string {
  return `192.0.2.${[...world.nodes.keys()].indexOf(name) + 1}`;
}

/**
 * Returns the machine that a process means by a name or an address. Any other host fails the test.
 *
 * @param deed what the process is doing, for the message
 */
export function hostNamed(node: NodeProcess, host: string, deed: string): string {
  if (isLoopback(host) || isWildcard(host)) return node.name;
  const names = [...node.world.nodes.keys()];
  const found = names.find((name) => name === host.toLowerCase() || addressOf(node.world, name) === host);
  return found ?? node.refuse(deed, `but real hosts are out of reach; the simulated ones are ${names.join(", ")}`);
}

/** Returns the error that Node gives a failed call on a socket. */
export function socketError(
  code: string,
  syscall: string,
  end?: { readonly address: string; readonly port: number },
): Error {
  const where = end === undefined ? "" : ` ${end.address}:${end.port}`;
  return Object.assign(new Error(`${syscall} ${code}${where}`), {
    errno: ERROR_NUMBERS.get(code),
    code,
    syscall,
    ...end,
  });
}

export function patchAddresses(patches: Patches): void {
  const lookUp = (node: NodeProcess, host: string): dns.LookupAddress => {
    const name = hostNamed(node, host, `looked up ${host}`);
    return {
      address: isWildcard(host) ? "0.0.0.0" : isLoopback(host) ? LOOPBACK : addressOf(node.world, name),
      family: 4,
    };
  };
  const wantsAll = (options: unknown): boolean => (options as dns.LookupOptions | undefined)?.all === true;
  patches.replace(dns, "lookup", (node, [host, ...rest]: [string, ...unknown[]]) => {
    const found = lookUp(node, host);
    const callback = rest.at(-1) as (...results: unknown[]) => void;
    node.background(() => (wantsAll(rest[0]) ? callback(null, [found]) : callback(null, found.address, found.family)));
  });
  patches.replace(dns.promises, "lookup", async (node, [host, options]: [string, unknown]) => {
    const found = lookUp(node, host);
    await new Promise<void>((resolve) => node.background(resolve));
    return wantsAll(options) ? [found] : found;
  });
}
