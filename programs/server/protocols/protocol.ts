/** What the ready protocols have in common. */
import type { AdaptedOperation, AdapterResult, ServerOptions } from "../adapter/adapter.ts";

/** The options of an adapter that depend only on its server's protocol: the default port, `leads`, and those that are named. */
export type ReadyProtocol<Names extends keyof ServerOptions> = Required<Pick<ServerOptions, Names | "leads">> & {
  readonly port: number;
};

/** The operations that change or read one key. */
export type OneKeyOperation = Exclude<AdaptedOperation, "scan" | "txn" | "deposit" | "transfer" | "read-accounts">;

/** What a method returns. It is undefined if the outcome is unknown. */
export type Outcome = AdapterResult | undefined;
