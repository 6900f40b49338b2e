import type { RunView } from "../timeline/run-view.ts";

/** Events that report a step of an operator, as in the metric "operator-steps". */
const STEPS: ReadonlySet<string> = new Set(["operator-done", "operator-step"]);

/** Says what clients noticed of a run without a violation. Each statement leads to the moment that shows it. */
export function CalmNote({ view }: { readonly view: RunView }) {
  const { outage, oldest } = view.source.summary;
  const steps = view.records.filter(({ data }) => STEPS.has(data.kind) && data["step"] !== "waits");
  const outageAt = outage === undefined ? undefined : view.records.findIndex(({ time }) => time >= outage.from);
  return (
    <div class="story-noticed">
      <h2>{view.say("calm-title")}</h2>
      <ul>
        <Remark
          view={view}
          text={
            outage === undefined
              ? view.say("calm-no-outage")
              : view.say("calm-outage", { time: outage.to - outage.from })
          }
          at={outageAt}
        />
        {oldest !== undefined && (
          <Remark view={view} text={view.say("calm-stale", { age: oldest.age })} at={oldest.answer} />
        )}
        {steps.length > 0 && (
          <Remark view={view} text={view.say("calm-steps", { count: steps.length })} at={steps[0]?.index} />
        )}
      </ul>
    </div>
  );
}

function Remark({
  view,
  text,
  at,
}: {
  readonly view: RunView;
  readonly text: string;
  readonly at: number | undefined;
}) {
  return (
    <li>
      {at === undefined ? (
        text
      ) : (
        <button type="button" class="link" onClick={() => view.focus(at)}>
          {text}
        </button>
      )}
    </li>
  );
}
