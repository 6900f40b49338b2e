/** The items in which one program of a node is killed or paused, while the node's other programs go on. */

import { SECOND } from "../../host/time.ts";
import { toleratesKind } from "../../topologies/definition/fault-model.ts";
import type { Fault, FaultSubject } from "../kit.ts";
import { isApplication, isReplicated } from "../profile/node-roles.ts";
import type { ProfiledProgram } from "../profile/program-profile.ts";
import { PRIMARY } from "../schedules/schedule.ts";
import type { ItemPlan } from "./item-plan.ts";
import type { Item, Subject } from "./item.ts";
import { LONG_OUTAGE } from "./replication/cluster-plan.ts";
import { findLeadership, listNodeNames } from "./replication/members.ts";
import { packRounds, type Packing, type Round } from "./replication/rounds.ts";

/** One run then asks all questions about a leader with a server and a supervisor. */
const ROUNDS_PER_ITEM = 4;
/** Supervisors wait for up to this long before they start a program again. */
const RESTART_DELAY = 2 * SECOND;

/**
 * The most telling questions come first, because a round may leave the cluster unable to answer the later ones. A server
 * that lives on without its supervisor may outlast its lease, and a supervisor must notice the end of its server.
 */
const QUESTIONS = [
  { job: "supervisor", kind: "pause-process" },
  { job: "server", kind: "kill-process" },
  { job: "supervisor", kind: "kill-process" },
  { job: "server", kind: "pause-process" },
  { job: "helper", kind: "kill-process" },
  { job: "helper", kind: "pause-process" },
] as const;

interface Question {
  readonly program: ProfiledProgram;
  readonly fault: Fault;
}

export function listProcessItems(subject: Subject): Item[] {
  const { design, programs = [] } = subject;
  const questions = QUESTIONS.filter(({ kind }) => toleratesKind(design.faultModel, kind)).flatMap(({ job, kind }) =>
    programs
      // The kill of a node's only program is that of the node. But only a program's own pause interrupts its calls.
      .filter((program) => program.job === job && (!program.isAlone || kind === "pause-process"))
      .map((program) => ({ program, fault: { kind, program: program.name } })),
  );
  const isOfReplica = ({ program }: Question): boolean =>
    isReplicated(subject) && program.nodes.some((node) => !isApplication(subject, node));
  const isMinor = ({ program }: Question): boolean => program.job === "helper" || program.isAlone;
  const ofReplicas = questions.filter(isOfReplica);
  const main = ofReplicas.filter((question) => !isMinor(question));
  return [
    ...listClusterItems(subject, main, { ranks: [0], further: 1 }),
    ...listClusterItems(subject, ofReplicas.filter(isMinor), { ranks: [], further: 2 }),
    ...questions
      .filter((question) => !isOfReplica(question))
      .map((question): Item => ({
        rank: isMinor(question) ? 2 : question.program.job === "server" ? 0 : 1,
        plan: (builder) => injectIntoLoneNode(builder, selectFirstNode(subject, question.program), question.fault),
      })),
  ];
}

/** The rounds on the leader come before those on a follower. */
function listClusterItems(
  subject: Subject,
  questions: readonly Question[],
  order: Pick<Packing, "ranks" | "further">,
): Item[] {
  const follower: FaultSubject = { role: "replica", choice: 0 };
  const rounds =
    findLeadership(subject) === "none"
      ? questions.map(({ program, fault }) => watchFault(selectFirstNode(subject, program), fault))
      : [PRIMARY, follower].flatMap((on) => questions.map(({ fault }) => watchFault(on, fault)));
  return packRounds(subject, rounds, { size: ROUNDS_PER_ITEM, ...order });
}

function watchFault(on: FaultSubject, fault: Fault): Round {
  return (cluster) => {
    const lasts = Math.max(cluster.failovers(LONG_OUTAGE), RESTART_DELAY);
    cluster.beginRound();
    cluster.builder.inject(cluster.builder.now, lasts, on, fault);
    cluster.watchOutage(lasts);
    cluster.watchers.probe(cluster.builder.now + cluster.hop);
    cluster.endRound();
  };
}

/** The fault meets a change. The client goes on while it lasts, and afterwards. */
function injectIntoLoneNode(builder: ItemPlan, on: FaultSubject, fault: Fault): void {
  const lasts = RESTART_DELAY + 2 * builder.outage;
  builder.writeOldData();
  const end = builder.now + lasts;
  builder.addStep({ at: builder.now, wait: 0, operation: builder.createChange(builder.createKey()) });
  builder.now += Math.floor(builder.speeds.storage.writeTime / 2);
  builder.injectInto(on, fault, lasts);
  builder.now += RESTART_DELAY + builder.outage;
  builder.writeOldData();
  builder.now = Math.max(builder.now, end);
  builder.awaitRecovery();
  builder.writeOldData();
}

function selectFirstNode(subject: Subject, { nodes }: ProfiledProgram): FaultSubject {
  return { role: "node", choice: listNodeNames(subject).findIndex((name) => nodes.includes(name)) };
}
