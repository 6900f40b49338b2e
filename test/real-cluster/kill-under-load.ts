import { tmpdir } from "node:os";
import { checkListAppend, operationsOf } from "../../checkers/index.ts";
import type { HistoryEntry } from "../../checkers/history.ts";
import { MILLISECOND, SECOND } from "../../host/time.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { AppendLoad } from "./append-load.ts";
import { ProcessCluster } from "../../tooling/process-cluster/process-cluster.ts";
import type { Evidence } from "./verdict.ts";

const CLIENTS = ["client-1", "client-2", "client-3", "client-4"];
const OPERATOR = "operator";
/** Writes that must be acknowledged before the next blow. Counting them, not seconds, tests as much on a slow machine. */
const WRITES_PER_PHASE = 60;
/** A small write buffer, so that kills meet flushes and compactions too. */
const CONFIG = { replicas: 2, engine: { writeBufferBytes: 16_384 } };

/** Runs a design as three processes under load, and kills its leader, then a follower, then all at once. */
export function killUnderLoad(design: Topology): Promise<Evidence & { readonly history: readonly HistoryEntry[] }> {
  return ProcessCluster.with(
    { parent: tmpdir(), design, config: CONFIG, clients: [...CLIENTS, OPERATOR] },
    async (cluster) => {
      const operator = cluster.client(OPERATOR);
      operator.spawn("on call", async () => design.onCall?.(operator, CONFIG, { reaction: 500 * MILLISECOND }));
      const load = new AppendLoad();
      // Where an operator replaces the primary, the old one may answer reads until it learns of that.
      const readsAlone = design.onCall === undefined;
      const working = CLIENTS.map((name) => {
        const host = cluster.client(name);
        return host.spawn("load", () => load.run(host, design.connect(host, CONFIG, 2 * SECOND), readsAlone)).done;
      });
      const progress = (when: string): Promise<void> => {
        const wanted = load.acknowledged.length + WRITES_PER_PHASE;
        return cluster.until(`writes succeed ${when}`, () => load.acknowledged.length >= wanted);
      };

      await progress("at first");
      let kills = 0;
      for (const whom of ["the leader", "a follower", "all"]) {
        await cluster.until(`${whom} can be killed`, () => cluster.leader !== undefined && load.pending > 0);
        const { leader, nodes } = cluster;
        const victims =
          whom === "all" ? nodes : nodes.filter((name) => (name === leader) === (whom === "the leader")).slice(0, 1);
        kills += await cluster.kill(victims);
        if (whom !== "all") await progress(`without ${whom}`);
        for (const name of victims) cluster.start(name);
        await cluster.until(`all are ready after the kill of ${whom}`, () => cluster.isReady);
        await progress(`after the kill of ${whom}`);
      }
      load.stop();
      await Promise.all(working);

      const acknowledged = load.acknowledged.length;
      const reader = design.connect(operator, CONFIG);
      let lost: number[] | undefined;
      await cluster.until("all lists are read", async () => (lost = await load.findLost(reader)) !== undefined);
      const { verdict, violations } = checkListAppend(operationsOf(load.history));
      if (verdict === "valid" && lost?.length === 0) {
        await cluster.until("all nodes have the same data", async () => {
          const reports = (await design.survey?.(operator, CONFIG)) ?? [];
          return reports.length === cluster.nodes.length && new Set(reports.map(({ digest }) => digest)).size === 1;
        });
      }
      const anomalies = [...new Set(violations.map(({ kind }) => kind))];
      return { kills, acknowledged, lost: lost?.length ?? 0, verdict, anomalies, history: load.history };
    },
  );
}
