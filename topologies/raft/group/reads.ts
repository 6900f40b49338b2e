import { keysText, type ClientOperation } from "../../operations/operation.ts";
import type { ClientReply } from "../../serving/protocol.ts";
import { readOperation } from "../../operations/read-operation.ts";
import { failed } from "../../operations/refusal.ts";
import { NOT_PRIMARY } from "../../clients/routed-client.ts";
import type { RaftDriver } from "./driver.ts";

/** Answers reads after the check that the mode requires. */
export class Reads {
  protected readonly driver: RaftDriver;

  constructor(driver: RaftDriver) {
    this.driver = driver;
  }

  /** @throws any error of the engine's reads */
  async answer(operation: ClientOperation): Promise<ClientReply> {
    const { driver } = this;
    const read = driver.reads.begin();
    const refused = await this.admit();
    if (refused !== undefined) return refused;
    if (driver.ended) return failed("stopping", "the node is stopping");
    driver.reads.serve(read, driver.storage.store.visible.lsn);
    this.recordServed(operation);
    // Take the position and start the read without an await in between, so that both refer to the same state.
    const position = driver.visiblePosition;
    return { ok: true, value: await readOperation(driver.storage.store.database, operation), position };
  }

  /**
   * Answers from this node's data, however old it is, even without a leader. It contains only committed entries.
   *
   * @throws any error of the engine's reads
   */
  async answerStale(operation: ClientOperation): Promise<ClientReply> {
    const { driver } = this;
    if (driver.replacing || driver.core.applied === 0) {
      return failed("not-ready", `${driver.context.host.name} has no data that can be read now`);
    }
    this.recordServed(operation);
    const position = driver.visiblePosition;
    return { ok: true, value: await readOperation(driver.storage.store.database, operation), position };
  }

  private recordServed(operation: ClientOperation): void {
    const { context, core, storage } = this.driver;
    context.host.recorder?.decided("read", "served", {
      keys: keysText(operation),
      role: core.role,
      term: core.term,
      visible: storage.store.visible.lsn,
      commit: core.commit,
      check: context.settings.reads,
    });
  }

  /** Waits until this node may serve the read. @returns a refusal if it may not, or not in time */
  protected admit(): Promise<ClientReply | undefined> | undefined {
    const { driver } = this;
    switch (driver.context.settings.reads) {
      case "local":
        return undefined;
      case "leader":
        return driver.leads ? undefined : Promise.resolve(this.notLeader());
      case "lease":
        return driver.leaseRead() ? undefined : this.confirmed();
      case "read-index":
      case "stale":
        return this.confirmed();
    }
  }

  private async confirmed(): Promise<ClientReply | undefined> {
    return (await this.driver.readIndex())
      ? undefined
      : failed("unconfirmed", "no leader was confirmed in time, so the data may be old; try again");
  }

  private notLeader(): ClientReply {
    const { leaderHost: primary, context } = this.driver;
    const message = `${context.host.name} is not the leader`;
    return { ok: false, outcome: "failed", code: NOT_PRIMARY, message, ...(primary === undefined ? {} : { primary }) };
  }
}
