import { MILLISECOND, type Duration, type MonotonicTime } from "../../host/time.ts";
import { timeoutFor } from "../definition/cluster-settings.ts";
import { trace } from "./events.ts";
import { JoinedRuns } from "./joined-runs.ts";
import { SHARED_DISK_MARKS } from "./marks.ts";
import type { NodeContext } from "./node-context.ts";
import { withMargin } from "./settings.ts";
import type { View } from "./view.ts";

/** How long a primary has to answer. */
const TIMEOUT: Duration = 500 * MILLISECOND;

/** The primary that grants leases, if it is known. */
export interface LeaseKeepers {
  /** The node to ask; undefined while none is known. */
  current(): string | undefined;
  /** Reports that the node gave no answer or is not the primary. */
  unhelpful(): void;
}

/** The result of asking for a lease. */
export type Leased =
  /** The tables of the current version are pinned, and none has been deleted since the version was loaded. */
  | "pinned"
  /** Some tables are already deleted: read the manifest again. */
  | "gone"
  /** The primary gave no useful answer. */
  | "unanswered";

/**
 * A replica's leases on the tables that it reads. A lease counts from the moment of the request, by this node's clock
 * and with a margin, so that it ends here before it ends at the primary.
 */
export class LeaseHolder {
  private readonly context: NodeContext;
  private readonly view: () => View;
  private readonly keepers: LeaseKeepers;
  private readonly statements = new JoinedRuns(() => this.state());
  private number = 0;
  private epoch = 0;
  private leased: ReadonlySet<number> = new Set();
  private until: MonotonicTime = -1;
  private last: Leased = "unanswered";

  constructor(context: NodeContext, view: () => View, keepers: LeaseKeepers) {
    this.context = context;
    this.view = view;
    this.keepers = keepers;
  }

  /** Whether all tables that the view needs are leased. */
  covers(): boolean {
    const view = this.view();
    return this.valid && this.epoch === view.epoch && view.needed().every((table) => this.leased.has(table));
  }

  /** The tables of the view's epoch that are leased now. */
  get held(): readonly number[] {
    return this.valid && this.epoch === this.view().epoch ? [...this.leased] : [];
  }

  /** When the leases end, by this node's clock. */
  get end(): MonotonicTime {
    return this.until;
  }

  /** Makes sure that the current version is pinned. */
  async ensure(): Promise<Leased> {
    if (this.covers()) return "pinned";
    await this.statements.run();
    if (this.covers()) return "pinned";
    return this.last === "pinned" ? "gone" : this.last;
  }

  /** Renews the leases regularly until `closed`. */
  async run(closed: () => boolean): Promise<void> {
    const { host, settings } = this.context;
    while (!closed()) {
      await host.clock.sleep(Math.ceil(withMargin(settings.lease) / 3));
      if (!closed()) await this.statements.run();
    }
  }

  private get valid(): boolean {
    return this.context.host.clock.monotonic() < this.until;
  }

  private async state(): Promise<void> {
    const { context } = this;
    const { host, settings } = context;
    const keeper = this.keepers.current();
    if (keeper === undefined) {
      this.last = "unanswered";
      return;
    }
    const view = this.view();
    const tables = view.needed();
    if (this.valid && this.epoch < view.epoch) host.trace(SHARED_DISK_MARKS.leaseOutlivesEpoch.event);
    // Tables that this statement omits are released now, not when the answer comes: the primary may delete them before
    // that.
    if (this.epoch === view.epoch) this.leased = new Set(tables.filter((table) => this.leased.has(table)));
    const since = host.clock.monotonic();
    const statement = { holder: `${host.name}#${host.incarnation}`, number: ++this.number, tables };
    const reply = await context.ask(
      keeper,
      { kind: "pin", epoch: view.epoch, statement },
      timeoutFor(this.context.config, TIMEOUT, 4),
    );
    if (reply?.kind !== "pinned") {
      if (reply?.kind === "refused") trace(host, { kind: "lease-refused", epoch: view.epoch, code: reply.code });
      this.last = "unanswered";
      this.keepers.unhelpful();
      return;
    }
    const missing = new Set(reply.missing);
    this.epoch = view.epoch;
    this.leased = new Set(tables.filter((table) => !missing.has(table)));
    this.until = since + withMargin(settings.lease);
    this.last = missing.size > 0 ? "gone" : "pinned";
    host.recorder?.decided("table-lease", "held", {
      tables: [...this.leased].join(" ") || undefined,
      epoch: view.epoch,
      leftNs: this.until - host.clock.monotonic(),
      leaseNs: settings.lease,
    });
    if (missing.size > 0) trace(host, { kind: "lease-too-late", epoch: view.epoch, tables: reply.missing.join(",") });
  }
}
