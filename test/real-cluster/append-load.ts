import type { HistoryEntry, HistoryValue } from "../../checkers/history.ts";
import type { Host } from "../../host/host.ts";
import { MILLISECOND } from "../../host/time.ts";
import { type ClusterClient, OperationError } from "../../topologies/clients/client-interface.ts";

type Step = readonly ["append", string, number] | readonly ["r", string];

const PRIMARY = { role: "primary", choice: 0 } as const;
/** After this many appends, the clients move on by one key, so that lists stay short. */
const APPENDS_PER_KEY = 40;
/** The number of keys in use at a time. */
const OPEN_KEYS = 3;

/** Clients that append to lists and read them, and the history of what they saw. */
export class AppendLoad {
  readonly history: HistoryEntry[] = [];
  /** The elements whose append was acknowledged. */
  readonly acknowledged: number[] = [];
  /** The operations under way. */
  pending = 0;
  private elements = 0;
  private processes = 0;
  private stopped = false;

  /**
   * Lets a client work until {@link stop}.
   *
   * @param readsAlone whether some transactions only read
   */
  async run(host: Host, client: ClusterClient, readsAlone: boolean): Promise<void> {
    const random = host.random("load");
    const key = (): string => `k${Math.floor(this.elements / APPENDS_PER_KEY) + random.below(OPEN_KEYS)}`;
    let process = this.processes++;
    while (!this.stopped) {
      const steps: Step[] = [["r", key()]];
      if (!readsAlone || random.chance(2, 3)) steps.push(["append", key(), ++this.elements]);
      const { type } = await this.execute(client, process, steps);
      // An operation with an unknown outcome may go on for ever, and a process has one at a time.
      if (type === "info") process = this.processes++;
      if (type !== "ok") await host.clock.sleep(10 * MILLISECOND);
    }
  }

  stop(): void {
    this.stopped = true;
  }

  /** Reads all lists. @returns the acknowledged elements that they lack; undefined if there was no answer */
  async findLost(client: ClusterClient): Promise<number[] | undefined> {
    const length = Math.floor(this.elements / APPENDS_PER_KEY) + OPEN_KEYS;
    const reads = Array.from({ length }, (_, key): Step => ["r", `k${key}`]);
    // With a write, a primary that was replaced cannot answer.
    const { type, value } = await this.execute(client, this.processes++, [
      ...reads,
      ["append", "end", ++this.elements],
    ]);
    if (type !== "ok") return undefined;
    const found = new Set((value as readonly (readonly HistoryValue[])[]).flatMap(([, , list]) => list));
    return this.acknowledged.filter((element) => !found.has(element));
  }

  private async execute(client: ClusterClient, process: number, steps: readonly Step[]): Promise<HistoryEntry> {
    const record = (type: HistoryEntry["type"], value: HistoryValue): HistoryEntry => {
      const entry = { process, type, f: "txn", key: undefined, value, time: this.history.length };
      this.history.push(entry);
      return entry;
    };
    const asked = steps.map((step) => (step[0] === "r" ? [...step, null] : step));
    record("invoke", asked);
    this.pending++;
    try {
      const { value } = await client.execute({ op: "txn", steps }, PRIMARY);
      for (const step of steps) if (step[0] === "append") this.acknowledged.push(step[2]);
      return record("ok", value);
    } catch (error) {
      if (!(error instanceof OperationError)) throw error;
      return record(error.outcome === "failed" ? "fail" : "info", asked);
    } finally {
      this.pending--;
    }
  }
}
