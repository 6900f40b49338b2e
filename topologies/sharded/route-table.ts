import { partitionPoint } from "../../host/partition-point.ts";
import { compareKeys } from "../operations/key-order.ts";
import { isNatural } from "../serving/protocol.ts";

/** A part of the token space. */
export interface TokenRange {
  readonly from: string;
  /** The first token after the range; undefined if the range extends to the end. */
  readonly to: string | undefined;
}

/**
 * Which group owns a part of the token space. A token is a key's place in that space: the key itself or its slot,
 * depending on the placement.
 *
 * Each part has an epoch that rises whenever its bounds or its owner change. Of two overlapping routes, the one with
 * the higher epoch is newer, whatever its source. Any two tables can therefore be joined, and a client finds the owner
 * without a node that knows the latest table.
 */
export interface Route extends TokenRange {
  readonly epoch: number;
  /** The group that owns it. */
  readonly group: number;
}

/** The first of all tokens. */
export const FIRST_TOKEN = "";

export function contains({ from, to }: TokenRange, token: string): boolean {
  return compareKeys(from, token) <= 0 && (to === undefined || compareKeys(token, to) < 0);
}

export function overlaps(a: TokenRange, b: TokenRange): boolean {
  return isBefore(a.from, b.to) && isBefore(b.from, a.to);
}

/** Whether a token is before the end of a range. */
export function isBefore(token: string, end: string | undefined): boolean {
  return end === undefined || compareKeys(token, end) < 0;
}

/** Routes that cover the whole token space in order, each part once. Immutable. */
export class RouteTable {
  readonly routes: readonly Route[];

  /** @param routes in order, without gap or overlap, from the first token to the end */
  constructor(routes: readonly Route[]) {
    this.routes = routes;
  }

  at(token: string): Route {
    const { routes } = this;
    return routes[partitionPoint(routes, ({ from }) => compareKeys(from, token) <= 0, 1) - 1] as Route;
  }

  of(group: number): Route[] {
    return this.routes.filter((route) => route.group === group);
  }

  /** The routes that overlap a range. */
  within(range: TokenRange): Route[] {
    return this.routes.filter((route) => overlaps(route, range));
  }

  /** Merges newer routes into the table. @returns this table if none is newer */
  joined(others: readonly Route[]): RouteTable {
    let routes = this.routes;
    for (const other of others) {
      if (routes.some((route) => overlaps(route, other) && route.epoch < other.epoch)) routes = splice(routes, other);
    }
    return routes === this.routes ? this : new RouteTable(routes);
  }
}

/** Replaces all older parts that a route overlaps, and keeps the newer ones. */
function splice(routes: readonly Route[], other: Route): Route[] {
  const result: Route[] = [];
  /** End of the last inserted piece of the new route. Adjacent pieces are joined. */
  let end: string | undefined;
  for (const route of routes) {
    if (!overlaps(route, other) || route.epoch >= other.epoch) {
      result.push(route);
      continue;
    }
    const isCut = isBefore(route.from, other.from);
    if (isCut) result.push({ ...route, to: other.from });
    const from = isCut ? other.from : route.from;
    const to = endsBefore(route, other) ? route.to : other.to;
    const last = result.at(-1);
    if (last !== undefined && end !== undefined && end === from) result[result.length - 1] = { ...last, to };
    else result.push({ ...other, from, to });
    end = to;
    if (endsBefore(other, route)) result.push({ ...route, from: other.to as string });
  }
  return result;
}

function endsBefore(a: Route, b: Route): boolean {
  return a.to !== undefined && isBefore(a.to, b.to);
}

/** A route as stored and sent. */
export type EncodedRoute = readonly [from: string, to: string | null, epoch: number, group: number];

export function encodeRoutes(routes: readonly Route[]): EncodedRoute[] {
  return routes.map(({ from, to, epoch, group }) => [from, to ?? null, epoch, group]);
}

/** @returns undefined if the fields are not valid routes */
export function decodeRoutes(fields: unknown): Route[] | undefined {
  if (!Array.isArray(fields)) return undefined;
  const routes: Route[] = [];
  for (const each of fields as readonly unknown[]) {
    if (!Array.isArray(each)) return undefined;
    const [from, to, epoch, group] = each as readonly unknown[];
    const healthy = typeof from === "string" && (to === null || typeof to === "string");
    if (!healthy || !isNatural(epoch) || !isNatural(group)) return undefined;
    routes.push({ from, to: to ?? undefined, epoch, group });
  }
  return routes;
}
