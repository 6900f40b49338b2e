/** The programs of one run: which of them each start of a node gets, and their launchers. */
import { basename } from "node:path";
import type { Drain } from "../../host/drain.ts";
import type { NodeBuilds } from "../../topologies/definition/compiled-program.ts";
import type { Build } from "../../topologies/definition/topology.ts";
import type { Launcher, Placement, Program } from "../program.ts";

/** The programs that a design has besides its main one. */
export interface OtherPrograms {
  /** The programs of the nodes that do not run the main one. */
  readonly ofNodes?: ReadonlyMap<string, Program>;
  /** The build from which the main program is upgraded. */
  readonly upgradeFrom?: Program | undefined;
  /** Whether a node may return to the old build. Default false. */
  readonly canRollBack?: boolean;
  /** The program with which clients carry out their operations. */
  readonly ofClients?: Program | undefined;
}

/** One for each process of the client program that may run at the same time. */
export const CLIENT_SLOTS: readonly string[] = Array.from({ length: 32 }, (_, index) => `client process ${index}`);

/** The program of one start of a node. */
export interface ChosenProgram {
  readonly launcher: Launcher;
  readonly fileName: string;
  /** What errors call it. Two builds often have the same name of a file. */
  readonly name: string;
  /** What a crash calls it. Saved cases know a crash by its words, so these have no name of a file. */
  readonly subject: string;
  /** Undefined unless the node can be upgraded in this run. */
  readonly build: Build | undefined;
}

export class RunPrograms {
  /** The nodes that can be upgraded. There are none unless the run begins with the old build. */
  readonly builds = new Map<string, NodeBuilds>();
  private readonly main: Program;
  private readonly others: OtherPrograms;
  private readonly launchers = new Map<Program, Launcher>();

  constructor(main: Program, others: OtherPrograms) {
    this.main = main;
    this.others = others;
  }

  /** Whether the nodes run different programs. */
  get hasSeveral(): boolean {
    return [...this.launchers.keys()].filter((program) => program !== this.others.ofClients).length > 1;
  }

  /** Only the runtime for Node has a drain, and all its programs in a run have the same. */
  get drain(): Drain | undefined {
    return [...this.launchers.values()].find(({ drain }) => drain !== undefined)?.drain;
  }

  /** Call {@link close} afterwards, also if this throws. */
  async open(placement: Placement, firstBuild: Build): Promise<void> {
    const { ofNodes, upgradeFrom, ofClients } = this.others;
    const nodesByProgram = new Map<Program, string[]>();
    const assign = (program: Program, node: string): void =>
      void nodesByProgram.set(program, [...(nodesByProgram.get(program) ?? []), node]);
    for (const node of placement.nodes) {
      const own = ofNodes?.get(node);
      assign(own ?? this.main, node);
      if (own !== undefined || upgradeFrom === undefined || firstBuild !== "old") continue;
      assign(upgradeFrom, node);
      this.builds.set(node, { next: "old", lastServed: { old: 0, new: 0 } });
    }
    if (ofClients !== undefined) nodesByProgram.set(ofClients, [...CLIENT_SLOTS]);
    // Programs for Node come last, because their runtime replaces functions of Node with which the others start their processes.
    const nodeLast = [...nodesByProgram].sort(
      ([a], [b]) => Number(a.patchesNode === true) - Number(b.patchesNode === true),
    );
    for (const [program, nodes] of nodeLast) this.launchers.set(program, await program.open(placement, nodes));
  }

  choose(node: string): ChosenProgram {
    const { ofNodes, upgradeFrom } = this.others;
    const build = this.builds.get(node)?.next;
    const program = (build === "old" ? upgradeFrom : ofNodes?.get(node)) ?? this.main;
    const fileName = basename(program.path);
    const plainName = program.name ?? fileName;
    const name = build === "old" ? `${plainName} (old build)` : plainName;
    const ofOther = build === "old" ? "the old build" : `the program of ${node}`;
    const subject = program === this.main ? "the program" : ofOther;
    return { launcher: this.launchers.get(program) as Launcher, fileName, name, subject, build };
  }

  /** Call this only if the design has a client program. */
  chooseForClients(): Pick<ChosenProgram, "launcher" | "name"> {
    const program = this.others.ofClients as Program;
    return { launcher: this.launchers.get(program) as Launcher, name: program.name ?? basename(program.path) };
  }

  async close(): Promise<void> {
    const errors: unknown[] = [];
    // A launcher that stays open would keep real processes alive, so an error of one must not spare the others.
    for (const launcher of [...this.launchers.values()].reverse()) {
      try {
        await launcher.close();
      } catch (error) {
        errors.push(error);
      }
    }
    if (errors.length > 0) throw errors[0];
  }
}
