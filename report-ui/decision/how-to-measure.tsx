import { describeSystem } from "../../evaluation/choice/read-system.ts";
import type { System } from "../../evaluation/system.ts";
import { CopyButton } from "../shell/copy-button.tsx";
import { Fold } from "../shell/fold.tsx";
import { usePage } from "../shell/page.ts";

const FILE = "my-system.json5";

/** Offers the system file and the command that measure a system about which the page can only estimate. */
export function HowToMeasure({ system }: { readonly system: System }) {
  const page = usePage();
  const content = (): string => JSON.stringify(describeSystem(system), undefined, 2);
  return (
    <Fold name="measure" title={page.say("needs-measure")}>
      {() => (
        <>
          <p>{page.say("needs-measure-how", { file: FILE })}</p>
          <pre class="command" tabIndex={0}>{`npx faultline compare --system ${FILE}`}</pre>
          <pre class="command" tabIndex={0}>
            {content()}
          </pre>
          <CopyButton label={page.say("needs-copy-file")} text={content} />
        </>
      )}
    </Fold>
  );
}
