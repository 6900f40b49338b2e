import type { Host } from "../../../host/host.ts";
import type { Duration } from "../../../host/time.ts";
import type { Answer, ClusterClient, ReadTarget, SyncMode } from "../../clients/client-interface.ts";
import { compareKeys } from "../../operations/key-order.ts";
import { keysOf, type ClientOperation } from "../../operations/operation.ts";
import { RoutedClient } from "../../clients/routed-client.ts";
import { ScopedHost } from "../../serving/scoped-host.ts";
import type { ClusterConfig } from "../../definition/topology.ts";
import { Shards } from "./shards.ts";

type Of<Op extends ClientOperation["op"]> = Extract<ClientOperation, { readonly op: Op }>;

/**
 * A client with a session in each group. It sends an operation to the group of its first key, which refuses keys of
 * others.
 */
export class ShardedStreamClient implements ClusterClient {
  private readonly shards: Shards;
  private readonly clients: ReadonlyMap<number, RoutedClient>;

  /** @param timeout how long to try to carry out an operation */
  constructor(host: Host, config: ClusterConfig, timeout?: Duration) {
    this.shards = new Shards(config);
    this.clients = new Map(
      this.shards.groups.map(({ number, hosts, scope }) => [
        number,
        new RoutedClient(new ScopedHost(host, scope), hosts, timeout),
      ]),
    );
  }

  async execute(operation: ClientOperation, target: ReadTarget, sync?: SyncMode): Promise<Answer> {
    if (operation.op === "scan") return this.scan(operation, target);
    if (operation.op === "write-many") return this.fill(operation, target, sync);
    const [key = ""] = keysOf(operation);
    return this.clientOf(this.shards.groupOf(key)).execute(operation, target, sync);
  }

  /** Reads from all groups at the same time. Each answers from its own view of its data. */
  private async scan(operation: Of<"scan">, target: ReadTarget): Promise<Answer> {
    const answers = await Promise.all([...this.clients.values()].map((client) => client.execute(operation, target)));
    const found = answers.flatMap(({ value }) => value as (readonly [string, string])[]);
    found.sort(([a], [b]) => compareKeys(a, b));
    return { value: found.slice(0, operation.limit), node: answers[0]?.node ?? "", position: undefined };
  }

  /** Writes to one group after the other. This is not atomic, but "write-many" only fills a database before its use. */
  private async fill({ op, pairs }: Of<"write-many">, target: ReadTarget, sync?: SyncMode): Promise<Answer> {
    let answer: Answer = { value: null, node: "", position: undefined };
    for (const [number, client] of this.clients) {
      const own = pairs.filter(([key]) => this.shards.groupOf(key) === number);
      if (own.length > 0) answer = await client.execute({ op, pairs: own }, target, sync);
    }
    return answer;
  }

  private clientOf(group: number): RoutedClient {
    return this.clients.get(group) as RoutedClient;
  }
}
