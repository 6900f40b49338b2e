import { runInThisContext } from "node:vm";

/** The patches use private names of Node, so each major version has to be tested before it is added here. */
const MIN_MINOR: ReadonlyMap<number, number> = new Map([
  [20, 19],
  [22, 12],
  [24, 0],
  [26, 0],
]);

export interface Platform {
  readonly versions: Readonly<Record<string, string | undefined>>;
  readonly platform: string;
  /** Whether the test runs with other globals than Node's modules do. */
  readonly isSandboxed: boolean;
  /** Whether Node's permission model is on, which forbids `process.binding`. */
  readonly isRestricted?: boolean;
}

export function thisPlatform(): Platform {
  const { versions, platform } = process;
  const isRestricted = "permission" in process;
  return { versions, platform, isSandboxed: runInThisContext("Object") !== Object, isRestricted };
}

/** Returns why programs cannot be simulated on a platform; undefined if they can. */
export function whyUnsupported({ versions, platform, isSandboxed, isRestricted }: Platform): string | undefined {
  const [major = 0, minor = 0] = (versions["node"] ?? "").split(".").map(Number);
  const other = ["bun", "deno"].find((name) => name in versions);
  if (other !== undefined || minor < (MIN_MINOR.get(major) ?? Infinity)) {
    const supported = [...MIN_MINOR].map(([each, min]) => (min === 0 ? each : `${each} from ${each}.${min}`));
    const present = other ?? `Node ${versions["node"] ?? ""}`;
    return `faultline/node replaces internals of Node, and does not support ${present}; use Node ${supported.join(", ")}`;
  }
  if (platform !== "linux" && platform !== "darwin") {
    return `faultline/node runs on Linux and macOS, not on ${platform}; on Windows, use WSL`;
  }
  if (isRestricted === true) {
    return "faultline/node replaces internals of Node, which its permission model forbids; run the test without --permission";
  }
  return isSandboxed
    ? "faultline/node cannot run in a vm context, as in Jest or vitest's pools vmThreads and vmForks; use node:test or vitest's default pool"
    : undefined;
}
