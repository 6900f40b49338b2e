import { NodeDrain } from "../../host/nodejs/drain.ts";
import { formatMoment } from "../../messages/format.ts";
import { filesAt, type RunPoint, type OpenedFiles } from "../../runs/files-at.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { writeFolders } from "../../files/output-folder.ts";
import type { Terminal } from "../../terminal/terminal.ts";
import { databases } from "../workers/prepared-databases.ts";

/**
 * Writes the files that each machine had on its disk at the given time or at the end of the run, and prints where they
 * are.
 *
 * @throws OutputError
 */
export async function writeMachineFiles(
  out: Terminal,
  topology: Topology,
  plan: Plan,
  moment: RunPoint | undefined,
  folder: string,
): Promise<void> {
  const { time, disks } = await filesAt(topology, plan, new NodeDrain(), moment, databases);
  const folders = new Map<string, OpenedFiles>();
  for (const [machine, { live, durable }] of disks) {
    folders.set(`live/${machine}`, live);
    folders.set(`durable/${machine}`, durable);
  }
  writeFolders(folder, folders);
  const machines = [...disks.keys()].join(", ");
  out.write(`  ${out.say("files-written", { time: formatMoment(time), folder, machines })}\n`);
  out.write(`    ${out.say("files-live")}\n    ${out.say("files-durable")}\n`);
}
