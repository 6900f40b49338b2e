import type { SitesText } from "../../report/choice/sites.ts";
import { printWrapped, type Terminal } from "../../terminal/terminal.ts";
import { printTable } from "../shell/table.ts";

/** Prints the latency at each site, what the loss of each site costs, and where these figures come from. */
export function printSiteTables(out: Terminal, { clients, losses, source }: SitesText): void {
  for (const table of [clients, losses].filter(({ rows }) => rows.length > 0)) {
    out.write("\n");
    printWrapped(out, table.title, "", out.bold);
    printTable(out, table);
  }
  out.write("\n");
  printWrapped(out, source);
}
