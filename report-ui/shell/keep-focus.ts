/** The controls that would take the arrow keys or the space bar for themselves if they had the focus. */
const CHOICES = ".page-choices :is(label, button), .timeline-levels label";

/**
 * After a click on a choice such as the language, the keys must still step through the screen instead of changing that
 * choice. A reader who moves the focus there with the keyboard is not affected.
 */
export function keepFocusOffChoices(): void {
  addEventListener("mousedown", (event) => {
    if (event.target instanceof Element && event.target.closest(CHOICES) !== null) event.preventDefault();
  });
  addEventListener("click", (event) => {
    const label = event.target instanceof Element ? event.target.closest(CHOICES) : null;
    if (!(label instanceof HTMLLabelElement) || event.target === label.control) return;
    // A label would focus its input, whereas a simulated click does not.
    event.preventDefault();
    label.control?.click();
  });
}
