import { totalmem } from "node:os";
import { consistencyNames, models, type CheckOptions, type HistoryModel } from "../../checkers/catalogue.ts";
import { parseEdn } from "../../checkers/formats/syntax/edn.ts";
import { HistoryFormatError } from "../../checkers/formats/format-error.ts";
import type { HistoryValue } from "../../checkers/history.ts";
import { withExactIntegers } from "../../checkers/text/exact-json.ts";
import { isTooDeep, TOO_DEEP } from "../../checkers/text/nesting.ts";
import { WEAKER_SUBSTITUTES } from "../../checkers/transactions/consistency-model.ts";
import { modelSummary } from "../../messages/catalogue.ts";
import { oneOf, wholeNumber } from "../../terminal/arguments.ts";
import type { CheckRequest } from "../../terminal/check-messages.ts";
import { checkedMessage } from "../../messages/english.ts";
import { CheckProcess, type CheckOutcome } from "../check/check-process.ts";
import { ExitCode } from "../shell/exit-code.ts";
import { judgementJson } from "../check/judgement-json.ts";
import { JudgementPrinter, wholeName } from "../check/print-judgement.ts";
import { labelled, type Terminal } from "../../terminal/terminal.ts";
import { text, UsageError, wordsOf } from "../../terminal/usage-error.ts";
import { COLUMNS } from "../../checkers/formats/common-fields.ts";
import { parseColumns } from "../../loading/trace-options.ts";
import { checkProgram } from "../../files/worker-program.ts";
import { defineCommand, type CommandContext } from "../shell/command.ts";
import type { Arguments, Note } from "../../terminal/syntax.ts";

const MEBIBYTE = 1_048_576;

/** The upper limit of the default for --memory, in MiB. */
const MAX_MEMORY = 4_096;

const MIN_MEMORY = 64;

/** The values of the option --results. */
const RESULTS = new Map((["check", "ignore"] as const).map((name) => [name as string, name]));

interface Request {
  readonly checks: readonly CheckRequest[];
  readonly json: boolean;
  /** The memory limit in MiB. */
  readonly memory: number;
}

const FORMS = [
  {
    usage: "FILE... --model",
    help: "help-check",
    options: {
      model: { value: "MODEL" },
      keyed: { help: "help-check-keyed" },
      init: { value: "VALUE", help: "help-check-init" },
      consistency: { value: "NAME,...", help: "help-check-consistency" },
      total: { value: "N", help: "help-check-total" },
      "negative-balances": { help: "help-check-negative" },
      linearizable: { help: "help-check-linearizable" },
      "group-size": { value: "N", help: "help-check-group-size" },
      skip: { value: "NAME,...", help: "help-check-skip" },
      columns: { value: "key=NAME,...", help: "help-check-columns" },
      "nil-unknown": { help: "help-check-nil-unknown" },
      results: { value: "check|ignore", help: "help-check-results" },
      steps: { value: "N", help: "help-check-steps" },
      memory: { value: "MIB", help: "help-check-memory" },
      json: { help: "help-check-json" },
      "consistency-models": { value: "NAME,...", hidden: true },
      "total-amount": { value: "N", hidden: true },
      "allow-negative-balances": { hidden: true },
    },
  },
] as const;

type CheckArguments = Arguments<typeof FORMS>;

export const check = defineCommand({
  name: "check",
  forms: FORMS,
  maxWords: Infinity,
  notes: [
    { help: "help-check-formats" },
    { term: "  JSON", help: "help-check-format-json" },
    { term: "  EDN", help: "help-check-format-edn" },
    { term: "  Jepsen", help: "help-check-format-log" },
    { term: "  Porcupine", help: "help-check-format-porcupine" },
    { term: "  *.log", help: "help-check-format-maps" },
    {},
    { help: "help-check-models" },
    ...[...models.values()].map(({ name, summary }): Note => ({
      term: `  ${name}`,
      help: (language) => modelSummary(name, summary, language),
    })),
    {},
    { help: "help-check-exit-codes" },
  ],

  async run(parsed, context) {
    const request = parseRequest(parsed);
    const checker = new CheckProcess({ program: checkProgram, memory: request.memory });
    const stop = (): void => checker.stop();
    context.interrupted.addEventListener("abort", stop);
    try {
      const judge = context.judge ?? checker.judge.bind(checker);
      return await judgeAll(judge, request, context);
    } finally {
      context.interrupted.removeEventListener("abort", stop);
      checker.end();
    }
  },
});

