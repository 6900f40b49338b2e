// @module-tag slow
import fc from "fast-check";
import { expect, test } from "vitest";
import { judged } from "../verdict-of.ts";

test("a correct register is never invalid, however coarse its clients' clock is", () => {
  // Each step moves one client on: it calls, takes effect, or returns. Puts return the value that they replace.
  const step = fc.record({ client: fc.nat(2), writes: fc.boolean(), ticks: fc.nat(3).map((draw) => draw === 0) });
  fc.assert(
    fc.property(fc.array(step, { minLength: 30, maxLength: 60 }), (steps) => {
      const running = new Map<number, { readonly start: number; readonly row?: string }>();
      const rows: string[] = [];
      let [now, held] = [1, ""];
      const advance = (client: number, writes: boolean, value: string): void => {
        const { start, row } = running.get(client) ?? {};
        if (start === undefined) running.set(client, { start: now });
        else if (row === undefined) {
          running.set(client, { start, row: writes ? `put,${value},${held}` : `get,,${held}` });
          if (writes) held = value;
        } else {
          rows.push(`${client},k,${start},${now},${row}\n`);
          running.delete(client);
        }
      };
      for (const [at, { client, writes, ticks }] of steps.entries()) {
        if (ticks) now++;
        advance(client, writes, `v${at}`);
      }
      for (const [client, { row }] of running) if (row !== undefined) advance(client, false, "");
      const text = `client,key,start,end,op,value,result\n${rows.join("")}`;
      expect(judged("kv", text, { results: "check" }).verdict).not.toBe("invalid");
    }),
    { numRuns: 300 },
  );
});
