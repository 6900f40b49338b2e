import { expect, test } from "vitest";
import { english } from "../../../../messages/english.ts";
import { languages, render } from "../../../../messages/render.ts";
import { drawPlan } from "../../../../runs/plans/draw-plan.ts";
import { withNamedClients } from "../../../../runs/judge/naming/client-names.ts";
import { findingAt } from "../../../../runs/judge/findings.ts";
import { clientNameOf, PREPARATION_PROCESS } from "../../../../runs/plans/machine-names.ts";
import type { RecordedOperation } from "../../../../runs/clients/operation-log.ts";
import type { ClientPlan } from "../../../../runs/plans/plan.ts";
import { register } from "../../../../scenarios/client-traffic/register.ts";
import { steadyLoad } from "../../../../scenarios/client-traffic/steady-load.ts";

const drawn = drawPlan(register, "single", 1);
const client = drawn.clients[0] as ClientPlan;
const plan = {
  ...drawn,
  clients: [
    { ...client, name: "ann" },
    { ...client, name: "bob", machine: "ann" },
  ],
};

test("a client is named after its machine, also under a load", () => {
  expect([0, 1].map((process) => clientNameOf({ process, by: "client" }, plan))).toEqual(["ann", "bob@ann"]);
  expect(clientNameOf({ process: 2, by: "verifier" }, plan)).toBe("verifier");
  const loaded = drawPlan(steadyLoad, "single", 1);
  expect(clientNameOf({ process: PREPARATION_PROCESS + 10, by: "client" }, loaded)).toBe("client-2");
});

test("no sentence of a checker numbers processes or operations in a simulated run, but all do for a file", () => {
  const operations = [{ process: 0, by: "client" }] as RecordedOperation[];
  const numbered = /(process(es)?|op|进程|操作) \d/;
  const sentences = Object.entries(english).filter(
    ([id, template]) => /^(anomaly|linearizability|finding)-/.test(id) && /process(es)? \{/.test(template),
  );
  expect(sentences.length).toBeGreaterThan(50);
  // Simulated runs have no queues and no ids, whose checkers have other parameters.
  for (const [id, template] of sentences.filter(([, text]) => !/\{(reader|sender)\}|process \{other\}/.test(text))) {
    const params = Object.fromEntries([...template.matchAll(/\{(\w+)/g)].map(([, name = ""]) => [name, 0]));
    const finding = { ...findingAt("nonlinearizable", "", 0, {}), message: { id, params } };
    const [named = finding] = withNamedClients([finding], operations, plan);
    for (const language of languages) {
      expect(render(finding.message, language)).toMatch(numbered);
      expect(render(named.message, language), id).not.toMatch(numbered);
      expect(render(named.message, language), id).not.toContain("{");
    }
  }
});
