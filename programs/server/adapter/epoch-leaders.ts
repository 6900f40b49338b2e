import type { Host } from "../../../host/host.ts";
import { warnings } from "../../../host/warnings.ts";
import { oneLeaderPerEpoch } from "../../../topologies/checks/one-leader-per-epoch.ts";
import type { Design } from "../../../topologies/definition/design.ts";
import type { ReportStatement } from "../../../topologies/definition/events.ts";
import type { StartOptions } from "./adapter.ts";

/** Judges the epochs that `leads` reports in one run. */
export class EpochLeaders {
  private readonly firstLeaders = new Map<number, string>();
  private readonly program: string;
  private readonly isDeclared: boolean;

  constructor(program: string, adapter: StartOptions) {
    this.program = program;
    this.isDeclared = adapter.oneLeaderPerEpoch === true;
  }

  /** Without the declaration, a second leader is only a warning, because epochs such as PostgreSQL's timelines can repeat. */
  add(host: Host, epoch: number): void {
    const fields = { epoch };
    host.witness?.<ReportStatement>({ kind: "block-report", role: "leader", fields, changes: fields });
    const first = this.firstLeaders.get(epoch) ?? host.name;
    this.firstLeaders.set(epoch, first);
    if (first !== host.name && !this.isDeclared)
      warnings.add({ kind: "shared-epoch", where: this.program, key: "oneLeaderPerEpoch", known: [first, host.name] });
  }
}

/** @throws TypeError if the adapter declares one leader for each epoch, but reports no leaders */
export function declareEpochs(adapter: StartOptions): Pick<Design, "invariants"> {
  if (adapter.oneLeaderPerEpoch !== true) return {};
  if (adapter.leads === undefined)
    throw new TypeError("serverDesign: 'oneLeaderPerEpoch' needs a function 'leads' that returns { epoch }");
  return { invariants: [oneLeaderPerEpoch] };
}
