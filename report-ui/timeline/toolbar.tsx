import { useId, useMemo, useState } from "preact/hooks";
import { SEQUENCE_LEVELS } from "../../explain/timeline/sequence.ts";
import { formatMoment } from "../../messages/format.ts";
import type { TimelineView } from "./timeline-view.ts";

/** Chooses the rows: what to follow, and how much else to show. */
export function Toolbar({ view }: { readonly view: TimelineView }) {
  const { problems, matches, level: chosen } = view.sequence.value;
  const { follow, origin, period } = view.run.choice.value;
  // The events without repeats are not counted, because finding repeats would double the time to open a long run.
  const [related, all] = useMemo(() => [view.count("related"), view.count("all")], [view, follow, origin, period]);
  return (
    <div class="timeline-tools">
      <FollowBox view={view} />
      <fieldset class="timeline-levels" aria-label={view.say("timeline-levels")}>
        {SEQUENCE_LEVELS.filter((level) => level !== "story" || view.run.source.story !== undefined).map((level) => (
          <label key={level} class={level === chosen ? "chosen" : undefined}>
            <input
              type="radio"
              name="timeline-level"
              value={level}
              checked={level === chosen}
              onChange={() => view.setLevel(level)}
            />
            {view.say(`timeline-level-${level}`, { count: level === "all" ? all : related })}
          </label>
        ))}
      </fieldset>
      {period && (
        <p class="timeline-period">
          {view.say("timeline-period", { from: formatMoment(period[0]), to: formatMoment(period[1]) })}
          <button type="button" class="timeline-link" onClick={() => view.setPeriod(undefined)}>
            {view.say("timeline-whole-run")}
          </button>
        </p>
      )}
      <p class="timeline-problems" role="status">
        {problems.map(({ id, text }) => view.say(id, { text })).join(" · ")}
        {problems.length === 0 && follow !== undefined && matches === 0 && view.say("timeline-no-match", { follow })}
        {period && follow !== undefined && matches > 0 && !view.showsMatch && view.say("timeline-match-elsewhere")}
      </p>
    </div>
  );
}

function FollowBox({ view }: { readonly view: TimelineView }) {
  const { model, language } = view;
  const list = useId();
  const [text, setText] = useState("");
  const suggestions = useMemo(() => model.suggestions(), [model]);
  const { followed } = view.sequence.value;
  const submit = (event: Event): void => {
    event.preventDefault();
    if (text.trim() === "") view.goToMatch(1);
    else view.follow(text.trim());
    setText("");
  };
  return (
    <form class="timeline-follow" role="search" onSubmit={submit}>
      {followed && (
        <span class="timeline-followed">
          <button type="button" title={view.say("timeline-edit-query")} onClick={() => setText(followed.query)}>
            {model.describeFollowed(followed, language)}
          </button>
          {view.run.choice.value.follow !== undefined && (
            <button type="button" aria-label={view.say("timeline-unfollow")} onClick={() => view.follow(undefined)}>
              ×
            </button>
          )}
        </span>
      )}
      <input
        type="search"
        list={list}
        value={text}
        placeholder={view.say("timeline-follow-hint")}
        aria-label={view.say("timeline-follow-hint")}
        title={view.say("search-help")}
        spellcheck={false}
        autocomplete="off"
        autocapitalize="off"
        onInput={({ currentTarget }) => setText(currentTarget.value)}
      />
      <datalist id={list}>
        {suggestions.map((each) => (
          <option key={each.query} value={each.query} label={model.describeFollowed(each, language)} />
        ))}
      </datalist>
    </form>
  );
}
