/** Finds commands that work in a script, but not when pasted into an interactive zsh or bash. Pure. */

const HERE_DOCUMENT = /<<-?(['"]?)(\w+)\1( .*)?\n[^]*?^ *\2$/gm;
const QUOTED = /\\[^]|'[^']*'|"(?:[^"\\]|\\[^])*"/g;

/** These patterns also apply within double quotes. */
const EXPANSIONS: readonly (readonly [RegExp, string])[] = [
  [/(?<!\$)![^\s="]/, "put ! in single quotes: it searches the history"],
  [/\$\w+(?:\[|:[aAcehlPqQrstu])/, "put the variable's name in braces: zsh reads on after it"],
  [/\bp(?:grep|kill) .*(?:\$PWD|\$\(pwd)/, "use grep -F: a path is no regular expression"],
];

const UNQUOTED: readonly (readonly [RegExp, string])[] = [
  [/(?:^|\s)#/, "move the comment into the text: zsh takes it for arguments"],
  [/(?<!\$)\?|\[[^\s[]|[=:][^\s=:*]*\*/, "quote the word: zsh takes it for a pattern of files"],
  [/\s=[^\s~]/, "quote the word: zsh takes =name for the path of a program"],
  [/\$\{?(?:PWD|HOME|KUBECONFIG)\b|\$\(pwd/, "quote the path: it can have spaces"],
  [
    /^ *\$\w+ |\bfor \w+ in \$\w/,
    "use a function or a list: zsh does not split variables into words",
  ],
];

/** Returns each line that has a problem, with the remedy. */
export function findPasteProblems(script: string): readonly string[] {
  const commands = script.replaceAll(HERE_DOCUMENT, "$3");
  const expanded = commands.replaceAll(QUOTED, (text) => (text.startsWith('"') ? text : "…"));
  return [...check(expanded, EXPANSIONS), ...check(commands.replaceAll(QUOTED, "…"), UNQUOTED)];
}

/** Returns the commands of each shell block. In a `console` block, they follow a prompt. */
export function shellBlocksOf(page: string): readonly string[] {
  const blocks = page.matchAll(/^ *```(sh|bash|zsh|shell|console)\n([^]*?)\n *```$/gm);
  return [...blocks].map(([, language, code = ""]) =>
    language === "console" ? (code.match(/(?<=^ *[-\w]*\$ ).*/gm) ?? []).join("\n") : code,
  );
}

function check(text: string, rules: typeof UNQUOTED): readonly string[] {
  return text
    .split("\n")
    .flatMap((line) =>
      rules.filter(([pattern]) => pattern.test(line)).map(([, remedy]) => `${line}: ${remedy}`),
    );
}
