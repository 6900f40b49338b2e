import { describeBrokenSteps, type ProcedureCoverage } from "../../report/hunt/broken-steps.ts";
import { usePage } from "../shell/page.ts";
import "./hunt-checklist.css";

/** Shows for each procedure of a model how many of its steps the hunt has broken, and names the others. */
export function HuntProcedures({ procedures }: { readonly procedures: readonly ProcedureCoverage[] }) {
  const page = usePage();
  return (
    <section class="hunt-checklist">
      <h2>{page.say("hunt-page-procedures")}</h2>
      <p>{describeBrokenSteps(procedures, page.language.value)}</p>
      <table>
        <thead>
          <tr>
            <th scope="col">{page.say("hunt-page-procedure")}</th>
            <th scope="col">{page.say("hunt-page-steps")}</th>
            <th scope="col">{page.say("hunt-page-broken")}</th>
          </tr>
        </thead>
        <tbody>
          {procedures.map(({ name, steps, broken }) => (
            <tr key={name}>
              <th scope="row">
                <span>{name}</span> <small>{steps.filter((step) => !broken.includes(step)).join(", ")}</small>
              </th>
              <td class="hunt-checklist-figure">{steps.length}</td>
              <td class="hunt-checklist-figure">{broken.length}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
