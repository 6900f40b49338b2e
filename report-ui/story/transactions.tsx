import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Part } from "../../explain/story/words/phrase.ts";
import { word } from "../../explain/story/words/word.ts";
import type { Interleaving, StatementRow } from "../../explain/story/statements/interleave.ts";
import type { Story } from "../../explain/story/story.ts";
import { formatMoment } from "../../messages/format.ts";
import { printable } from "../../messages/printable.ts";
import { usePage } from "../shell/page.ts";
import { routeArrow, type Box } from "./route-arrow.ts";
import "./transactions.css";

interface Props {
  readonly story: Story;
  readonly interleaving: Interleaving;
}

/** Draws transactions side by side, with time running down, and an arrow for each dependency between them. */
export function Transactions({ story, interleaving }: Props) {
  const page = usePage();
  const { caption, columns, rows, edges } = interleaving;
  const tell = (part: Part): string => page.words(word(part, story));
  const labelOf = (row: number): string => columns[rows[row]?.column ?? -1]?.label ?? "";
  return (
    <section class="transactions" aria-label={page.say("statements-title")}>
      <p class="transactions-caption">{tell(caption)}</p>
      <div class="transactions-scroll" tabIndex={0} role="group" aria-label={page.say("statements-title")}>
        <div class="transactions-sheet" style={{ "--columns": columns.length }}>
          <table>
            <thead>
              <tr>
                <th scope="col" class="transactions-time">
                  {page.say("statements-time")}
                </th>
                {columns.map(({ label, source }) => (
                  <th key={label} scope="col">
                    <b>{label}</b> {tell(source)}
                  </th>
                ))}
              </tr>
            </thead>
            <tbody>
              {rows.map((row, place) => (
                <tr key={place}>
                  <td class="transactions-time">{formatMoment(row.time)}</td>
                  {columns.map(({ label }, column) => (
                    <td key={label}>
                      {column === row.column ? (
                        <Statement row={row} tell={tell} />
                      ) : (
                        <EdgeLabel story={story} interleaving={interleaving} row={place} column={column} />
                      )}
                    </td>
                  ))}
                </tr>
              ))}
            </tbody>
          </table>
          <Arrows interleaving={interleaving} />
        </div>
      </div>
      {columns.some(({ hasStatements }) => !hasStatements) && <p class="hint">{page.say("statements-only-steps")}</p>}
      {edges.length > 0 && (
        <ul class="transactions-edges">
          {edges.map(({ from, to, message }, place) => (
            <li key={place} data-edge={place % 2}>
              <b>{page.say("statements-before", { one: labelOf(from), other: labelOf(to) })}</b> {tell(message)}
            </li>
          ))}
        </ul>
      )}
    </section>
  );
}

function Statement({ row, tell }: { readonly row: StatementRow; readonly tell: (part: Part) => string }) {
  const page = usePage();
  const { text, ends, result, remark, weight } = row;
  return (
    <div class="statement" data-weight={weight}>
      {text !== undefined && <code>{printable(text)}</code>}
      {ends !== undefined && printable(page.say("statements-ends", { word: ends }))}{" "}
      {result !== undefined && <samp>→ {printable(result)}</samp>} {remark !== undefined && <i>{tell(remark)}</i>}
    </div>
  );
}

/** The label of an arrow stands in the row where it begins, in the column where it ends. That cell is always free. */
function EdgeLabel({ story, interleaving, row, column }: Props & { readonly row: number; readonly column: number }) {
  const page = usePage();
  const { columns, rows, edges } = interleaving;
  const edge = edges.find(({ from, to }) => from === row && rows[to]?.column === column);
  if (edge === undefined) return null;
  const source = rows[row]?.column ?? 0;
  const [one = "", other = ""] = [columns[source]?.label, columns[column]?.label];
  return (
    <p class="edge-label" data-edge={edges.indexOf(edge) % 2} data-side={column < source ? "right" : "left"}>
      {page.say(`statements-arrow-${edge.relation}`, { ...word(edge.message, story).params, one, other })}
    </p>
  );
}

/** Statements wrap freely, so only the browser knows where they are. */
function Arrows({ interleaving }: Pick<Props, "interleaving">) {
  const drawing = useRef<SVGSVGElement>(null);
  const [boxes, setBoxes] = useState<readonly Box[]>([]);
  useLayoutEffect(() => {
    const sheet = drawing.current?.parentElement as HTMLElement;
    const statements = [...sheet.querySelectorAll(".statement")];
    const measure = (): void => {
      const { x, y } = sheet.getBoundingClientRect();
      const measured = statements.map((each) => each.getBoundingClientRect());
      setBoxes(
        measured.map(({ left, right, top, height }) => ({ left: left - x, right: right - x, top: top - y, height })),
      );
    };
    measure();
    const observer = new ResizeObserver(measure);
    for (const each of [sheet, ...statements]) observer.observe(each);
    return () => observer.disconnect();
  }, [interleaving]);
  return (
    <svg ref={drawing} aria-hidden="true">
      {interleaving.edges.map(({ from, to, isExact }, place) => {
        const [start, end] = [boxes[from], boxes[to]];
        if (start === undefined || end === undefined) return undefined;
        const { line, head } = routeArrow(start, end);
        return (
          <g key={place} class="edge-arrow" data-edge={place % 2} data-exact={isExact}>
            <path d={line} />
            <path d={head} />
          </g>
        );
      })}
    </svg>
  );
}
