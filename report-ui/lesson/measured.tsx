import { useMemo } from "preact/hooks";
import type { FigureId } from "../../evaluation/figures/definitions.ts";
import { SHIPPED } from "../../evaluation/saved/shipped.ts";
import { designRows, rowsFor } from "../../report/designs/design-rows.ts";
import { BEST, systemText } from "../../report/designs/notes.ts";
import { FigureTable } from "../comparison/figure-tables.tsx";
import { usePage } from "../shell/page.ts";
import { formatRoute } from "../shell/route.ts";
import { SYSTEM } from "./figures.ts";

/** Compares the designs of a lesson by the same figures as the first screen. */
export function Measured({ designs, ids }: { readonly designs: readonly string[]; readonly ids: readonly FigureId[] }) {
  const page = usePage();
  const rows = useMemo(() => rowsFor(designs, designRows(SHIPPED[SYSTEM])), [designs.join(" ")]);
  return (
    <div class="lesson-measured">
      <FigureTable title={page.say("lesson-measured")} ids={ids} rows={rows} inWords />
      <p class="compare-note">
        {systemText(SHIPPED[SYSTEM].system, page.language.value)}
        <br />
        {page.say("designs-legend", { best: BEST })}
        <br />
        {page.say("designs-assumed")}{" "}
        <a href={formatRoute({ at: "comparison", settings: { system: SYSTEM } })}>{page.say("lesson-measured-all")}</a>
      </p>
    </div>
  );
}
