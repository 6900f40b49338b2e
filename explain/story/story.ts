/** Defines `Story`, the plain data that explains one run: a few steps in order of time, the cause ("Why"), and a remedy if one is known. */
import type { Message } from "../../host/text/message.ts";
import type { JudgedHarm } from "../../runs/judge/data-outcome.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import type { FindingKind, FindingName } from "../../runs/scenario.ts";
import type { CopyRecord } from "../facts/copy-record.ts";
import type { SharedEpoch } from "../facts/leaders.ts";
import type { SettingValue } from "../../topologies/definition/settings.ts";
import type { Fact, Received, Rerun } from "./fact.ts";
import type { Interleaving } from "./statements/interleave.ts";
import type { CauseKind } from "../../scenarios/remedies.ts";

/** The most steps that a story chooses to explain its result. Those of `on-the-way/` come on top. */
export const MAX_STEPS = 12;
/** Lifelines need one line to name their nodes instead of one for each machine, which leaves room for more steps. */
export const MAX_LIFELINE_STEPS = 15;

/** The story of a change in a cluster of servers has steps for each node, and for its log. */
export const MAX_CLUSTER_STEPS = 28;

/** What people read instead of a name of the run. */
export interface PlainName {
  readonly of: "client" | "key" | "value";
  readonly real: string;
  readonly plain: string;
  /** Present if `real` is a machine that has further clients. */
  readonly isOneOfSeveral?: true;
}

/** A message that a node got on the way to a step. */
export interface StepCause {
  /** The index of the record of its arrival. */
  readonly record: number;
  /** The index of the record of its first sending. */
  readonly sent: number;
  readonly fact: Received;
  /** Present if it set off a step that decided the finding. A plain replay prints only such messages. */
  readonly isDecisive?: true;
}

/** One thing that happened in a story. */
export interface StoryStep {
  /** The index of the trace record that shows it, or of a record next to it if the step has left none. */
  readonly record: number;
  /** True time, in nanoseconds. */
  readonly time: number;
  /** The step of the simulator, at which the lifelines are read. */
  readonly event?: number;
  /** The machines that the step names; the first is the one on which it happened. */
  readonly hosts: readonly string[];
  readonly fact: Fact;
  /** Whether this is the step in which the finding or the harm shows, also if the mode allows that harm. */
  readonly wrong: boolean;
  /** Its place in the order of importance, from 0. A terminal that lacks room leaves out the highest ranks. */
  readonly rank?: number;
  /** Present if it only completes the story. If room is short, a decisive message goes before an optional step. */
  readonly added?: "essential" | "optional";
  /** Present in the step of a safe run in which the design protects the data. */
  readonly protects?: true;
  /** The indexes of the records that show it; by default, its own. */
  readonly evidence?: readonly number[];
  /** The messages after which a node took over, dropped a copy or answered, in order of time. */
  readonly causes?: readonly StepCause[];
  /** Lines of a server's log: the one that has announced a role, or those that follow the step's own line at once. */
  readonly log?: readonly string[];
}

/** What "Why" says, as data. Remedies and pictures are chosen by it. */
export interface StoryCause {
  readonly kind: CauseKind;
  /** Present if a read had returned the missing change before that was acknowledged or replicated. */
  readonly isShownEarly?: boolean;
}

/** What prevents the harm or the finding of a story, and what came of trying it on the same plan. */
export interface Remedy {
  readonly message: Message;
  /** The mode with the repair. */
  readonly topology: string;
  /** The plan with the repair, if that changes what clients do. */
  readonly plan?: Plan;
  /** A remedy is offered only if the same plan keeps that mode's promises, and no longer has the harm. */
  readonly holds: true;
  readonly cures: true;
  readonly result: Rerun;
}

/** What came of repeating on ext4 a plan in which files lost something on the strict POSIX disk. */
export interface Ext4Rerun {
  readonly runs: number;
  /** Whether one of these runs had a finding of the same kind. */
  readonly recurs: boolean;
  /** Whether a step of the story has a loss that ext4 rules out. */
  readonly posixOnlyLoss: boolean;
  /** Present if one of these runs broke a promise with another kind of finding. */
  readonly failsOtherwise?: true;
}

