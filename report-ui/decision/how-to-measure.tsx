import { formatCommand } from "../../explain/replay-command.ts";
import { CopyButton } from "../shell/copy-button.tsx";
import { download } from "../shell/download.ts";
import { Fold } from "../shell/fold.tsx";
import { usePage } from "../shell/page.ts";

export const SYSTEM_FILE = "my-system.json5";

interface Props {
  /** Returns the text of the system file. */
  readonly file: () => string;
}

/** Offers the system file and the command that measure a system about which the page can only estimate. */
export function HowToMeasure({ file }: Props) {
  const page = usePage();
  return (
    <Fold name="measure" title={page.say("needs-measure")}>
      {() => (
        <>
          <p>{page.say("needs-measure-how", { file: SYSTEM_FILE })}</p>
          <pre class="command" tabIndex={0}>
            {formatCommand("compare", "--system", SYSTEM_FILE)}
          </pre>
          <pre class="command" tabIndex={0}>
            {file()}
          </pre>
          <SaveButton file={file} /> <CopyButton label={page.say("needs-copy-file")} text={file} />
        </>
      )}
    </Fold>
  );
}

export function SaveButton({ file }: Props) {
  const page = usePage();
  return (
    <button type="button" onClick={() => download(SYSTEM_FILE, file())}>
      {page.say("needs-save-file")}
    </button>
  );
}
