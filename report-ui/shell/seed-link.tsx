import type { ComponentChildren } from "preact";
import { seedAddress, type SeedOf } from "./links.ts";
import { usePage } from "./page.ts";

/** A link that runs a seed and shows it. */
export function SeedLink({
  of: { scenario, topology, seed },
  finding,
  class: name,
  children = `#${seed}`,
}: {
  readonly of: SeedOf;
  /** The kind of finding, or the harm, that the link names. A run may have several. */
  readonly finding?: string | undefined;
  readonly class?: string;
  readonly children?: ComponentChildren;
}) {
  const page = usePage();
  return (
    <a
      class={name}
      href={seedAddress({ scenario, topology, seed }, page.build, finding)}
      title={page.say("compare-open-seed", { seed, topology })}
    >
      {children}
    </a>
  );
}
