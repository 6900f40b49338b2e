import { isNatural } from "../serving/protocol.ts";
import { type RangeMetadata, rangeMetadataOf } from "./range-metadata.ts";
import { decodeRoutes, type EncodedRoute, type Route } from "./route-table.ts";

/**
 * The steps that the coordinator asks of groups during a procedure. A step may arrive twice, late, or from a
 * coordinator that has been replaced. It therefore names its procedure: a group that has finished this procedure
 * answers that the step is done, or refuses it.
 */
export type ProcedureCommand =
  /** Splits a range in two. */
  | { readonly do: "divide"; readonly procedure: number; readonly route: EncodedRoute; readonly at: string }
  /** Merges two neighbouring ranges; the second begins at `at`. */
  | { readonly do: "unite"; readonly procedure: number; readonly at: string }
  /** Notes which keys of a range change from now on, because the range is being copied. */
  | { readonly do: "track"; readonly procedure: number; readonly route: EncodedRoute }
  /** Stops serving a range that is tracked, so that its data no longer changes. */
  | { readonly do: "freeze"; readonly procedure: number; readonly route: EncodedRoute }
  /** Prepares to receive a copy of a range. Each attempt to copy it has a number of its own. */
  | { readonly do: "expect"; readonly procedure: number; readonly route: EncodedRoute; readonly attempt: number }
  /**
   * Stores a part of the copy. Parts are numbered from 0 and accepted in order, because later ones may have newer
   * values.
   */
  | {
      readonly do: "fill";
      readonly procedure: number;
      readonly attempt: number;
      readonly part: number;
      readonly rows: readonly StoredRow[];
      readonly luggage?: RangeMetadata;
    }
  /** Commits the move: the new owner begins to serve the range, and the old owner deletes it. */
  | { readonly do: "hand-over"; readonly procedure: number; readonly route: EncodedRoute }
  /** Cancels the move: the range stays with its owner. */
  | { readonly do: "call-off"; readonly procedure: number }
  /** From now on, the group changes its members only for requests that carry this number. */
  | { readonly do: "fence"; readonly procedure: number; readonly fence: number };

/** A stored key with its value; null if it was deleted. */
export type StoredRow = readonly [key: Uint8Array, value: Uint8Array | null];

/** The typical size in bytes of a row, when a range is copied. */
const ROW_BYTES = 256;

/** Returns how many rows to put into one part of a copy when the sizes of the rows are not known in advance. */
export function rowsPerPart(partBytes: number): number {
  return Math.max(1, Math.floor(partBytes / ROW_BYTES));
}

/** Decodes the command in the fields of a message or log entry; undefined if they are not a valid command. */
export function decodeProcedureCommand(fields: Readonly<Record<string, unknown>>): ProcedureCommand | undefined {
  const { procedure, at, rows, luggage, attempt, part, fence } = fields;
  if (!isNatural(procedure)) return undefined;
  const route = isRoute(fields["route"]) ? fields["route"] : undefined;
  const known = fields["do"];
  switch (known) {
    case "divide":
      return route !== undefined && typeof at === "string" ? { do: known, procedure, route, at } : undefined;
    case "unite":
      return typeof at === "string" ? { do: known, procedure, at } : undefined;
    case "expect":
      return route !== undefined && isNatural(attempt) ? { do: known, procedure, route, attempt } : undefined;
    case "track":
    case "freeze":
    case "hand-over":
      return route === undefined ? undefined : { do: known, procedure, route };
    case "fill": {
      if (!Array.isArray(rows) || !rows.every(isRow) || !isNatural(attempt) || !isNatural(part)) return undefined;
      const fill = { do: known, procedure, attempt, part, rows } as const;
      if (luggage === undefined) return fill;
      const metadata = rangeMetadataOf(luggage);
      return metadata && { ...fill, luggage: metadata };
    }
    case "call-off":
      return { do: known, procedure };
    case "fence":
      return isNatural(fence) ? { do: known, procedure, fence } : undefined;
    default:
      return undefined;
  }
}

/** Decodes a route from a message. */
export function routeOf(encoded: EncodedRoute): Route {
  const [from, to, epoch, group] = encoded;
  return { from, to: to ?? undefined, epoch, group };
}

function isRoute(value: unknown): value is EncodedRoute {
  return decodeRoutes([value]) !== undefined;
}

function isRow(value: unknown): value is StoredRow {
  if (!Array.isArray(value) || value.length !== 2) return false;
  const [key, content] = value as readonly unknown[];
  return key instanceof Uint8Array && (content === null || content instanceof Uint8Array);
}
