import type { CommandTable } from "../shell/command.ts";

/** All commands. Each module is loaded on demand, so that a command does not pay for the imports of the others. */
export const commands: CommandTable = new Map([
  ["start", async () => (await import("./start.ts")).start],
  ["init", async () => (await import("./init.ts")).init],
  ["build", async () => (await import("./build.ts")).build],
  ["hunt", async () => (await import("./hunt.ts")).hunt],
  ["compare", async () => (await import("./compare.ts")).compare],
  ["tune", async () => (await import("./tune.ts")).tune],
  ["why", async () => (await import("./why.ts")).why],
  ["report", async () => (await import("./report.ts")).report],
  ["ui", async () => (await import("./ui.ts")).ui],
  ["list", async () => (await import("./list.ts")).list],
  ["run", async () => (await import("./run.ts")).run],
  ["merge", async () => (await import("./merge.ts")).merge],
  ["diff", async () => (await import("./diff.ts")).diff],
  ["replay", async () => (await import("./replay.ts")).replay],
  ["cause", async () => (await import("./cause.ts")).cause],
  ["shrink", async () => (await import("./shrink.ts")).shrink],
  ["check", async () => (await import("./check.ts")).check],
  ["crash", async () => (await import("./crash.ts")).crash],
  ["salvage", async () => (await import("./salvage.ts")).salvage],
  ["bugs", async () => (await import("./bugs.ts")).bugs],
  ["completion", async () => (await import("./completion.ts")).completion],
  ["claims", async () => (await import("./claims.ts")).claims],
]);
