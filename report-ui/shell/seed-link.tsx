import type { ComponentChildren } from "preact";
import { usePage } from "./page.ts";
import { formatRoute } from "./route.ts";

/** The name of a run that can be reproduced from its seed. */
export interface SeedOf {
  readonly scenario: string;
  readonly topology: string;
  readonly seed: number;
}

/** A link that runs a seed and shows it. */
export function SeedLink({
  of: { scenario, topology, seed },
  finding,
  class: name,
  children = `#${seed}`,
}: {
  readonly of: SeedOf;
  /** The kind of finding that the link names. A run may have several. */
  readonly finding?: string | undefined;
  readonly class?: string;
  readonly children?: ComponentChildren;
}) {
  const page = usePage();
  const code = { build: page.build, scenario, topology, seed, screen: "story", finding } as const;
  return (
    <a
      class={name}
      href={formatRoute({ at: "moment-code", code })}
      title={page.say("compare-open-seed", { seed, topology })}
    >
      {children}
    </a>
  );
}
