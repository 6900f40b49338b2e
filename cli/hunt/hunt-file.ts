import * as v from "valibot";
import { build } from "../../files/build.ts";
import { contentHash } from "../../files/content-hash.ts";
import { listSources } from "../../hunt/hunt-report.ts";
import { forgetResults, huntStateSchema, NEW_HUNT, type HuntState } from "../../hunt/hunt-state.ts";
import type { Shard } from "../../runs/suite.ts";
import { text } from "../../terminal/usage-error.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { ProgressFile } from "../run/progress-file.ts";

const FORMAT = "faultline-hunt-progress-1";

const savedHunt = v.strictObject({
  format: v.literal(FORMAT),
  part: v.string(),
  /** The hash of all that the results depend on. */
  server: v.string(),
  state: v.looseObject({ entries: v.array(v.unknown()) }),
});

/** The file of `hunt --resume`. Unlike that of a run, it outlives changes of the server and of Faultline. */
export class HuntFile extends ProgressFile {
  readonly earlier: HuntState = NEW_HUNT;
  readonly hasServerChanged: boolean = false;
  private readonly header: Omit<v.InferOutput<typeof savedHunt>, "state">;

  /** @throws UsageError if the file is no saved hunt, or that of another part */
  constructor(path: string, design: Topology, { index, of }: Shard = { index: 1, of: 1 }) {
    super(path);
    this.header = { format: FORMAT, part: `${index}/${of}`, server: hashServer(design) };
    const content = this.read();
    if (content === undefined) return;
    const { part, server, state } = this.parse(savedHunt, content);
    if (part !== this.header.part)
      throw this.error(text("saved-run-option", { option: "--shard", then: part, now: this.header.part }));
    this.hasServerChanged = server !== this.header.server;
    // The entries of another build may have fields that this one does not know.
    this.earlier = this.hasServerChanged
      ? forgetResults(this.parse(huntStateSchema, { ...state, entries: [] }))
      : this.parse(huntStateSchema, state);
  }

  save(state: HuntState): void {
    this.write({ ...this.header, state });
  }

  private parse<Content>(schema: v.GenericSchema<unknown, Content>, content: unknown): Content {
    const parsed = v.safeParse(schema, content);
    if (!parsed.success) throw this.error(text("saved-hunt-foreign"));
    return parsed.output;
  }
}

function hashServer(design: Topology): string {
  const program = realProgramOf(design);
  const files = listSources(design.id).map(({ hash }) => hash);
  const others = program?.others?.map(({ hash }) => hash);
  const inputs = [build, design.id, files, program?.libraries, others, program?.hashFolders?.()];
  return contentHash(Buffer.from(JSON.stringify(inputs)));
}
