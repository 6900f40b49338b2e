import type { ClusterConfig, ProgramRun, Topology } from "../topologies/topology.ts";

/** Calls `use` with a design that is ready for one run. If its nodes run a compiled program, that is opened and closed. */
export async function withProgram<Result>(
  topology: Topology,
  config: ClusterConfig,
  use: (design: Topology, program?: ProgramRun) => Promise<Result>,
): Promise<Result> {
  if (topology.wasiProgram === undefined) return use(topology);
  const program = await topology.wasiProgram.open(config);
  const design = Object.setPrototypeOf(
    { ...topology, startNode: program.startNode.bind(program) },
    topology,
  ) as Topology;
  try {
    return await use(design, program);
  } finally {
    await program.close();
  }
}
