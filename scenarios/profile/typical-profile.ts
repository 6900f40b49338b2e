/** The design for which the catalogue lists the scenarios that adapt to a design. */

import { tolerates } from "../../topologies/definition/fault-model.ts";
import { COMMON_FAULTS, MILLISECOND, SECOND } from "../kit.ts";
import type { Procedure } from "../procedures/procedure.ts";
import type { DesignProfile, ProfiledDesign } from "./design-profile.ts";

export const TYPICAL_DESIGN: ProfiledDesign = { faultModel: tolerates(...COMMON_FAULTS) };

const REPLICATION: Procedure = {
  occasion: { kind: "change", subject: 1, hasSmallLimits: false },
  state: "healthy",
  primary: 0,
  lasts: MILLISECOND,
  steps: [{ step: { message: "write", edge: "sent" }, by: "client", to: 0, times: [0] }],
};

export const TYPICAL_PROFILE: DesignProfile = {
  nodes: 3,
  takeover: SECOND,
  movesPrimary: true,
  opensEngine: true,
  usual: [],
  rare: [],
  fittingInvariants: [],
  messages: [],
  storage: {
    writes: 1,
    valueBytes: 300,
    downtime: MILLISECOND,
    writeTime: MILLISECOND,
    restartTime: SECOND,
    working: [
      { call: "pwrite", count: 3 },
      { call: "fsync", count: 3 },
    ],
    recovering: [],
    writesUntilCleanup: undefined,
  },
  procedures: { calm: REPLICATION, healthy: [REPLICATION] },
};
