import { replayAtCommit } from "../replay/at-commit.ts";
import { isDebugged } from "../../host/nodejs/debugger.ts";
import { chooseBreak } from "../replay/debug/choose-break.ts";
import { ExitCode } from "../shell/exit-code.ts";
import { chooseEvents, chooseScope } from "../replay/show-events.ts";
import { checkOutputFolder } from "../../files/output-folder.ts";
import { REPORT_PATH } from "../inputs/saved-report.ts";
import { TRACE_RUN_FORM } from "../../loading/trace-options.ts";
import { SEED_OPTIONS } from "../../terminal/syntax.ts";
import { text, UsageError } from "../../terminal/usage-error.ts";
import { defineCommand } from "../shell/command.ts";
import { replayPlan, type View } from "../replay/replay-plan.ts";
import { chooseBaseline } from "../replay/baseline/choose-baseline.ts";
import { chooseVariant, noteOtherBuild } from "../replay/other-build.ts";
import { subjectOf } from "../replay/subject.ts";
import { wholeNumber } from "../../terminal/arguments.ts";
import { MAX_SEED } from "../inputs/choose.ts";

/** Somebody waits for a replay, so it tries fewer variants than `run`: two of each kind. */
const VARIANTS = 8;

export const replay = defineCommand({
  name: "replay",
  forms: [
    { usage: "SCENARIO [--design] --seed", help: "help-replay", options: SEED_OPTIONS },
    {
      usage: "CASE.json",
      help: "help-replay-case",
      options: {
        variant: { value: "N", help: "help-case-variant" },
        variants: { value: "N", help: "help-replay-variants", params: { variants: VARIANTS } },
      },
    },
    {
      usage: "CELL",
      help: "help-replay-cell",
      options: { report: { value: "REPORT.json", help: "help-report-file", params: { path: REPORT_PATH } } },
    },
    {
      usage: "CODE",
      help: "help-replay-code",
      options: {
        messages: { help: "help-replay-messages" },
        follow: { value: "WHAT", help: "help-replay-follow" },
        level: { value: "LEVEL", help: "help-replay-level" },
        all: { help: "help-replay-all" },
        syscalls: { help: "help-replay-syscalls" },
        host: { value: "NAME", help: "help-replay-host" },
        from: { value: "TIME", help: "help-replay-from" },
        to: { value: "TIME", help: "help-replay-to" },
        "break-at": { value: "EVENT", help: "help-replay-break-at" },
        finding: { value: "KIND", help: "help-replay-finding" },
        against: { value: "X", help: "help-replay-against" },
        verbose: { help: "help-verbose" },
        plan: { help: "help-replay-plan" },
        json: { help: "help-replay-json" },
        history: { value: "FILE", writes: "history", help: "help-replay-history" },
        files: { value: "FOLDER", writes: "folder", help: "help-replay-files" },
        build: { value: "HASH", help: "help-replay-build" },
        "at-build": { value: "COMMIT", help: "help-replay-at-build" },
      },
    },
    TRACE_RUN_FORM,
  ],
  maxWords: 1,

  async run(parsed, context) {
    const { files, against, build: foundBy, "at-build": commit, "break-at": row } = parsed.values;
    const { syscalls = false, json = false } = parsed.values;
    if (syscalls && json) throw new UsageError(text("error-syscalls-json"));
    if (commit !== undefined) return replayAtCommit(commit, parsed, context);
    const variants = wholeNumber("variants", parsed.values.variants ?? String(VARIANTS), 0, MAX_SEED);
    const subject = await subjectOf("replay", parsed.words[0], parsed.values, context);
    const view: View = {
      ...parsed.values,
      events: chooseEvents(parsed.values),
      syscalls: syscalls ? chooseScope(parsed.values) : undefined,
      isDebugged: isDebugged(),
      breakAt: row === undefined ? undefined : chooseBreak(row, subject.plan, context.err),
      against: against === undefined ? undefined : await chooseBaseline(against, subject.plan.topology),
    };
    if (parsed.values.plan === true) {
      context.out.write(`${JSON.stringify(subject.plan, undefined, 2)}\n`);
      return ExitCode.AS_EXPECTED;
    }
    if (files !== undefined) checkOutputFolder("files", files);
    if (foundBy !== undefined) noteOtherBuild(foundBy, "replay-seed-build", context);
    const isChosen = parsed.values.variant !== undefined || view.isDebugged === true;
    return replayPlan(isChosen ? subject : await chooseVariant(subject, variants, context), view, context);
  },
});