/** @throws UsageError */
function parseRequest(parsed: CheckArguments): Request {
  const { model, memory, skip, columns, "nil-unknown": nilUnknown } = parsed.values;
  const names = [...models.keys()].join(", ");
  if (parsed.words.length === 0) {
    throw new UsageError(text("error-which-file", { command: "check" }), text("error-check-usage"));
  }
  if (model === undefined) throw new UsageError(text("error-which-model"), text("error-models", { names }));
  const options = optionsFor(oneOf("model", model, models), parsed.values);
  const substitutes = listSubstitutes(parsed.values);
  if (parsed.words.filter((file) => file === "-").length > 1) {
    throw new UsageError(text("error-input-once"));
  }
  return {
    checks: parsed.words.map((file) => ({
      file,
      model,
      keyed: parsed.values.keyed === true,
      nilUnknown: nilUnknown === true,
      skip: skip?.split(",").map((name) => name.trim().replace(/^:/, "")) ?? [],
      ...(columns === undefined ? {} : { columns: parseColumns(columns, COLUMNS) }),
      options,
      ...(substitutes.length > 0 && { checkedAs: Object.fromEntries(substitutes) }),
    })),
    json: parsed.values.json === true,
    memory: memory === undefined ? defaultMemory() : wholeNumber("memory", memory, MIN_MEMORY, 1_048_576),
  };
}

/** Reads the options of a model. @throws UsageError for an invalid value, or an option that the model does not have */
function optionsFor(model: HistoryModel, values: CheckArguments["values"]): CheckOptions {
  const { init, steps, "group-size": groupSize } = values;
  const consistency = listConsistencyNames(values);
  const total = eitherOf(values, "total", "total-amount");
  const options: CheckOptions = {
    ...(init === undefined ? {} : { init: initialValue(init) }),
    ...(steps === undefined ? {} : { steps: wholeNumber("steps", steps, 1) }),
    ...(consistency === undefined ? {} : { consistency: consistencyOf(consistency) }),
    ...(total === undefined ? {} : { total: wholeNumber("total", total, 0) }),
    ...(groupSize === undefined ? {} : { groupSize: wholeNumber("group-size", groupSize, 1) }),
    ...(values["negative-balances"] === true || values["allow-negative-balances"] === true
      ? { negativeBalances: true }
      : {}),
    ...(values.linearizable === true ? { linearizable: true } : {}),
  };
  for (const name of Object.keys(options) as (keyof CheckOptions)[]) {
    if (model.options.includes(name)) continue;
    const others = [...models.values()].filter((other) => other.options.includes(name)).map((other) => other.name);
    const words = name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
    throw new UsageError(
      text("error-model-option", { option: words, model: model.name }),
      text("error-option-models", { names: others.join(", ") }),
    );
  }
  return values.results === undefined ? options : { ...options, results: oneOf("results", values.results, RESULTS) };
}

function listConsistencyNames(values: CheckArguments["values"]): string[] | undefined {
  return eitherOf(values, "consistency", "consistency-models")
    ?.split(",")
    .map((name) => name.trim());
}

function consistencyOf(names: readonly string[]): CheckOptions["consistency"] {
  const models = names.map((name) => oneOf("consistency", name, consistencyNames));
  return models.length === 1 ? models[0] : models;
}

/** Pairs each given consistency model that cannot be checked with the weaker one that takes its place. */
function listSubstitutes(values: CheckArguments["values"]): [string, string][] {
  const names = listConsistencyNames(values) ?? [];
  return [...WEAKER_SUBSTITUTES].filter(([name]) => names.includes(name));
}

