import * as v from "valibot";
import { text, type Text } from "../terminal/usage-error.ts";
import { protocolSchema, serviceFor, statedProtocolOf } from "../topologies/definition/protocol.ts";
import type { Topology } from "../topologies/definition/topology.ts";

const FIELDS: Readonly<Record<string, v.GenericSchema | undefined>> = protocolSchema.entries;

/** Finds a mistyped field or value, with which the advice would silently calculate for another protocol. */
export function problemOfProtocol(topology: Topology): Text | undefined {
  let stated: unknown;
  try {
    stated = statedProtocolOf(topology);
  } catch (error) {
    return text("topology-protocol-threw", { reason: String(error) });
  }
  if (topology.protocol === undefined) return undefined;
  if (typeof stated !== "object" || stated === null || stated instanceof Promise) return text("topology-protocol");
  for (const [field, value] of Object.entries(stated)) {
    const schema = Object.hasOwn(FIELDS, field) ? FIELDS[field] : undefined;
    if (schema === undefined) return text("topology-protocol-field", { field, names: Object.keys(FIELDS).join(", ") });
    const [issue] = v.safeParse(v.optional(schema), value).issues ?? [];
    if (issue !== undefined)
      return text("report-field", { place: `protocol.${field}`, expected: schema.expects, received: issue.received });
  }
  const service = serviceFor(v.parse(v.partial(protocolSchema), stated).storage);
  const isAskedFor = service === undefined || topology.services?.includes(service) === true;
  return isAskedFor ? undefined : text("topology-protocol-service", { service });
}
