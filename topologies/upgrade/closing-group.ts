import { Codec } from "../../host/codec.ts";
import { decodeCommand } from "../raft/group/command.ts";
import type { RaftDriver } from "../raft/group/driver.ts";
import { defaultRaftParts, type RaftParts } from "../raft/group/parts.ts";
import { Reads } from "../raft/group/reads.ts";
import { StateMachine } from "../raft/group/state-machine.ts";
import type { ClientReply } from "../serving/protocol.ts";
import { failed } from "../operations/refusal.ts";
import { rowKey } from "../sharded/shard/stored-rows.ts";

/**
 * The progress of a Raft group that gives its data away: it accepts changes, answers only reads, or answers nothing.
 */
export const STAGES = ["serving", "closed", "moved"] as const;

export type ClosingStage = (typeof STAGES)[number];

/** The code of the permanent refusal after the data has moved to the shards. */
export const MOVED = "moved";
/** The stage's row, which sorts after all registers (see topologies/operations/stored-values.ts). */
const STAGE_KEY: Uint8Array = (() => rowKey("u"))();
/**
 * The kind of the commands that change the stage. Clients' commands have lower numbers (see
 * topologies/raft/group/command.ts).
 */
const ADVANCE = 2;

export function encodeStage(codec: Codec, stage: ClosingStage): Uint8Array {
  return codec.encode([ADVANCE, STAGES.indexOf(stage)]);
}

/**
 * The state machine of a Raft group that can hand its data over to shards. The stage changes through the log, so every
 * client's change is either included in the copied data or refused.
 */
class ClosingMachine extends StateMachine {
  private readonly commands = new Codec();
  private stage_: ClosingStage = "serving";

  get stage(): ClosingStage {
    return this.stage_;
  }

  override async load(): Promise<void> {
    await super.load();
    this.stage_ = STAGES[(await this.store.database.get(STAGE_KEY))?.[0] ?? 0] ?? "serving";
  }

  protected override async carryOut(
    ...[entry, changes, overlay]: Parameters<StateMachine["carryOut"]>
  ): ReturnType<StateMachine["carryOut"]> {
    const { index, term, payload } = entry;
    const [kind, next] = this.commands.decode(payload) as readonly unknown[];
    if (kind === ADVANCE) {
      // A late command of an earlier attempt must not open the group again.
      const stage = Math.max(next as number, STAGES.indexOf(this.stage_));
      this.stage_ = STAGES[stage] as ClosingStage;
      changes.push({ key: STAGE_KEY, value: Uint8Array.of(stage) });
      return { index, term, outcome: { ok: true, value: null } };
    }
    if (this.stage_ !== "serving") {
      const command = decodeCommand(this.commands, index, payload);
      // A command that was carried out before gets its answer again.
      if (command.kind === "operation" && this.isNew(command)) {
        const message = "the data moves to shards; try again in a moment";
        return { index, term, outcome: { ok: false, code: this.stage_, message } };
      }
    }
    return super.carryOut(entry, changes, overlay);
  }
}

/** Returns the stage as of the last entry that a node has applied. */
export function stageOf({ storage }: RaftDriver): ClosingStage {
  return storage.machine instanceof ClosingMachine ? storage.machine.stage : "serving";
}

/** Refuses reads once the shards serve, because the data here is old from then on. */
class ClosingReads extends Reads {
  protected override async admit(): Promise<ClientReply | undefined> {
    const refusal = await super.admit();
    if (refusal !== undefined || stageOf(this.driver) !== "moved") return refusal;
    return failed(MOVED, "the data is in the shards now");
  }
}

/** The classes of a Raft node whose group can give its data away. */
export const closingParts: RaftParts = { ...defaultRaftParts, StateMachine: ClosingMachine, Reads: ClosingReads };