/** Returns an option that may have the name that elle-cli gives it. @throws UsageError if both names are used */
function eitherOf(
  values: Readonly<Record<string, string | boolean | undefined>>,
  name: string,
  asInElle: string,
): string | undefined {
  if (values[name] !== undefined && values[asInElle] !== undefined) {
    throw new UsageError(text("error-exclusive", { one: `--${name}`, other: `--${asInElle}` }));
  }
  return (values[name] ?? values[asInElle]) as string | undefined;
}

/** Returns half of the machine's memory, or of this process's limit if that is lower. */
function defaultMemory(): number {
  const limit = process.constrainedMemory();
  const available = limit > 0 ? Math.min(limit, totalmem()) : totalmem();
  return Math.max(MIN_MEMORY, Math.min(MAX_MEMORY, Math.floor(available / 2 / MEBIBYTE)));
}

function initialValue(given: string): HistoryValue {
  try {
    const value = JSON.parse(withExactIntegers(given)) as HistoryValue;
    if (isTooDeep(value)) throw new UsageError(text("error-init-deep", {}, { reason: TOO_DEEP }));
    return value;
  } catch (error) {
    // Not JSON, so try EDN, which allows more: nil, plain names, and lists without commas.
    if (!(error instanceof SyntaxError)) throw error;
  }
  try {
    const value = parseEdn(given);
    if (value !== undefined) return value;
  } catch (error) {
    if (!(error instanceof HistoryFormatError)) throw error;
  }
  throw new UsageError(text("error-init", { text: given }), text("error-init-example"));
}

async function judgeAll(judge: CheckProcess["judge"], request: Request, context: CommandContext): Promise<number> {
  const { checks, json, memory } = request;
  const { out, err, interrupted } = context;
  const files = checks.map(({ file }) => file);
  const printer = new JudgementPrinter(out, files);
  const codes: number[] = [];
  let ofOneClient = 0;
  for (const check of checks) {
    const outcome = await judge(check, (operations) => {
      if (!json) printer.reading(check.file, operations);
    });
    if (interrupted.aborted) {
      if (!json) printer.interrupted(codes.length, files.length);
      return ExitCode.INTERRUPTED;
    }
    const reason =
      outcome.type === "too-large" ? checkedMessage("check-too-large", { memory, read: outcome.read }) : undefined;
    if (json) out.write(`${judgementJson(check, outcome, reason, context.namedLanguage ?? "en")}\n`);
    else printer.outcome(check, outcome, reason);
    if (outcome.type === "judged" && outcome.judgement.clients === 1) ofOneClient++;
    const mistake = mistakeOf(outcome, err);
    if (mistake !== undefined)
      err.write(`${labelled(err.say("error-label"), err.red, wholeName(check.file) + mistake)}\n`);
    codes.push(exitCode(outcome));
  }
  const [first] = checks;
  if (!json && first !== undefined && checks.length > 1 && ofOneClient === checks.length)
    printer.eachAlone(first.model);
  return BY_SEVERITY.find((code) => codes.includes(code)) ?? ExitCode.AS_EXPECTED;
}

/** Returns the text after the file's name that explains why there is no verdict. */
function mistakeOf(outcome: CheckOutcome, { language, colon }: Terminal): string | undefined {
  if (outcome.type === "failed") return `: internal error: ${outcome.message}`;
  if (outcome.type !== "unusable") return undefined;
  const { line, reason } = outcome.problem;
  return `${line === undefined ? "" : `:${line}`}${colon}${wordsOf(reason, language)}`;
}

/** Exit codes from most to least severe. A violation outranks an unknown verdict, because it is certain. */
const BY_SEVERITY = [ExitCode.INTERNAL, ExitCode.USAGE, ExitCode.VIOLATION, ExitCode.UNKNOWN] as const;

function exitCode(outcome: CheckOutcome): number {
  switch (outcome.type) {
    case "judged":
      return { valid: ExitCode.AS_EXPECTED, invalid: ExitCode.VIOLATION, unknown: ExitCode.UNKNOWN }[
        outcome.judgement.verdict
      ];
    case "unusable":
      return ExitCode.USAGE;
    case "too-large":
      return ExitCode.UNKNOWN;
    case "stopped":
      return ExitCode.INTERRUPTED;
    case "failed":
      return ExitCode.INTERNAL;
  }
}
