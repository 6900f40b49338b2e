import type { ClientPlan } from "../../runs/plans/plan.ts";

/** Puts each `size` consecutive clients on one machine, where they share a connection to the cluster. */
export function onSharedMachines(clients: readonly ClientPlan[], size: number): ClientPlan[] {
  return clients.map((client, at) => {
    const machine = clients[at - (at % size)]?.name ?? client.name;
    return machine === client.name ? client : { ...client, machine };
  });
}