/** What happened to the data of a run, or why it broke a promise. It is plain data, which the terminal, JSON, annotations and the page all show. */
export interface Story {
  /** Undefined if the story is about no broken promise. */
  readonly finding: FindingKind | undefined;
  /** The name of its finding, if that is not its kind. */
  readonly name?: FindingName;
  /** Present if its finding breaks the promise "loss-bounded": the bound of that promise. */
  readonly lossBound?: number;
  /** The harm to data that it shows. One that the mode allows comes without a finding. */
  readonly harm: JudgedHarm | undefined;
  /** Whether it shows how a run protected its data. Without this, `finding` or `harm`, it shows its scenario. */
  readonly safe: boolean;
  /** Present with `safe` if the run is not safe: its replicas lagged, and its hazard did no further harm. */
  readonly isBesideLag?: true;
  /** Present if it was asked for as the story of the run's hazard. */
  readonly isOfHazard?: true;
  /** Present if it was asked for as the story of a metric or a ratio: the name of that. */
  readonly measure?: string;
  /** The evaluated document's claim that it concerns. */
  readonly claim: string | undefined;
  readonly title: Message;
  /** In order of time. */
  readonly steps: readonly StoryStep[];
  /** How many earlier operations on its keys, and failed calls, have no step because the run is long. Default none. */
  readonly unlisted?: number;
  /** The statements of the transactions that it is about, if they tell more than the steps. */
  readonly interleaving?: Interleaving;
  /** The cause, what protected the data, or what was seen if the run does not show the cause. */
  readonly why: Fact;
  /** Whether `why` names a cause. */
  readonly explained: boolean;
  /** Present if `why` names a cause in the data. */
  readonly cause?: StoryCause | undefined;
  /** The indexes of the records that show `why`. */
  readonly evidence: readonly number[];
  readonly remedy: Remedy | undefined;
  /** Every machine that the story names, and a shared disk, in the order of a timeline's lanes. */
  readonly machines: readonly string[];
  /** The keys that it is about. */
  readonly keys: readonly string[];
  readonly faults?: {
    /** How many faults the finding needs. Without a complete search, it may need fewer. */
    readonly needed: number;
    readonly shown: number;
    readonly complete: boolean;
    /** Whether the plan without any fault has a finding of this kind at another operation or node. */
    readonly alikeWithout: boolean;
    /** Present if faults hit before the finding, although it needs none. The steps may show their effects. */
    readonly needless?: true;
    /** Present if a step shows the loss of the primary as the run's hazard, although the finding needs only other faults. */
    readonly needlessHazard?: true;
    /** The kinds of the shown faults that the adapter of a real server may want to exclude. Default none. */
    readonly excludable?: readonly string[];
  };
  /** The copies of the write that was lost, missed or protected, if they are all known. */
  readonly copies?: CopyRecord | undefined;
  /** What stands between the steps and `why`, such as the count of the copies. */
  readonly facts?: readonly Fact[] | undefined;
  /** Present if the plan also has the finding when no node gets the new build of a server. */
  readonly build?: "old";
  /** Present if it follows a change or an epoch through a cluster of servers, so that its steps need lanes. */
  readonly isOfCluster?: true;
  /** Present if two servers have led one epoch, and the story is about another finding. */
  readonly sharedEpoch?: SharedEpoch & { readonly isForbidden: boolean };
  readonly ext4?: Ext4Rerun | undefined;
  /** The settings that were drawn for the run, if the story is about a finding or a harm. Default none. */
  readonly settings?: readonly StorySetting[];
  /** Present if it is told from a smaller plan than that of its seed. The sizes count operations and faults. */
  readonly shrunkFrom?: { readonly seed: number; readonly before: number; readonly after: number };
  /** Present if its servers began from prepared disks, and the story is about a finding or a harm. */
  readonly beganPrepared?: true;
  /** The features that programs asked for and did not get, if the story is about a finding or a harm. Default none. */
  readonly refused?: readonly string[];
  /** Present if the servers went on answering after each of those refusals, which were then only probes. */
  readonly wentOnServing?: true;
  readonly names?: readonly PlainName[];
  /** Present if people read the ranks of the epochs in this list instead of their numbers. */
  readonly epochs?: readonly number[];
}

/** A setting that was drawn for a run. The name of an option of the engine begins with "engine.". */
export interface StorySetting {
  readonly name: string;
  readonly value: SettingValue;
  /** Null if the design does not declare the setting, so that the run did not use the value. */
  readonly usual: SettingValue | null;
  /** Whether shrinking lost the finding with the default value. False if that was not tried. */
  readonly needed: boolean;
}

/** Whether a story is about a finding or a harm whose cause neither "Why" nor its statements show. */
export function lacksCause({ explained, finding, harm, interleaving }: Story): boolean {
  return !explained && interleaving?.isDecisive !== true && (finding ?? harm) !== undefined;
}

/** Returns the step in which the harm shows or the data is protected, or else the last one. */
export function decisiveStep(story: Pick<Story, "steps"> | undefined): StoryStep | undefined {
  return story?.steps.find(({ wrong, protects }) => wrong || protects) ?? story?.steps.at(-1);
}

/** Returns the steps that explain the result, without those that only complete the story. */
export function chosenSteps(story: Pick<Story, "steps"> | undefined): StoryStep[] {
  return story?.steps.filter(({ added }) => added === undefined) ?? [];
}
