import { useSignal, type Signal } from "@preact/signals";
import { isMessageId } from "../../messages/english.ts";
import type { PictureProps } from "../picture/picture.tsx";
import { usePage, type Page } from "../shell/page.ts";
import type { LiveRun } from "./live-run.ts";
import {
  hasAction,
  isBusy,
  KEYS,
  openOutage,
  outagesOf,
  serversOf,
  type Act,
  type UserAction,
  type Outage,
} from "./session.ts";

/** The operator's actions on offer, if the design has them, and the signs on their buttons. */
const ACTIONS = {
  promote: "↑",
  "promote-anyway": "↑",
  "transfer-leader": "↑",
  "move-shard": "⇄",
  "restore-backup": "↺",
  flush: "↓",
  compact: "⇊",
};

interface ControlProps {
  readonly live: LiveRun;
  /** The key that is written and read. */
  readonly chosen: Signal<string>;
}

export function actsSoFar(live: LiveRun): readonly Act[] {
  return live.acts.value.slice(0, live.done.value);
}

/** Returns the outages that are in effect at the time shown. */
function outagesNow(live: LiveRun): Outage[] {
  return outagesOf(actsSoFar(live), serversOf(live.session.peek()).linked).filter(({ to }) => to === undefined);
}

/** Returns what a click on a machine does. */
function powerUserAction(outages: readonly Outage[], host: string): UserAction {
  const outage = openOutage(outages, host);
  if (outage === undefined) return { kind: "off", host };
  if (outage.cause === "unplug") return { kind: "plug", host };
  return { kind: outage.cause === "suspend" ? "wake" : "on", host };
}

/** Cuts all links of a machine, or heals them if all are cut. */
function networkUserAction(outages: readonly Outage[], host: string, linked: readonly string[]): UserAction {
  const isCut = linked.every((other) => other === host || openOutage(outages, host, other) !== undefined);
  return { kind: isCut ? "rejoin" : "isolate", host };
}

/** Returns what a click on a link does. */
function linkUserAction(outages: readonly Outage[], host: string, other: string): UserAction {
  return { kind: openOutage(outages, host, other) === undefined ? "cut" : "heal", host, other };
}

export function pictureActions(live: LiveRun, page: Page): Pick<PictureProps, "onNode" | "onDisk" | "onLink"> {
  const outages = outagesNow(live);
  const actionOf = <Hosts extends string[]>(
    userActionOf: (outages: readonly Outage[], ...hosts: Hosts) => UserAction,
  ) => ({
    label: (...hosts: Hosts) => userActionWords(userActionOf(outages, ...hosts), page),
    act: (...hosts: Hosts) => live.act(userActionOf(outages, ...hosts)),
  });
  const { all, linked } = serversOf(live.session.peek());
  // A service never goes down, so a click on it makes it unreachable.
  const onNode = actionOf((now, host: string) =>
    all.includes(host) ? powerUserAction(now, host) : networkUserAction(now, host, linked),
  );
  return { onNode, onDisk: actionOf(powerUserAction), onLink: actionOf(linkUserAction) };
}

/** "Cut the power of node-1". */
export function userActionWords(userAction: UserAction, page: Page): string {
  const { kind, ...params } = userAction;
  const id = `user-action-${"action" in userAction ? userAction.action : "from" in userAction ? "read-from" : kind}`;
  return page.say(isMessageId(id) ? id : "user-action-operate", params);
}

/** Sends a write or a read, for which the client finds a node. */
export function Requests({ live, chosen }: ControlProps) {
  const page = usePage();
  const key = chosen.value;
  const value = actsSoFar(live).filter(({ kind }) => kind === "write").length + 1;
  return (
    <div class="live-buttons" role="group" aria-label={page.say("playground-requests")}>
      <button type="button" class="primary live-write" onClick={() => live.act({ kind: "write", key })}>
        {page.say("playground-write", { key, value })}
      </button>
      <button type="button" onClick={() => live.act({ kind: "read", key })}>
        {userActionWords({ kind: "read", key }, page)}
      </button>
      <Choice label={page.say("playground-key")} chosen={chosen} options={KEYS} />
    </div>
  );
}

export function Choice<Option extends string | number>(props: {
  readonly label?: string;
  readonly chosen: { value: Option };
  readonly options: readonly Option[];
  readonly nameOf?: (option: Option) => string;
  readonly choose?: (option: Option) => void;
}) {
  const { label, chosen, options, nameOf = String, choose = (option: Option) => (chosen.value = option) } = props;
  const change = ({ selectedIndex }: HTMLSelectElement): unknown => choose(options[selectedIndex] as Option);
  return (
    <select aria-label={label} value={chosen.value} onChange={({ currentTarget }) => change(currentTarget)}>
      {options.map((each) => (
        <option key={each} value={each}>
          {nameOf(each)}
        </option>
      ))}
    </select>
  );
}

