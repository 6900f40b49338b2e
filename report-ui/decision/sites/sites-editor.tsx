import { MAX_SITES } from "../../../evaluation/sites/read-sites.ts";
import { parseDuration } from "../../../host/parse-duration.ts";
import { usePage, type Page } from "../../shell/page.ts";
import { TextField } from "../text-field.tsx";
import {
  LOSS_NEEDS,
  SITE_AMOUNTS,
  withAddedSite,
  withLeaderRank,
  withoutSite,
  withSite,
  type Draft,
  type SiteDraft,
  OPTIONAL_SERVICE,
} from "./draft.ts";
import { canLead, type DraftMistake } from "./system-of-draft.ts";

const NOTICE = "sites-notice";
const ADD = "sites-add";

const NEVER = "never";

interface Props {
  readonly draft: Draft;
  readonly mistake: DraftMistake | undefined;
  /** Takes a function, because a field may store its text after another field has changed the draft. */
  readonly edit: (change: (draft: Draft) => Draft) => void;
}

/** Asks for the sites, the round trips between them, and what the loss of a site may cost. */
export function SitesEditor(props: Props) {
  const page = usePage();
  const { draft, mistake, edit } = props;
  const { sites, losses } = draft;
  const lossText = (places: readonly number[]): string => places.map((place) => sites[place]?.name).join(" + ");
  return (
    <form
      class="needs sites-editor"
      aria-label={page.say("site-form-title")}
      onSubmit={(event) => event.preventDefault()}
    >
      <div class="site-rows">
        {sites.map((site, place) => (
          <SiteRow key={place} {...props} site={site} place={place} />
        ))}
      </div>
      <p class="sites-tools">
        <button type="button" id={ADD} disabled={sites.length >= MAX_SITES} onClick={() => edit(withAddedSite)}>
          + {page.say("site-form-add")}
        </button>
        <span class="hint">{page.say("site-form-roles")}</span>
      </p>
      {sites.length > 1 && <RoundTrips {...props} />}
      <fieldset>
        <legend>{page.say("site-form-loss-needs")}</legend>
        <div class="sites-fields">
          {/* The first field takes a time too. Only a system file can state both forms of an RPO. */}
          {LOSS_NEEDS.filter((need) => need !== "lostTime" || draft.lostTime !== "").map((need) => (
            <label key={need}>
              {page.say(need === "writesBackWithin" ? "needs-rto" : "needs-rpo")}
              <TextField
                {...attributesOf(`needs.siteLoss.${need}`, mistake)}
                placeholder={page.say("site-form-as-above")}
                value={draft[need]}
                store={(text) => edit((now) => ({ ...now, [need]: text }))}
              />
            </label>
          ))}
        </div>
      </fieldset>
      {losses.length > 0 && (
        <p class="sites-tools">
          {page.say("site-form-only-losses", { losses: losses.map(lossText).join(page.say("list-semicolon")) })}
          <button type="button" onClick={() => edit((now) => ({ ...now, losses: [] }))}>
            {page.say("site-form-any-loss")}
          </button>
        </p>
      )}
      <label class="sites-store">
        <input
          type="checkbox"
          name="store"
          checked={!draft.lacks.includes(OPTIONAL_SERVICE)}
          onChange={({ currentTarget: { checked } }) =>
            edit((now) => ({ ...now, lacks: checked ? [] : [OPTIONAL_SERVICE] }))
          }
        />
        {page.say("site-form-store")}
      </label>
      <label class="sites-store">
        <input
          type="checkbox"
          name="acknowledge"
          checked={draft.spansSites}
          onChange={({ currentTarget: { checked } }) => edit((now) => ({ ...now, spansSites: checked }))}
        />
        {page.say("site-form-other-site")}
      </label>
      <p id={NOTICE} class="bad" role="status">
        {mistake && page.say("site-form-mistake", { problem: mistakeText(page, mistake, draft) })}
      </p>
    </form>
  );
}

