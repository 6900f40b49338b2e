import { eventField, isEvent } from "../../runs/events.ts";
import type { Pair } from "../contents/stored-pairs.ts";
import { isLeading } from "../facts/leaders.ts";
import { isService } from "../facts/traffic.ts";
import { cellAt, columnsOf, isPassedOver, type LogInTerm } from "./log-history.ts";
import type { RunIndex } from "./run-index.ts";
import type { StoreScene } from "./scene.ts";
import type { StoreFilm } from "./store-film.ts";
import { endOf } from "./write-index.ts";

/** A leader's votes are shown until it has more than this many entries of its term. */
const FRESH_ENTRIES = 2;

export interface GroupView {
  readonly index: RunIndex;
  readonly moment: number;
  readonly keys: readonly string[];
  /** The nodes in the picture. */
  readonly nodes: readonly string[];
  /** The last moment at which a link was cut or repaired, or a node started or stopped. */
  readonly lastChange: number;
  readonly hasUnrelatedLogs: boolean;
}

/** Computes the parts of a node's picture that depend on the other members of its group, at one moment. */
export class GroupMoment {
  private readonly stores: readonly StoreFilm[];
  private readonly view: GroupView;
  private readonly columns: readonly number[];

  /** @param stores the stores of all members of the group, including nodes that are not in focus */
  constructor(stores: readonly StoreFilm[], view: GroupView) {
    // If the log is in a service, a node's own WAL belongs to its cache, and numbers the writes differently.
    const hasService = stores.some(({ host }) => isService(host));
    this.stores = stores.filter((store) => !hasService || store.replicatesAt(view.moment));
    this.view = view;
    const shown = this.stores.filter(({ host }) => view.nodes.includes(host));
    this.columns = columnsOf(
      shown.flatMap((store) => store.logAt(view.moment) ?? []),
      view.keys,
    );
  }

  logOf(store: StoreFilm): StoreScene["log"] {
    const { index, moment, keys } = this.view;
    const log = store.logAt(moment);
    if (log === undefined || !this.stores.includes(store)) return undefined;
    const fall = index.fallBefore(store.host, moment);
    const context = {
      keys,
      commit: store.replicatesAt(moment) && !isService(store.host) ? store.lastMember(moment)?.commit : log.log.synced,
      leader: this.leaderOtherThan(store),
      lostPower: fall >= log.since && index.power.get(store.host)?.at(fall) === "off",
      isAcknowledged: (pair: Pair, at: number, term: number | undefined) => this.isAcknowledged(pair, at, term),
    };
    // If the nodes' logs are independent, shared columns would wrongly suggest that a shorter log lacks entries.
    const columns = this.view.hasUnrelatedLogs && !store.replicatesAt(moment) ? columnsOf([log], keys) : this.columns;
    return columns.map((column) => cellAt(log, column, context));
  }

  votesOf(store: StoreFilm): Pick<StoreScene, "vote" | "ballots"> {
    const { moment } = this.view;
    const { role, term, vote, voters = 0 } = store.members.at(moment) ?? {};
    const candidate = this.stores.find(({ host }) => host === vote);
    // A pre-candidate still has the term and the vote of an election that it has given up on.
    if (candidate === undefined || role === "pre-candidate" || !this.standsIn(candidate, term))
      return { vote: undefined, ballots: undefined };
    if (role === "candidate") return { vote, ballots: { cast: this.votesReceived(store), voters } };
    const cast = this.stores.filter(({ members }) => {
      const other = members.lastKnown(moment, (member) => (member?.term ?? Infinity) <= (term ?? 0));
      return other?.term === term && other?.vote === vote;
    }).length;
    return { vote, ballots: candidate === store ? { cast, voters } : undefined };
  }

  /** Counts the votes that have reached a candidate, including its own vote. */
  private votesReceived({ host, group, members }: StoreFilm): number {
    const { index, moment } = this.view;
    const count = index.run.records
      .slice(members.since(moment), moment + 1)
      .findLast(
        ({ host: by, data }) =>
          by === host &&
          isEvent(data, "decided") &&
          data.group === group &&
          data.decision === "election" &&
          data.outcome === "open",
      );
    return String(eventField(count?.data, "grants") ?? host).split(" ").length;
  }

  /**
   * Whether a node is a candidate in a term, or has just won it and nothing has happened that could change the result.
   */
  private standsIn(store: StoreFilm, term = 0): boolean {
    const { moment, lastChange } = this.view;
    const member = store.members.at(moment);
    if (member?.term !== term) return false;
    if (member.role !== "leader") return member.role === "candidate";
    const { last = 0, epochs = [] } = store.logAt(moment)?.log ?? {};
    const first = epochs.find(({ epoch }) => epoch === term)?.first ?? last + 1;
    const before = store.members.at(lastChange);
    return (
      last - first < FRESH_ENTRIES &&
      !(before?.role === "leader" && before.term === term) &&
      this.stores.every(({ members }) => (members.at(moment)?.term ?? 0) <= term)
    );
  }

  private leaderOtherThan(own: StoreFilm): LogInTerm | undefined {
    const { moment } = this.view;
    let latest: { readonly store: StoreFilm; readonly term: number } | undefined;
    for (const store of this.stores) {
      const { role, term = 0 } = store.members.at(moment) ?? {};
      if (isLeading(role) && term > (latest?.term ?? 0)) latest = { store, term };
    }
    return latest?.store === own ? undefined : logInTerm(latest?.store, moment);
  }

  private isAcknowledged(pair: Pair, at: number, term: number | undefined): boolean | undefined {
    const { index, moment } = this.view;
    const answers = index.writes.of(pair, moment).map((write) => {
      if (endOf(write) > moment) return false;
      // A client that tries again may get its acknowledgement for another entry, from a later leader.
      const answering = this.stores.find(({ host }) => host === write.node);
      return !isPassedOver(logInTerm(answering, endOf(write)), at, term);
    });
    return answers.every((answer) => answer === answers[0]) ? answers[0] : undefined;
  }
}

function logInTerm(store: StoreFilm | undefined, moment: number): LogInTerm | undefined {
  const [log, term] = [store?.logAt(moment)?.log, store?.members.lastKnown(moment)?.term];
  if (store === undefined || log === undefined || term === undefined) return undefined;
  return { log, term, termOfTrimmed: (index) => store.termOfTrimmed(index, moment) };
}