/** Buttons for what a reader can do to each machine, including what a click in the picture does. */
export function Machines({ live, chosen }: ControlProps) {
  const page = usePage();
  const session = live.session.peek();
  const { nodes, all, withDisk, linked } = serversOf(session);
  const outages = outagesNow(live);
  const actions = (Object.keys(ACTIONS) as (keyof typeof ACTIONS)[]).filter((action) => hasAction(session, action));
  // The challenges assume that all clocks run, and that all disks survive.
  const isFreePlay = page.settings["challenge"] === undefined;
  // A stopped clock matters only to a lease.
  const canSuspend = isFreePlay && session.design === "raft:lease";
  const row = (title: string, hosts: readonly string[], cell: (host: string) => [UserAction, string, boolean?]) => (
    <tr key={title}>
      <th scope="row">{title}</th>
      {all.map((host) => {
        if (!hosts.includes(host)) return <td key={host} />;
        const [userAction, sign, isDown = false] = cell(host);
        const words = userActionWords(userAction, page);
        return (
          <td key={host}>
            <button
              type="button"
              class={isDown ? "is-down" : undefined}
              aria-label={words}
              title={words}
              onClick={() => live.act(userAction)}
            >
              {sign}
            </button>
          </td>
        );
      })}
    </tr>
  );
  const key = chosen.value;
  return (
    <section class="live-machines">
      <h2>
        {page.say("playground-machines")}
        <button
          type="button"
          class="link"
          aria-disabled={outages.length === 0}
          onClick={() => outages.length > 0 && live.act({ kind: "repair" })}
        >
          {page.say("user-action-repair")}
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
            {nodes.length > 1 &&
              session.requests === undefined &&
              row(page.say("playground-read-from"), nodes, (from) => [{ kind: "read", key, from }, `${key} ?`])}
            {row(page.say("playground-power"), all, (host) => {
              const userAction = powerUserAction(outages, host);
              if (userAction.kind === "wake") return [userAction, page.say("playground-is-suspended"), true];
              return [
                userAction,
                page.say(userAction.kind === "on" ? "playground-is-off" : "playground-is-on"),
                userAction.kind === "on",
              ];
            })}
            {isFreePlay &&
              row(
                page.say("playground-disk"),
                // The fault does nothing to a machine that is already down.
                withDisk.filter((host) => (openOutage(outages, host)?.cause ?? "wipe") === "wipe"),
                (host) =>
                  openOutage(outages, host) === undefined
                    ? [{ kind: "wipe", host }, page.say("playground-is-intact")]
                    : [{ kind: "on", host }, page.say("playground-is-wiped"), true],
              )}
            {linked.length > 1 &&
              row(page.say("playground-network"), all, (host) => {
                const userAction = networkUserAction(outages, host, linked);
                const isCut = userAction.kind === "rejoin";
                return [userAction, page.say(isCut ? "playground-is-cut" : "playground-is-linked"), isCut];
              })}
            {canSuspend &&
              row(
                page.say("playground-suspend"),
                nodes.filter((host) => powerUserAction(outages, host).kind !== "on"),
                (host) =>
                  openOutage(outages, host) === undefined
                    ? [{ kind: "suspend", host }, "❚❚"]
                    : [{ kind: "wake", host }, "▶", true],
              )}
            {actions.map((action) =>
              row(page.say(`playground-${action}`), nodes, (host) => [
                { kind: "operate", host, action },
                ACTIONS[action],
              ]),
            )}
          </tbody>
        </table>
      </div>
    </section>
  );
}

/** Cuts or mends any link, also where the picture has too many to draw them. */
export function LinkChoice({ live }: { readonly live: LiveRun }) {
  const page = usePage();
  const { linked } = serversOf(live.session.peek());
  const host = useSignal(linked[0] ?? "");
  const other = useSignal(linked[1] ?? "");
  if (linked.length < 2) return null;
  const isLink = host.value !== other.value;
  const userAction = linkUserAction(outagesNow(live), host.value, other.value);
  return (
    <div class="live-buttons">
      <Choice label={page.say("playground-one-end")} chosen={host} options={linked} />
      <Choice label={page.say("playground-other-end")} chosen={other} options={linked} />
      <button type="button" aria-disabled={!isLink} onClick={() => isLink && live.act(userAction)}>
        {page.say(userAction.kind === "cut" ? "playground-cut" : "playground-heal")}
      </button>
    </div>
  );
}

/** Starts and stops the client in the background. */
export function Traffic({ live }: { readonly live: LiveRun }) {
  const page = usePage();
  const isOn = isBusy(actsSoFar(live));
  return (
    <label class="live-traffic">
      <input type="checkbox" checked={isOn} onChange={() => live.act({ kind: isOn ? "quiet" : "busy" })} />
      {page.say("playground-traffic")}
    </label>
  );
}
