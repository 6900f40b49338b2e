import type { Topology } from "./topology.ts";

/** Reports whether a design asks for the service "object-store". Users' designs may do so too. */
export function usesObjectStore({ services = [] }: Pick<Topology, "services">): boolean {
  return services.includes("object-store");
}
