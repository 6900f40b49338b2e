import { useComputed } from "@preact/signals";
import { readRaftChecks } from "../../explain/picture/raft-checks.ts";
import { usePage } from "../shell/page.ts";
import { actsSoFar, userActionWords } from "./controls.tsx";
import type { LiveRun } from "./live-run.ts";
import { isPayment, PAID, PAYMENTS } from "./session.ts";

/** Sends payments, whose answers the reader can have lost. */
export function PaymentButtons({ live }: { readonly live: LiveRun }) {
  const page = usePage();
  // The first payment opens the client's session. If that answer were lost, the payment would never be sent.
  const hasPaid = actsSoFar(live).some(isPayment);
  return (
    <div class="live-buttons" role="group" aria-label={page.say("playground-requests")}>
      {PAYMENTS.map((kind) => (
        <button
          key={kind}
          type="button"
          class={kind === "pay" ? "primary" : undefined}
          disabled={kind !== "pay" && !hasPaid}
          onClick={() => live.act({ kind, key: PAID })}
        >
          {userActionWords({ kind, key: PAID }, page)}
        </button>
      ))}
    </div>
  );
}

/**
 * Compares the reader's payments with those that the store has counted. The verdict on the store would call a double
 * payment safe, because the store got two different requests.
 */
export function PaymentCount({ live }: { readonly live: LiveRun }) {
  const page = usePage();
  const made = actsSoFar(live).filter((act) => isPayment(act) && act.kind !== "pay-again").length;
  const counted = useComputed(() => {
    const run = live.take.value?.run;
    const requests = run === undefined ? [] : readRaftChecks(run).requestsAt(live.moment.value);
    return requests.filter(({ isRepeated }) => !isRepeated).length;
  }).value;
  return (
    <div class="live-verdict">
      <section class={counted > made ? "payment-count is-double" : "payment-count"} aria-live="polite">
        <h2>{page.say("playground-payments", { made, counted })}</h2>
        {counted > made && <p>{page.say("playground-paid-twice")}</p>}
      </section>
    </div>
  );
}
