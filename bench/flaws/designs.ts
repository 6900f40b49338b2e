/** The correct designs into which flaws are planted. */
import { readFileSync } from "node:fs";

/** A text replaces the one place where it stands. A global pattern replaces all its matches. */
export type Replacement = readonly [from: string | RegExp, to: string];

interface CorrectDesign {
  readonly file: string;
  /** The default export, if the file has none. */
  readonly exported?: string;
}

export const DESIGNS = {
  failover: { file: "cli/project/templates/designs/failover.ts" },
  kafka: { file: "examples/kafka/kafka.ts", exported: `kafka("leader-epoch")` },
  quorum: { file: "examples/quorum/quorum.ts" },
  chain: { file: "cli/project/templates/designs/chain.ts" },
  store: { file: "bench/flaws/small-store.ts" },
} satisfies Record<string, CorrectDesign>;

export type DesignName = keyof typeof DESIGNS;

/** Returns the source of a design after some replacements. @throws Error if one of them no longer fits the design */
export function changeSource(name: DesignName, replacements: readonly Replacement[]): string {
  const { file, exported }: CorrectDesign = DESIGNS[name];
  const source = readFileSync(file, "utf8") + (exported === undefined ? "" : `\nexport default ${exported};\n`);
  return applyReplacements(file, source, replacements);
}

/** Returns the text of a file after some replacements. @throws Error if one of them no longer fits the text */
export function applyReplacements(file: string, text: string, replacements: readonly Replacement[]): string {
  let source = text;
  for (const [from, to] of replacements) {
    const fits = typeof from === "string" ? source.split(from).length === 2 : source.search(from) >= 0;
    if (!fits) throw new Error(`${file} does not have exactly one place for ${String(from)}`);
    source = source.replace(from, to);
  }
  return source;
}
