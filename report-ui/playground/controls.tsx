import { useSignal } from "@preact/signals";
import { isMessageId } from "../../report/messages/english.ts";
import { usePage, type Page } from "../shell/page.ts";
import type { LiveRun } from "./live-run.ts";
import { isBusy, KEYS, openOutage, outagesOf, serversOf, topologyOf, type Deed, type Outage } from "./session.ts";

/** The operator's actions on offer, if the design has them. */
const ACTIONS = ["promote", "promote-anyway", "transfer-leader", "move-shard"] as const;

function outagesNow(live: LiveRun): Outage[] {
  const session = live.session.peek();
  return outagesOf(session.acts.slice(0, live.done.peek()), serversOf(session).all);
}

/** Returns what a click on a machine does now. */
export function powerDeed(live: LiveRun, host: string): Deed {
  return { kind: openOutage(outagesNow(live), host) === undefined ? "off" : "on", host };
}

/** Returns what a click on a link does now. */
export function linkDeed(live: LiveRun, host: string, other: string): Deed {
  return { kind: openOutage(outagesNow(live), host, other) === undefined ? "cut" : "heal", host, other };
}

/** "Cut the power of node-1". */
export function deedWords(deed: Deed, page: Page): string {
  const { kind, ...params } = deed;
  const id = `deed-${"action" in deed ? deed.action : kind}`;
  return page.say(isMessageId(id) ? id : "deed-operate", params);
}

/** Buttons for everything that a reader can do, including what a click in the picture does. */
export function Controls({ live }: { readonly live: LiveRun }) {
  const page = usePage();
  const key = useSignal<string>(KEYS[0]);
  const session = live.session.value;
  const acts = session.acts.slice(0, live.done.value);
  const { nodes, all } = serversOf(session);
  const outages = outagesOf(acts, all);
  const actions = ACTIONS.filter((action) => topologyOf(session).actions.some(({ name }) => name === action));
  const isIsolated = (host: string): boolean =>
    all.every((other) => other === host || openOutage(outages, host, other) !== undefined);
  const cell = (host: string, deed: Deed, sign: string, isDown = false) => (
    <td key={host}>
      <button
        type="button"
        class={isDown ? "is-down" : undefined}
        aria-label={deedWords(deed, page)}
        title={deedWords(deed, page)}
        onClick={() => live.act(deed)}
      >
        {sign}
      </button>
    </td>
  );
  const request = (kind: "write" | "read" | "read-replica") => (
    <button
      type="button"
      class={kind === "write" ? "primary" : undefined}
      onClick={() => live.act({ kind, key: key.value })}
    >
      {page.say(`playground-${kind}`)}
    </button>
  );
  return (
    <div class="live-controls">
      <section>
        <h2>{page.say("playground-requests")}</h2>
        <div class="live-buttons">
          <select
            aria-label={page.say("playground-key")}
            value={key.value}
            onChange={({ currentTarget }) => (key.value = currentTarget.value)}
          >
            {KEYS.map((each) => (
              <option key={each}>{each}</option>
            ))}
          </select>
          {request("write")}
          {request("read")}
          {nodes.length > 1 && request("read-replica")}
        </div>
        <label class="live-traffic">
          <input
            type="checkbox"
            checked={isBusy(acts)}
            onChange={() => live.act({ kind: isBusy(acts) ? "quiet" : "busy" })}
          />
          {page.say("playground-traffic")}
        </label>
      </section>
      <section>
        <h2>
          {page.say("playground-machines")}
          <button
            type="button"
            class="link"
            aria-disabled={outages.every(({ to }) => to !== undefined)}
            onClick={() => outages.some(({ to }) => to === undefined) && live.act({ kind: "repair" })}
          >
            {page.say("deed-repair")}
          </button>
        </h2>
        <div class="live-switches">
          <table>
            <thead>
              <tr>
                <td />
                {all.map((host) => (
                  <th key={host} scope="col">
                    {host}
                  </th>
                ))}
              </tr>
            </thead>
            <tbody>
              <tr>
                <th scope="row">{page.say("playground-power")}</th>
                {all.map((host) => {
                  const isOff = openOutage(outages, host) !== undefined;
                  const state = page.say(isOff ? "playground-is-off" : "playground-is-on");
                  return cell(host, { kind: isOff ? "on" : "off", host }, state, isOff);
                })}
              </tr>
              {all.length > 1 && (
                <tr>
                  <th scope="row">{page.say("playground-network")}</th>
                  {all.map((host) => {
                    const isCut = isIsolated(host);
                    const state = page.say(isCut ? "playground-is-cut" : "playground-is-linked");
                    return cell(host, { kind: isCut ? "rejoin" : "isolate", host }, state, isCut);
                  })}
                </tr>
              )}
              {actions.map((action) => (
                <tr key={action}>
                  <th scope="row">{page.say(`playground-${action}`)}</th>
                  {all.map((host) =>
                    nodes.includes(host) ? (
                      cell(host, { kind: "operate", host, action }, action === "move-shard" ? "⇄" : "↑")
                    ) : (
                      <td key={host} />
                    ),
                  )}
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      </section>
    </div>
  );
}
