import { colourOf } from "../../topologies/families.ts";
import { fullName } from "../../messages/design-names.ts";
import { usePage } from "./page.ts";

/** Names a topology in the reader's words, or by its id if there are none for it. */
export function DesignWords({ topology }: { readonly topology: string }) {
  const language = usePage().language.value;
  return (
    <span class="design-label" data-colour={colourOf(topology)} title={topology}>
      {fullName(topology, language)}
    </span>
  );
}
