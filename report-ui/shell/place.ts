/** Keeps the open folds and the scroll position in each entry of the history, so that Back and a reload restore them. */

interface Place {
  readonly folds: readonly string[];
  readonly top: number;
}

/** The events with which a reader takes over. From then on, nothing may move or open by itself. */
const INPUTS = ["pointerdown", "keydown", "wheel"];

/** Returns the place that the reader had on this entry of the history; undefined if the entry is new. */
function recallPlace(): Place | undefined {
  return (history.state as { readonly place?: Place } | null)?.place;
}

/** Saves the place from now on. Restores that of this entry, and of each entry to which the reader returns. */
export function keepPlace(screen: HTMLElement): void {
  history.scrollRestoration = "manual";
  let restoring: AbortController | undefined;
  let entered = location.hash;
  const save = (): void => {
    // Until an entry has been entered and restored, the screen does not show its place.
    if (location.hash !== entered || restoring?.signal.aborted === false) return;
    const folds = [...screen.querySelectorAll("details[open]")].map((fold) => nameFold(fold, screen));
    history.replaceState({ place: { folds, top: scrollY } satisfies Place }, "");
  };
  const enter = (): void => {
    restoring?.abort();
    entered = location.hash;
    const place = recallPlace();
    if (place !== undefined) restoring = restore(place, screen);
    // Changing a setting replaces the entry, which drops its place.
    else save();
  };
  for (const event of INPUTS) addEventListener(event, () => restoring?.abort(), { capture: true });
  // Many folds may open at once, and browsers limit how often the history changes.
  let saving: ReturnType<typeof setTimeout> | undefined;
  const saveSoon = (): void => {
    clearTimeout(saving);
    saving = setTimeout(save);
  };
  for (const event of ["toggle", "scrollend"]) addEventListener(event, saveSoon, { capture: true });
  // A click may leave the entry.
  addEventListener("click", save, { capture: true });
  // The page's own listener came first, and the next screen is drawn before this one is called.
  addEventListener("hashchange", enter);
  enter();
}

/**
 * Parts of a screen appear late, after a run or inside a fold, so this tries again whenever the screen changes.
 *
 * @returns a controller that ends the attempts, and is aborted once the place is restored
 */
function restore({ folds, top }: Place, screen: HTMLElement): AbortController {
  const ending = new AbortController();
  const missing = new Set(folds);
  const attempt = (): void => {
    for (const fold of screen.querySelectorAll("details")) if (missing.delete(nameFold(fold, screen))) fold.open = true;
    scrollTo(0, top);
    if (missing.size === 0 && Math.abs(scrollY - top) < 1) ending.abort();
  };
  const observer = new MutationObserver(attempt);
  observer.observe(screen, { childList: true, subtree: true });
  ending.signal.addEventListener("abort", () => observer.disconnect());
  attempt();
  return ending;
}

/** Names a fold by its class and its rank within the fold around it. Its title would depend on the language. */
function nameFold(fold: Element, screen: HTMLElement): string {
  const outerOf = (each: Element): Element => each.parentElement?.closest("details") ?? screen;
  const outer = outerOf(fold);
  const peers = [...outer.querySelectorAll("details")].filter(
    (each) => each.className === fold.className && outerOf(each) === outer,
  );
  const rank = peers.findIndex((each) => each === fold);
  return `${outer === screen ? "" : nameFold(outer, screen)}/${fold.className} ${rank}`;
}
