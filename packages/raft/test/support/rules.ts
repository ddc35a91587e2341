/**
 * The list of rules (scenarios/rules.txt): sections, and below each its rules, in our words:
 *
 *   == Raft §5.2: leader election
 *   5.2.begin: a member begins as follower
 *   6.joint: two configurations decide together while one follows the other
 *     not covered: membership is fixed when the group starts
 *   F13.2: a snapshot arrives in ordered chunks
 *     shown by: packages/raft/src/node/snapshots.test.ts: keeps running after a snapshot is rejected
 */

export interface Rule {
  readonly section: string;
  readonly id: string;
  readonly text: string;
  /** The reason why no scenario shows the rule. */
  readonly notCovered: string | undefined;
  /** Tests outside the scenarios that show the rule, each with its file and a part of its title. */
  readonly shownBy: readonly { readonly path: string; readonly title: string }[];
}

export function readRules(text: string): Rule[] {
  const rules: { -readonly [K in keyof Rule]: Rule[K] }[] = [];
  let section = "";
  for (const line of text.split("\n")) {
    const last = rules.at(-1);
    const [, path = "", title = ""] = /^ {2}shown by: (\S+): (.+)$/.exec(line) ?? [];
    if (line === "" || line.startsWith("#")) continue;
    if (line.startsWith("== ")) section = line.slice(3);
    else if (path !== "" && last) last.shownBy = [...last.shownBy, { path, title }];
    else if (line.startsWith("  not covered: ") && last) last.notCovered = line.slice(15);
    else if (line.startsWith("  ") && last) last.text += ` ${line.trim()}`;
    else {
      const [, id, words] = /^(\S+): (.+)$/.exec(line) ?? [];
      if (id === undefined || words === undefined) throw new Error(`Cannot read rule "${line}"`);
      rules.push({ section, id, text: words, notCovered: undefined, shownBy: [] });
    }
  }
  return rules;
}
