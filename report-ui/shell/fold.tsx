import type { ComponentChildren } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";

/**
 * Hides a part of a screen until the reader asks for it. Its content is only computed then, so that it does not delay
 * the screen.
 */
export function Fold({
  name,
  title,
  opensFor,
  children,
}: {
  readonly name: string;
  readonly title: ComponentChildren;
  /** What the address names inside the fold, if anything. The fold opens whenever that changes. */
  readonly opensFor?: string | undefined;
  readonly children: () => ComponentChildren;
}) {
  const [isOpen, setOpen] = useState(opensFor !== undefined);
  useLayoutEffect(() => {
    if (opensFor !== undefined) setOpen(true);
  }, [opensFor]);
  return (
    <details class={`fold fold-${name}`} open={isOpen} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>{title}</summary>
      {isOpen && children()}
    </details>
  );
}
