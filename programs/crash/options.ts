import { msg } from "../../host/text/translatable.ts";
import { refusedKeys } from "../../host/check-keys.ts";
import { OptionError } from "./crash-test-error.ts";

/** The argument of the `workload` function of a crash test. */
export interface WorkloadContext<T> {
  /** A folder on the simulated disk, empty unless there is a `setup`. The real disk is read-only. */
  readonly folder: string;
  /**
   * Call this after each save that the library has acknowledged, with the value that `check` must find from then on.
   */
  readonly saved: (value: T) => void;
}

/** The argument of the `check` and `setup` functions of a crash test. */
export interface CheckContext {
  /** The folder as the program finds it when it starts again. */
  readonly folder: string;
}

/**
 * What a library guarantees about its data after a crash.
 *
 * - `durable`: no acknowledged save is lost.
 * - `whole`: acknowledged saves may be lost, but then an earlier value is there, undamaged.
 */
export type SavePromise = "durable" | "whole";

/**
 * What a power loss may do to changes that are not synced.
 *
 * - `ext4`: what Linux's most common file system does.
 * - `posix`: everything that the standard permits. A library that holds here holds on every file system.
 */
export type FileSystemModel = "ext4" | "posix";

/**
 * What a crash test cannot see. It leaves the test undecided.
 *
 * - `leftover-work`: the library is still at work after the workload, or has set a timer for more.
 * - `escapes`: it uses a thread, another program, native code, or files outside the test's folder.
 */
export type Unseen = "leftover-work" | "escapes";

const UNSEEN: readonly unknown[] = ["leftover-work", "escapes"] satisfies Unseen[];

/** The options of {@link crashTest}. `T` is the type of the values that the workload saves. */
export interface CrashTestOptions<T> {
  /** Saves values with the library under test. It runs many times, each time on a new disk. */
  readonly workload: (context: WorkloadContext<T>) => unknown;
  /**
   * Opens the library anew and returns the value that it finds. It first runs on the untouched folder: what it returns
   * there, or the error that it throws, counts as the value before the first save.
   */
  readonly check: (context: CheckContext) => T | Promise<T>;
  /** Prepares the folder before the workload. Everything that it writes is made durable. */
  readonly setup?: (context: CheckContext) => unknown;
  /** The guarantee to test. Default: "durable". */
  readonly promise?: SavePromise;
  /** The file system whose behaviour is simulated. Default: "ext4". */
  readonly fileSystem?: FileSystemModel;
  /** Whether to also try a full disk, short writes and I/O errors; "only" to try nothing else. Default: true. */
  readonly faults?: boolean | "only";
  /**
   * How many states of the disk to try. If there are more, a sample is tried, the same one in every run. The samples of
   * faults and of torn writes grow with it. Default: 2000.
   */
  readonly states?: number;
  /**
   * Whether to also run the workload again on what crashes leave, after `check`, and to look for its last value. The
   * workload must then work on a folder that has data. Default: false.
   */
  readonly resume?: boolean;
  /** What the test may leave unseen and still pass. Default: nothing. */
  readonly accept?: readonly Unseen[];
  /** Tries a single case, which the message of a failure names. */
  readonly only?: string | undefined;
  /** Ends the test early: it then throws the reason of the signal. */
  readonly signal?: AbortSignal | undefined;
  /** Called from time to time during a long test. */
  readonly onProgress?: (progress: CrashTestReport) => void;
}

/** What a test has tried. */
export interface CrashTestReport {
  /** The file system that was simulated. A pass on ext4 says nothing about weaker ones. */
  readonly fileSystem: FileSystemModel;
  /** The number of the workload's calls that change or sync the disk. */
  readonly calls: number;
  /** The number of disk states in which `check` had to find a saved value. */
  readonly states: number;
  /** The number of distinct states among `states`. `check` ran once for each. */
  readonly checks: number;
  /** The number of runs in which a fault of the disk was injected into a call. */
  readonly faults: number;
  /** Which harm, done on purpose, has shown that the test can fail, in English. */
  readonly control: string;
  /** What was only sampled, or left out, in English. */
  readonly notes: readonly string[];
  /** The escapes that the option `accept` has let pass, such as starting a thread, in English. */
  readonly escapes: readonly string[];
}

/** Settings with all defaults applied. */
export type CrashTestSettings = Required<Omit<CrashTestOptions<unknown>, "only" | "signal" | "onProgress">> &
  Pick<CrashTestOptions<unknown>, "only" | "signal" | "onProgress">;

const CHOICES = {
  promise: ["durable", "whole"],
  fileSystem: ["ext4", "posix"],
  faults: [true, false, "only"],
  resume: [true, false],
} as const;

export const OPTION_NAMES: ReadonlySet<string> = new Set<keyof CrashTestOptions<unknown>>([
  "workload",
  "check",
  "setup",
  "promise",
  "fileSystem",
  "faults",
  "states",
  "resume",
  "accept",
  "only",
  "signal",
  "onProgress",
]);

/** Validates the options and applies their defaults. @throws TypeError that names the invalid option */
export function crashTestSettingsOf<T>(options: CrashTestOptions<T>): CrashTestSettings {
  const given = options as unknown as Readonly<Record<string, unknown>> | undefined;
  // Report unknown names first: for a typo, "did you mean" helps more than "a required option is missing".
  for (const { key, meant } of refusedKeys("crashTest", given ?? {}, [...OPTION_NAMES], { strict: true })) {
    if (meant !== undefined) throw new OptionError(msg`unknown option '${key}'; did you mean '${meant}'?`);
    throw new OptionError(msg`unknown option '${key}'; valid: ${[...OPTION_NAMES].join(", ")}`);
  }
  const optional = ["setup", "onProgress"].filter((name) => given?.[name] !== undefined);
  for (const name of ["workload", "check", ...optional]) {
    if (typeof given?.[name] !== "function") throw new OptionError(msg`'${name}' must be a function`);
  }
  for (const [name, valid] of Object.entries(CHOICES)) {
    const value = given?.[name];
    if (value === undefined || (valid as readonly unknown[]).includes(value)) continue;
    const words = valid.map((each) => JSON.stringify(each));
    throw new OptionError(msg`'${name}' must be ${words.slice(0, -1).join(", ")} or ${words.at(-1) ?? ""}`);
  }
  const { states = 2_000, accept = [] } = options;
  if (!Array.isArray(accept) || !accept.every((each) => UNSEEN.includes(each))) {
    throw new OptionError(msg`'accept' must be a list with "leftover-work", "escapes" or both`);
  }
  if (!Number.isSafeInteger(states) || states < 1) {
    throw new OptionError(msg`'${"states"}' must be a whole number from 1`);
  }
  const defaults = {
    setup: () => undefined,
    promise: "durable",
    fileSystem: "ext4",
    faults: true,
    resume: false,
  } as const;
  const present = Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined));
  return { ...defaults, ...(present as unknown as CrashTestOptions<unknown>), states, accept };
}
