import { useEffect, useState } from "preact/hooks";
import { usePage } from "./page.ts";

/** How long the confirmation is shown, in milliseconds. */
const SHOWN = 2000;

/** Copies a text to the clipboard and shows whether that succeeded. */
export function CopyButton({ label, text }: { readonly label: string; readonly text: () => string }) {
  const page = usePage();
  const { outcome, copy } = useCopy(text);
  return (
    <button type="button" onClick={copy}>
      {label}
      <span role="status" class="copied">
        {outcome === undefined ? "" : page.say(`copy-${outcome}`)}
      </span>
    </button>
  );
}

/** Returns a function that copies a text to the clipboard, and for a short time afterwards its outcome. */
export function useCopy(text: () => string): { outcome: "done" | "failed" | undefined; copy: () => void } {
  const [outcome, setOutcome] = useState<"done" | "failed">();
  useEffect(() => {
    if (outcome === undefined) return undefined;
    const timer = setTimeout(() => setOutcome(undefined), SHOWN);
    return () => clearTimeout(timer);
  }, [outcome]);
  const copy = (): void => {
    const bySelection = (): void => setOutcome(copyBySelection(text()) ? "done" : "failed");
    // A page from a server without encryption has no clipboard.
    const clipboard = navigator.clipboard as Clipboard | undefined;
    if (clipboard === undefined) bySelection();
    else clipboard.writeText(text()).then(() => setOutcome("done"), bySelection);
  };
  return { outcome, copy };
}

/** Copies a text without the clipboard API, which some browsers deny to pages opened from files. */
function copyBySelection(text: string): boolean {
  const area = document.createElement("textarea");
  area.value = text;
  area.className = "hidden-text";
  document.body.append(area);
  area.select();
  // oxlint-disable-next-line typescript/no-deprecated
  const copied = document.execCommand("copy");
  area.remove();
  return copied;
}
