import { useMemo } from "preact/hooks";
import type { FigureId } from "../../evaluation/figures/definitions.ts";
import { SHIPPED } from "../../evaluation/saved/shipped.ts";
import { designRows, figureIn, rowsFor } from "../../report/designs/design-rows.ts";
import { cellText } from "../../report/designs/figure-text.ts";
import { isMessageId } from "../../messages/english.ts";
import { usePage } from "../shell/page.ts";
import { formatRoute } from "../shell/route.ts";
import { DesignWords } from "../shell/topology-name.tsx";
import { SYSTEM } from "./figures.ts";

/** Compares the designs of a lesson by the same figures as the first screen, without their intervals and method. */
export function Measured({ designs, ids }: { readonly designs: readonly string[]; readonly ids: readonly FigureId[] }) {
  const page = usePage();
  const rows = useMemo(() => rowsFor(designs, designRows(SHIPPED[SYSTEM])), [designs.join(" ")]);
  const title = page.say("lesson-measured");
  const headOf = (id: FigureId): string => {
    const plain = `lesson-measured-${id}`;
    return page.say(isMessageId(plain) ? plain : `measured-${id}`);
  };
  return (
    <div class="lesson-measured">
      <h3>
        <a href={formatRoute({ at: "figures", settings: { system: SYSTEM } })}>{title}</a>
      </h3>
      <div class="table-frame" tabIndex={0} role="region" aria-label={title}>
        <table class="compare-table">
          <thead>
            <tr>
              <th scope="col">{page.say("column-mode")}</th>
              {ids.map((id) => (
                <th key={id} scope="col">
                  {headOf(id)}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map((row) => (
              <tr key={row.design}>
                <th scope="row">
                  <DesignWords topology={row.design} />
                </th>
                {ids.map((id) => {
                  const { value, below } = cellText(row, id, page.language.value);
                  const isAssumed = figureIn(row, id)?.assumes !== undefined;
                  return (
                    <td key={id}>
                      {value}
                      {isAssumed && <span class="interval">{page.say("lesson-measured-assumed", { why: below })}</span>}
                    </td>
                  );
                })}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </div>
  );
}
