import type { TraceScenarioOptions } from "../scenarios/traces/trace-scenario.ts";
import { oneOf, wholeNumber } from "../terminal/arguments.ts";
import { text, UsageError } from "../terminal/usage-error.ts";

/** The options of commands that replay a recorded trace. */
export const TRACE_OPTIONS = {
  unit: { value: "UNIT", help: "help-trace-unit" },
  columns: { value: "COLUMN=NAME,...", help: "help-trace-columns" },
  most: { value: "N", help: "help-trace-most" },
  "speed-up": { value: "N", help: "help-trace-speed-up" },
  clients: { value: "N", help: "help-trace-clients" },
} as const;

const NAMES = Object.keys(TRACE_OPTIONS);

/** The form of a command that takes one run of a trace. */
export const TRACE_RUN_FORM = {
  usage: "TRACE [--design] --seed",
  help: "help-trace-run",
  params: { options: NAMES.map((name) => `--${name}`).join(", ") },
  options: Object.fromEntries(NAMES.map((name) => [name, { value: "X", hidden: true }])) as Record<
    keyof typeof TRACE_OPTIONS,
    { value: string; hidden: true }
  >,
} as const;

/** Matches the space before each option in a string such as "trace.csv --unit=s". */
const OPTION = new RegExp(` (?=--(?:${NAMES.join("|")})=)`);

/** The maximum number of operations in a trace. More would not fit into memory. */
const MAX_OPERATIONS = 10_000_000;

const UNITS = new Map((["ns", "100ns", "us", "ms", "s", "d"] as const).map((unit) => [unit as string, unit]));
const COLUMNS = ["time", "operation", "key", "size", "client"];

/**
 * Appends the trace options to the path of a trace: "trace.csv --unit=s". Workers and reports know a scenario by one
 * word, and need the options to read the same trace.
 */
export function withTraceOptions(path: string, values: Readonly<Record<string, string | boolean | undefined>>): string {
  const given = NAMES.flatMap((name) => {
    const value = values[name];
    return typeof value === "string" ? [`--${name}=${value}`] : [];
  });
  return [path, ...given].join(" ");
}

/** Separates the path of a trace from the options that {@link withTraceOptions} appended. */
export function splitTraceOptions(word: string): { readonly path: string; readonly options: readonly string[] } {
  const [path = "", ...options] = word.split(OPTION);
  return { path, options };
}

/** Parses the options of a trace. @throws UsageError for an invalid value */
export function parseTraceOptions(options: readonly string[]): TraceScenarioOptions {
  const values = new Map(
    options.map((option) => [option.slice(2, option.indexOf("=")), option.slice(option.indexOf("=") + 1)]),
  );
  const [unit, columns] = [values.get("unit"), values.get("columns")];
  const number = (name: string, max: number): number | undefined => {
    const value = values.get(name);
    return value === undefined ? undefined : wholeNumber(name, value, 1, max);
  };
  const [maximum, speedUp, clients] = [
    number("most", MAX_OPERATIONS),
    number("speed-up", Number.MAX_SAFE_INTEGER),
    number("clients", 1_000),
  ];
  return {
    ...(unit === undefined ? {} : { unit: oneOf("unit", unit, UNITS) }),
    ...(columns === undefined ? {} : { columns: parseColumns(columns, COLUMNS) }),
    ...(maximum === undefined ? {} : { most: maximum }),
    ...(speedUp === undefined ? {} : { speedUp }),
    ...(clients === undefined ? {} : { clients }),
  };
}

/** Parses the names of columns, such as time=when,key=id. @throws UsageError for a column that is not known */
export function parseColumns(given: string, names: readonly string[]): Readonly<Record<string, string>> {
  const known = new Map(names.map((name) => [name, name]));
  return Object.fromEntries(
    given.split(",").map((each) => {
      const [column = "", ...name] = each.split("=");
      if (name.length === 0 || name.join("=").trim() === "") {
        throw new UsageError(text("error-columns", { text: each }), text("error-columns-example"));
      }
      return [oneOf("column", column.trim(), known), name.join("=").trim()];
    }),
  );
}
