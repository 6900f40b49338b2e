import { testedLines, type TestedCounts } from "../../explain/describe-tested.ts";
import { formatCount } from "../../messages/format.ts";
import { CopyButton } from "../shell/copy-button.tsx";
import { usePage } from "../shell/page.ts";

export function Sentences({ texts }: { readonly texts: readonly string[] }) {
  return texts.map((text) => <p key={text}>{text}</p>);
}

/** Each word is an element of its own, because a narrow window would otherwise break an option after its hyphens. */
export function Command({ line }: { readonly line: string }) {
  return (
    <div class="command result-command">
      <code>{line.split(" ").map((word, place) => [place > 0 && " ", <span key={place}>{word}</span>])}</code>
      <CopyButton label={usePage().say("run-copy-command")} text={() => line} />
    </div>
  );
}

/** Lists the promises that were judged, the operations that succeeded and the faults that were injected. */
export function Checked({ counts }: { readonly counts: TestedCounts }) {
  return testedLines(counts, usePage().language.value).map(({ title, count, text }) => (
    <p key={title} class="result-checked">
      <b>{title}</b> {formatCount(count)} {text}
    </p>
  ));
}
