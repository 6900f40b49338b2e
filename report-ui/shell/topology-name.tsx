import { designOf } from "../../report/comparison/grades.ts";
import { familyOf } from "../../report/designs/family.ts";
import { designName } from "../../report/designs/names.ts";
import { usePage } from "./page.ts";

/** Shows the id of a topology in the colour of its design. Chinese readers also get the name that they know it by. */
export function DesignLabel({ topology }: { readonly topology: string }) {
  const language = usePage().language.value;
  const family = familyOf(topology);
  return (
    <span class="design-label" data-design={family}>
      {language === "zh-CN" && family !== "other" ? (
        <>
          {designName(topology, language)} <span class="design-id">{topology}</span>
        </>
      ) : (
        topology
      )}
    </span>
  );
}

/** Shows a topology on two lines, the design above its mode, to keep columns narrow. */
export function TopologyName({ topology }: { readonly topology: string }) {
  const design = designOf(topology);
  return (
    <>
      <span class="design-label" data-design={familyOf(topology)}>
        {design}
      </span>
      {topology !== design && <span class="hidden-text">:</span>}
      <ModeName topology={topology} />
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
