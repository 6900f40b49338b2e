// @module-tag slow
import { expect, test } from "vitest";
import type { Plant } from "../../../../scenarios/raft/bare-core/cluster.ts";
import { walk } from "../../../../scenarios/raft/bare-core/walk.ts";
import type { Message } from "../../../../topologies/raft/core/messages.ts";
import { RaftCore } from "../../../../topologies/raft/core/raft-core.ts";
import { PLANTS } from "./support/plants.ts";

/** Plants a bug in how a core handles one kind of message. A message that the bug returns replaces the real one. */
function on<Kind extends Message["kind"]>(
  kind: Kind,
  bug: (message: Extract<Message, { kind: Kind }>, core: RaftCore) => Message | void,
): Plant {
  class Core extends RaftCore {
    override step(message: Message) {
      return super.step((message.kind === kind && bug(message as never, this)) || message);
    }
  }
  return { Core };
}

class ConfirmsWholeLog extends RaftCore {
  override sendDurable(message: Message): void {
    super.sendDurable(message.kind === "append-response" ? { ...message, index: this.log.lastIndex } : message);
  }
}

const known = (name: string): Plant => PLANTS.find(({ rule }) => rule.startsWith(name)).plant;
const asCurrent = (message: Message, { term }: RaftCore): Message => ({
  ...message,
  term: Math.max(term, message.term),
});

test.each<[string, RegExp, Plant]>([
  ["an old leader sets the term back", /UpdateTerm/, known("RF-3:")],
  ["a node votes twice", /HandleRequestVoteRequest/, known("a node votes for every")],
  ["a node votes for a shorter log", /HandleRequestVoteRequest/, known("a candidate is elected even")],
  ["a vote of an earlier term counts", /BecomeLeader/, on("vote-response", asCurrent)],
  ["a confirmation of an earlier term counts", /HandleAppendEntriesResponse/, on("append-response", asCurrent)],
  ["copies commit an entry of an earlier term", /AdvanceCommitIndex/, known("RF-1:")],
  [
    "a late request erases entries",
    /HandleAppendEntriesRequest: its log/,
    on("append-request", ({ term, prevIndex, entries }, core) => {
      if (term === core.term) core.log.truncateAfter(Math.max(core.commit, prevIndex + entries.length));
    }),
  ],
  ["a follower confirms its whole log", /it confirms/, { Core: ConfirmsWholeLog }],
  [
    "a follower commits entries that it has not matched",
    /it commits/,
    on("append-request", ({ term, prevIndex, prevTerm, entries, commit }, { log, term: own }) => {
      if (term === own && log.matches(prevIndex, prevTerm) && log.firstMissing(entries) === entries.length)
        log.commitTo(Math.min(commit, log.lastIndex));
    }),
  ],
  [
    "an old snapshot replaces a newer log",
    /InstallSnapshot/,
    on("snapshot", ({ term, index, indexTerm, configuration }, core) => {
      if (term === core.term && index < core.log.lastIndex) core.restore({ index, term: indexTerm, configuration });
    }),
  ],
  [
    "a truncated change of members stays in effect",
    /it keeps the members/,
    on("append-request", (_, { log }) => {
      log.configurations.truncateAfter = () => undefined;
    }),
  ],
])("a walk breaks a rule if %s", (_, rule, plant) => {
  expect(() => {
    for (let seed = 1; seed <= 200; seed++) walk(seed, plant);
  }).toThrow(rule);
});

test("a seed always takes the same walk", () => {
  const disks = () => walk(1).nodes.map(({ disk }) => disk);
  expect(disks()).toEqual(disks());
});
