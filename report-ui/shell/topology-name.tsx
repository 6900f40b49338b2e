import { designOf } from "../../report/comparison/grades.ts";
import { familyOf } from "../../report/designs/family.ts";
import { designName, modeName } from "../../report/designs/names.ts";
import type { Language } from "../../report/messages/render.ts";
import { usePage } from "./page.ts";

/** Names a topology in the reader's words, or by its id if there are none for it. */
export function DesignWords({ topology }: { readonly topology: string }) {
  const language = usePage().language.value;
  return (
    <span class="design-label" data-design={familyOf(topology)} title={topology}>
      {wordsFor(topology, language) ?? topology}
    </span>
  );
}

/** Shows the id of a topology in the colour of its design. Chinese readers also get the name that they know it by. */
export function DesignLabel({ topology }: { readonly topology: string }) {
  const language = usePage().language.value;
  const words = language === "zh-CN" ? wordsFor(topology, language) : undefined;
  return (
    <span class="design-label" data-design={familyOf(topology)}>
      {words === undefined ? topology : `${words} `}
      {words !== undefined && <span class="design-id">{topology}</span>}
    </span>
  );
}

function wordsFor(topology: string, language: Language): string | undefined {
  if (familyOf(topology) === "other") return undefined;
  const [design, mode] = [designName(topology, language), modeName(topology, language)];
  if (mode !== undefined) return `${design} · ${mode}`;
  return topology === designOf(topology) ? design : undefined;
}

/** Shows a topology on two lines, the design above its mode, to keep columns narrow. */
export function TopologyName({ topology }: { readonly topology: string }) {
  const language = usePage().language.value;
  const design = designOf(topology);
  const words = language === "zh-CN" ? wordsFor(topology, language) : undefined;
  return (
    <>
      <span class="design-label" data-design={familyOf(topology)}>
        {words ?? design}
      </span>
      {topology !== design && <span class="hidden-text">:</span>}
      {words === undefined ? <ModeName topology={topology} /> : <span class="mode">{topology}</span>}
    </>
  );
}

/** Shows only the mode, for use below the design's name. Empty if the design has a single mode. */
export function ModeName({ topology }: { readonly topology: string }) {
  const mode = topology.slice(designOf(topology).length + 1);
  if (mode === "") return null;
  return (
    <span class="mode">
      {mode.split(":").map((part, place) => (
        <>
          {place > 0 && (
            <>
              :<wbr />
            </>
          )}
          <span class="mode-part">{part}</span>
        </>
      ))}
    </span>
  );
}
