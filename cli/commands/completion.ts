import { oneOf } from "../../terminal/arguments.ts";
import { complete } from "../complete.ts";
import { ExitCode } from "../shell/exit-code.ts";
import { text, UsageError } from "../../terminal/usage-error.ts";
import { defineCommand } from "../shell/command.ts";

/** The word that the scripts use to ask for candidates. */
const ASK = "words";

/**
 * The scripts ask the program itself at every press of the Tab key, so that they never become outdated. If it knows
 * nothing, the shell completes the names of files. The bash of macOS is version 3.2, which has no `mapfile`.
 */
const SCRIPTS: ReadonlyMap<string, string> = new Map([
  [
    "bash",
    `_faultline() {
  local line=\${COMP_LINE:0:COMP_POINT} words last tail word
  read -ra words <<<"$line"
  [[ $line == *[[:space:]] ]] && words+=("")
  last=\${words[\${#words[@]}-1]}
  tail=\${last##*[:=]}
  COMPREPLY=()
  while IFS=$'\\t' read -r word _; do
    # Bash replaces only what follows the last colon or equals sign.
    COMPREPLY+=("\${word:\${#last}-\${#tail}}")
  done < <("$1" completion ${ASK} -- "\${words[@]:1}" 2>/dev/null)
}
complete -o default -F _faultline faultline
`,
  ],
  [
    "zsh",
    `#compdef faultline
_faultline() {
  local -a found
  found=("\${(@f)$("\${words[1]}" completion ${ASK} -- "\${(@)words[2,CURRENT]}" 2>/dev/null)}")
  if [[ -z \${found[1]} ]]; then
    _files
    return
  fi
  found=("\${(@)found//:/\\\\:}")
  found=("\${(@)found/$'\\t'/:}")
  _describe faultline found
}
# Written to a file in $fpath, this is the function itself; in .zshrc, it registers one.
if [[ $funcstack[1] == _faultline ]]; then _faultline "$@"; else compdef _faultline faultline; fi
`,
  ],
  [
    "fish",
    `function __faultline
  set -l before (commandline -opc)
  set -l last (commandline -ct)
  set -l found ($before[1] completion ${ASK} -- $before[2..-1] "$last" 2>/dev/null)
  if test (count $found) -gt 0
    printf '%s\\n' $found
  else
    __fish_complete_path "$last"
  end
end
complete -c faultline -f -a '(__faultline)'
`,
  ],
]);

export const completion = defineCommand({
  name: "completion",
  forms: [
    { usage: "bash", help: "help-completion-bash" },
    { usage: "zsh", help: "help-completion-zsh" },
    { usage: "fish", help: "help-completion-fish" },
    { usage: `${ASK} -- WORD...`, help: "help-completion-words" },
  ],
  maxWords: Infinity,

  async run({ words: [shell, ...rest] }, { out, commands }) {
    const names = [...SCRIPTS.keys()].join(", ");
    if (shell === undefined) throw new UsageError(text("error-which-shell"), text("error-valid", { names }));
    if (shell === ASK) {
      for (const { word, meaning } of await complete(rest, out, commands)) out.write(`${word}\t${meaning}\n`);
      return ExitCode.AS_EXPECTED;
    }
    const [extra] = rest;
    if (extra !== undefined) throw new UsageError(text("error-extra-word", { command: "completion", word: extra }));
    out.write(oneOf("shell", shell, SCRIPTS));
    return ExitCode.AS_EXPECTED;
  },
});
