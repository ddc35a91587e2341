/**
 * Completion scripts for shells. A script passes the text before the cursor to
 * `sagong completion SHELL --line`, and offers the lines of the answer. Users save these scripts, so
 * the answer's format must stay: the first line is `files` or `words`, and each other line is a word.
 * No script evaluates the answer.
 */
import { escapeLine } from "@sagong/base";
import type { Shell } from "../shells.ts";
import type { Completion } from "./complete-line.ts";
import { splitLine, type TypedLine } from "./split-line.ts";

export const SCRIPTS: Readonly<Record<Shell, string>> = {
  bash: `# bash completion for sagong
_sagong() {
  local mode word
  COMPREPLY=()
  {
    IFS= read -r mode
    while IFS= read -r word; do COMPREPLY+=("$word"); done
  } < <(sagong completion bash --line "\${COMP_LINE:0:COMP_POINT}" "$2" 2>/dev/null </dev/null)
  [[ $mode == files ]] || compopt +o default 2>/dev/null
  [[ \${COMPREPLY[0]-} != *[/=] ]] || compopt -o nospace 2>/dev/null
  return 0
}
complete -o default -F _sagong sagong
`,
  zsh: `#compdef sagong
# zsh completion for sagong
_sagong() {
  local -a lines whole open
  local typed="\${(j: :)words[1,CURRENT-1]} $QIPREFIX$IPREFIX$PREFIX"
  lines=("\${(@f)$(sagong completion zsh --line "$typed" 2>/dev/null </dev/null)}")
  if [[ $lines[1] == files ]]; then
    compset -P '-*='
    _files
    return
  fi
  shift lines
  open=(\${(M)lines:#*[/=]})
  whole=(\${lines:#*[/=]})
  _describe sagong whole -- open -S ''
}
if [[ "$funcstack[1]" == "_sagong" ]]; then _sagong "$@"; else compdef _sagong sagong; fi
`,
  fish: `# fish completion for sagong
function __sagong_complete
  set -l typed (commandline -cp | string collect)
  set -l lines (sagong completion fish --line "$typed" 2>/dev/null </dev/null)
  if test "$lines[1]" = files
    set -l word (commandline -ct | string match -r -- '^(-[^=]*=|)(.*)')
    string join -- \\n "$word[2]"(__fish_complete_path "$word[3]")
  else
    string join -- \\n $lines[2..]
  end
end
complete -c sagong -f -a '(__sagong_complete)'
`,
};

/** Characters that mean nothing to a shell. */
const SPECIAL = /[^-\w./:=,@%+]/gu;

/** `replaced` is the end of the current word that bash replaces: it also splits words at `=` and `:`. */
export function answerText(
  shell: Shell,
  { candidates, hasFiles }: Completion,
  { current, isQuoted, replaced }: TypedLine & { readonly replaced: string },
): string {
  const kept = current.length - (isQuoted ? replaced : splitLine(replaced).current).length;
  const lines = candidates
    .filter(({ value }) => escapeLine(value) === value)
    .flatMap(({ value, about = "" }) => {
      const note = escapeLine(about);
      // zsh and fish quote a word when they insert it. bash inserts it as it is.
      if (shell === "fish") return note === "" ? value : `${value}\t${note}`;
      if (shell === "zsh") return value.replaceAll(/[\\:]/g, "\\$&") + (note && `:${note}`);
      const rest = value.slice(Math.max(0, kept));
      const quoted = rest.replaceAll(SPECIAL, "\\$&");
      return isQuoted && quoted !== rest ? [] : quoted;
    });
  return [hasFiles ? "files" : "words", ...lines].map((line) => `${line}\n`).join("");
}