function SiteRow({ draft, mistake, edit, site, place }: Props & { readonly site: SiteDraft; readonly place: number }) {
  const page = usePage();
  const rank = draft.leader.indexOf(place);
  const ranks = Array.from({ length: draft.leader.length + (rank < 0 ? 1 : 0) }, (_, each) => each);
  const remove = (): void => {
    edit((now) => withoutSite(now, place));
    // The button may disappear, and the focus would be lost with it.
    document.getElementById(ADD)?.focus();
  };
  return (
    <fieldset class="site-row" aria-label={site.name}>
      {(["name", ...SITE_AMOUNTS] as const).map((field) => (
        <label key={field}>
          <span>{page.say(`site-form-${field}`)}</span>
          <TextField
            {...attributesOf(field === "name" ? `sites.${site.name}` : `sites.${site.name}.${field}`, mistake)}
            placeholder={field === "name" ? "" : "0"}
            value={site[field]}
            store={(text) => edit((now) => withSite(now, place, { [field]: text }))}
          />
        </label>
      ))}
      <label>
        <span>{page.say("site-form-leader")}</span>
        <select
          name={`leader.${site.name}`}
          disabled={!canLead(site)}
          value={draft.neverLeader.includes(place) ? NEVER : rank < 0 || !canLead(site) ? "" : rank}
          onChange={({ currentTarget: { value } }) =>
            edit((now) =>
              withLeaderRank(now, place, value === NEVER ? value : value === "" ? undefined : Number(value)),
            )
          }
        >
          <option value="">–</option>
          {ranks.map((each) => (
            <option key={each} value={each}>
              {page.say("site-form-rank", { rank: each + 1 })}
            </option>
          ))}
          <option value={NEVER}>{page.say("site-form-never")}</option>
        </select>
      </label>
      <button
        type="button"
        class="quiet"
        aria-label={page.say("site-form-remove", { site: site.name })}
        title={page.say("site-form-remove", { site: site.name })}
        disabled={draft.sites.length === 1}
        onClick={remove}
      >
        ✕
      </button>
    </fieldset>
  );
}

function RoundTrips({ draft: { sites }, mistake, edit }: Props) {
  const page = usePage();
  const store = (place: number, other: number, text: string): void => {
    // `ping` prints milliseconds.
    const trip = parseDuration(`${text}ms`) === undefined ? text : `${text}ms`;
    edit((now) => withSite(now, place, { trips: now.sites[place]?.trips.with(other, trip) ?? [] }));
  };
  return (
    <fieldset>
      <legend>{page.say("site-form-trips")}</legend>
      <div class="sites-fields sites-trips">
        {sites.flatMap(({ name, trips }, place) =>
          trips.map((trip, other) => (
            <label key={`${place} ${other}`}>
              {sites[other]?.name} – {name}
              <TextField
                {...attributesOf(`sites.${sites[other]?.name}.to.${name}`, mistake)}
                value={trip}
                store={(text) => store(place, other, text)}
              />
            </label>
          )),
        )}
      </div>
    </fieldset>
  );
}

/** A field has the name of its place in a system file, by which a mistake names it. */
function attributesOf(name: string, mistake: DraftMistake | undefined) {
  const isInvalid = mistake?.params.place === name;
  return { name, "aria-invalid": isInvalid, "aria-describedby": isInvalid ? NOTICE : undefined };
}

/** Says what is wrong in the words of the form. Most sentences about a system file need only another subject. */
function mistakeText(page: Page, { id, params }: DraftMistake, { sites }: Draft): string {
  const labels = new Map([
    ...sites.flatMap(({ name }): [string, string][] => [
      [`sites.${name}`, name],
      ...SITE_AMOUNTS.map((field): [string, string] => [
        `sites.${name}.${field}`,
        page.say("site-form-field", { field: page.say(`site-form-${field}`), site: name }),
      ]),
      ...sites.map(({ name: other }): [string, string] => [
        `sites.${name}.to.${other}`,
        page.say("site-form-trip", { one: name, other }),
      ]),
    ]),
    ...LOSS_NEEDS.map((need): [string, string] => [
      `needs.siteLoss.${need}`,
      need === "writesBackWithin" ? "RTO" : "RPO",
    ]),
  ]);
  const place = String(params.place);
  const labelled = { ...params, place: labels.get(place) ?? place };
  if (id === "system-file-no-trip") return page.say("site-form-no-trip", labelled);
  if (id === "system-file-no-machines") return page.say("site-form-no-machines");
  return page.say(id === "system-file-duration" ? "site-form-duration" : id, labelled);
}
