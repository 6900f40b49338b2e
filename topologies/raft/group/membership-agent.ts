import { MILLISECOND, type Duration, type MonotonicTime } from "../../../host/time.ts";
import { nodeNames } from "../../replication/local-disks.ts";
import { RaftCaller } from "./control-protocol.ts";
import { isMember, isVoter } from "../core/configuration.ts";
import type { RaftDriver } from "./driver.ts";

/** How often a node checks its membership. */
const CHECK_PERIOD: Duration = 100 * MILLISECOND;
/** Spares, and voters that hear no leader, ask the other nodes only once in this number of checks. */
const CHECKS_PER_QUESTION = 5;

/**
 * Keeps a node a voter. Asks the leader to promote it step by step. When the node is removed, it finds out from its own
 * log or from other nodes, because the leader no longer sends it anything.
 */
export class MembershipAgent {
  private readonly driver: RaftDriver;
  private readonly caller: RaftCaller;
  private readonly peers: readonly string[];
  private readonly settledPeriod: Duration;
  private readonly spareTimeout: Duration;
  private notAdmitted = false;
  /** Since when the node has been a spare without a break. */
  private spareSince: MonotonicTime | undefined;

  /**
   * @param settledPeriod how often a voter that follows a leader checks its membership
   * @param spareTimeout how long a spare waits to be added
   */
  constructor(driver: RaftDriver, settledPeriod = CHECK_PERIOD, spareTimeout = Infinity) {
    const { host, config } = driver.context;
    this.driver = driver;
    this.settledPeriod = settledPeriod;
    this.spareTimeout = spareTimeout;
    this.caller = new RaftCaller(host, config);
    this.peers = nodeNames(config).filter((name) => name !== host.name);
  }

  /** Whether the node belongs to no cluster and waits until an operator adds it. */
  get spare(): boolean {
    const { core } = this.driver;
    return this.notAdmitted && !isMember(core.configuration, core.id);
  }

  /** @returns true once the node was removed, or nobody has added it for too long; false if its driver ended first */
  async run(): Promise<boolean> {
    const { driver } = this;
    const { host } = driver.context;
    const { id: member } = driver.core;
    let joins = !isVoter(driver.core.configuration, member);
    for (let checks = 1; !driver.ended; checks++) {
      if (driver.coreState().committedConfiguration.configuration.removed.includes(member)) break;
      if (this.hasWaitedInVain()) break;
      const votes = isVoter(driver.core.configuration, member);
      if (votes && joins) {
        joins = false;
        host.trace({ kind: "node-joined", member });
      }
      // The node may have restarted before it recorded this.
      if (votes) driver.storage.forgetDamaged();
      const isUrgent = !votes && !this.spare;
      const isDue = checks % CHECKS_PER_QUESTION === 0 && (!votes || driver.core.leader === undefined);
      if ((isUrgent || isDue) && (await this.ask())) break;
      const isSettled = votes && driver.core.leader !== undefined;
      await host.clock.sleep(isSettled ? this.settledPeriod : CHECK_PERIOD);
    }
    return !driver.ended;
  }

  private hasWaitedInVain(): boolean {
    const now = this.driver.now();
    this.spareSince = this.spare ? (this.spareSince ?? now) : undefined;
    return this.spareSince !== undefined && now - this.spareSince > this.spareTimeout;
  }

  /** Asks all nodes, since one of them is the leader. @returns whether one of them knows that this node was removed */
  private async ask(): Promise<boolean> {
    const { driver, caller, peers } = this;
    const { host } = driver.context;
    const { id: member } = driver.core;
    const answers = await Promise.all(peers.map((node) => caller.command(node, { ask: "join", member })));
    const codes = answers.map((answer) => answer?.code);
    if (!this.notAdmitted && codes.includes("no-member")) {
      this.notAdmitted = true;
      host.trace({ kind: "node-is-spare", member });
    }
    return codes.includes("removed");
  }
}
