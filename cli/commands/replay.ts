import { parseArguments } from "../terminal/arguments.ts";
import { runAtCommit } from "../replay/at-commit.ts";
import { ExitCode } from "../terminal/exit-code.ts";
import { parseMoment } from "../terminal/moment.ts";
import { checkOutputFolder } from "../files/output-folder.ts";
import { TRACE_OPTION_NAMES, TRACE_OPTIONS } from "../files/trace-options.ts";
import { text, UsageError } from "../terminal/usage-error.ts";
import type { Command } from "../terminal/command.ts";
import { replayPlan, type View } from "../replay/replay-plan.ts";
import { noteOtherBuild, subjectOf } from "../replay/subject.ts";

export const replay: Command = {
  name: "replay",
  help: [
    ["faultline replay SCENARIO [--topology T] --seed S", "help-replay"],
    ["faultline replay CASE.json", "help-replay-case"],
    ["faultline replay CODE", "help-replay-code"],
    ["  --all", "help-replay-all"],
    ["  --host NAME", "help-replay-host"],
    ["  --from TIME", "help-replay-from"],
    ["  --to TIME", "help-replay-to"],
    ["  --finding KIND", "help-replay-finding"],
    ["  --plan", "help-replay-plan"],
    ["  --json", "help-replay-json"],
    ["  --history FILE", "help-replay-history"],
    ["  --files FOLDER", "help-replay-files"],
    ["  --build HASH", "help-replay-build"],
    ["  --at-build COMMIT", "help-replay-at-build"],
    [`  ${TRACE_OPTION_NAMES}`, "help-trace-options"],
  ],

  async run(words, context) {
    const parsed = parseArguments(
      "replay",
      words,
      {
        topology: { type: "string" },
        seed: { type: "string" },
        all: { type: "boolean" },
        plan: { type: "boolean" },
        json: { type: "boolean" },
        history: { type: "string" },
        files: { type: "string" },
        host: { type: "string" },
        from: { type: "string" },
        to: { type: "string" },
        finding: { type: "string" },
        build: { type: "string" },
        "at-build": { type: "string" },
        ...TRACE_OPTIONS,
      },
      1,
    );
    const {
      host,
      from,
      to,
      finding,
      history,
      files,
      build: foundBy,
    } = parsed.values as Record<string, string | undefined>;
    const commit = parsed.values["at-build"];
    if (typeof commit === "string")
      return runAtCommit(commit, ["replay", ...withoutOption(words, "at-build")], context);
    const subject = await subjectOf("replay", parsed.words[0], parsed.values, context);
    const view: View = {
      all: parsed.values["all"] === true,
      host,
      from: from === undefined ? undefined : parseMoment("from", from),
      to: to === undefined ? undefined : parseMoment("to", to),
      finding,
      history,
      files,
      json: parsed.values["json"] === true,
    };
    if (view.from !== undefined && view.to !== undefined && view.from > view.to) {
      throw new UsageError(text("error-moments-reversed"));
    }
    if (parsed.values["plan"] === true) {
      context.out.write(`${JSON.stringify(subject.plan, undefined, 2)}\n`);
      return ExitCode.AS_EXPECTED;
    }
    if (files !== undefined) checkOutputFolder("files", files);
    if (foundBy !== undefined) noteOtherBuild(foundBy, "replay-seed-build", context);
    return replayPlan(subject, view, context);
  },
};

/** Removes an option and its value. */
function withoutOption(words: readonly string[], name: string): string[] {
  return words.filter(
    (word, at) => !word.startsWith(`--${name}=`) && word !== `--${name}` && words[at - 1] !== `--${name}`,
  );
}
