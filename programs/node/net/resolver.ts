/**
 * Answers `dns.resolve()` and its relatives. All their forms end in one native class, so Node still checks the
 * arguments and makes the errors. Each machine has an A record and a PTR record, and no others.
 */
import dns from "node:dns";
import { isIP } from "node:net";
import { nodeBinding, type Patches } from "../patches/patches.ts";
import { functionsOf } from "../patches/refusals.ts";
import type { NodeProcess } from "../process/node-process.ts";
import { hostNamed, isInvalidName, isLoopback, lookUp, statusOf } from "./addresses.ts";

interface Query {
  oncomplete(error: string | 0, records?: unknown[], ttls?: number[]): void;
}

/** The records, or the code of an error. */
type Answer = unknown[] | string;

/** In seconds. */
const TTL = 30;

/** What a resolver reports until the program sets other servers. No server is ever asked. */
const DEFAULT_SERVERS = [["127.0.0.53", 53]];

export function patchResolver(patches: Patches): void {
  const { prototype } = nodeBinding("cares_wrap")["ChannelWrap"] as { readonly prototype: object };
  const pending = new WeakMap<object, Set<Query>>();
  for (const method of functionsOf(prototype, /^(query|getHostByAddr)/)) {
    patches.replace(prototype, method, function (this: object, node, [query, name]: [Query, string]) {
      if (method === "getHostByAddr" && isIP(name) === 0) return statusOf("EINVAL");
      const answer = method === "getHostByAddr" ? findNames(node, name) : findRecords(node, method, name);
      pending.set(this, (pending.get(this) ?? new Set<Query>()).add(query));
      node.background(() => {
        if (pending.get(this)?.delete(query) !== true) query.oncomplete("ECANCELLED");
        else if (typeof answer === "string") query.oncomplete(answer);
        else query.oncomplete(0, answer, /^queryAa*$/.test(method) ? [TTL] : undefined);
      });
      return 0;
    });
  }
  patches.replace(prototype, "cancel", function (this: object) {
    pending.delete(this);
  });
  patchServerLists(patches, prototype);
}

/** A program must neither see the name servers of the real machine nor change those of the test runner. */
function patchServerLists(patches: Patches, prototype: object): void {
  const servers = new WeakMap<object, unknown[][]>();
  patches.replace(prototype, "getServers", function (this: object) {
    return servers.get(this)?.map(([, address, port]) => [address, port]) ?? DEFAULT_SERVERS;
  });
  patches.replace(prototype, "setServers", function (this: object, _, [list]: [unknown[][]]) {
    servers.set(this, list);
    return 0;
  });
  const defaults = new WeakMap<NodeProcess, dns.Resolver>();
  for (const owner of [dns, dns.promises]) {
    patches.replace(owner, "getServers", (node) => (defaults.get(node) ?? new dns.Resolver()).getServers());
    patches.replace(owner, "setServers", (node, [list]: [string[]]) => {
      const resolver = new dns.Resolver();
      resolver.setServers(list);
      defaults.set(node, resolver);
    });
  }
}

function findRecords(node: NodeProcess, method: string, given: string): Answer {
  const name = given.replace(/\.$/, "");
  if (method === "queryPtr" && name.endsWith(".in-addr.arpa")) {
    return findNames(node, name.split(".").slice(0, -2).reverse().join("."));
  }
  if (name === "") return "ENODATA";
  if (isInvalidName(name) || isIP(name) !== 0) return "ENOTFOUND";
  // A name such as "_http._tcp.db" does not exist, but only a host that is no machine fails the test.
  const host = name.replace(/^(_[^.]*\.)+/, "");
  const address = lookUp(node, host, method === "queryAaaa" ? 6 : 4);
  if (host !== name) return "ENOTFOUND";
  if (method === "queryAny") return [{ address, ttl: TTL, type: "A" }];
  return address !== undefined && /^queryAa*$/.test(method) ? [address] : "ENODATA";
}

function findNames(node: NodeProcess, address: string): Answer {
  return [isLoopback(address) ? "localhost" : hostNamed(node, address, `looked up ${address}`)];
}
