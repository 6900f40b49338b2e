import { effect } from "@preact/signals";
import { useEffect } from "preact/hooks";

/** The debounce delay for URL updates, in milliseconds. Browsers limit how often a page may change its URL. */
const SETTLE = 200;

/**
 * Keeps the page's address up to date, so that a reload or a bookmark returns to what the reader sees.
 *
 * @param addressOf computes the fragment from signals; undefined leaves the address as it is
 * @param inputs must change whenever the reader has gone to another address
 */
export function useAddress(addressOf: () => string | undefined, inputs: readonly unknown[]): void {
  useEffect(() => {
    let known = location.hash;
    return effect(() => {
      const address = addressOf();
      const timer = setTimeout(() => {
        // The reader may have followed a link that the browser has not reported yet.
        if (address === undefined || location.hash !== known) return;
        history.replaceState(null, "", address);
        known = location.hash;
      }, SETTLE);
      return () => clearTimeout(timer);
    });
  }, inputs);
}
