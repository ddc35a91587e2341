/** Renders the result for each mutant as a page: docs/contribute/mutants.md. */
import type { Verdict } from "./test-mutant.js";
import type { TestedMutant } from "./mutant-table.js";
import type { MutantClass } from "./mutant.js";

const INTRODUCTION = `# Mutants

Deliberate mistakes in the real code. The simulation must find each of them. This page is written by
\`npm run verify -- simulate-mutants --markdown docs/contribute/mutants.md\`.

**Caught by** is the first guarantee that the mistake violates. The same run without the mistake violates none.
**Seconds** is the real time of all runs until the mistake was found, including the starts of their processes.
`;

/** `uncovered` contains the classes that do not apply to our code. */
export function renderMutantMarkdown(
  hunted: readonly TestedMutant[],
  uncovered: readonly { readonly class: string; readonly reason: string }[],
): string {
  const caught = hunted.filter(({ verdict }) => verdict.kind === "caught").length;
  const tookMs = hunted.reduce((sum, one) => sum + one.tookMs, 0);
  const count = `${caught} of ${hunted.length} mistakes were found. The runs took ${(tookMs / 60_000).toFixed(1)} minutes, summed over all processes.`;
  const tables = byClass(hunted).map(([name, some]) => `## ${name}\n\n${tableOf(some)}`);
  const reasons = uncovered.map((one) => `- ${one.class}: ${one.reason}`);
  const rest = reasons.length === 0 ? [] : [`## Not covered\n\n${reasons.join("\n")}`];
  return `${[INTRODUCTION, `${count}\n`, ...[...tables, ...rest].map((one) => `${one}\n`)].join("\n")}`;
}

/** Groups the mutants: first etcd's classes, then our own by subject. */
function byClass(
  hunted: readonly TestedMutant[],
): readonly (readonly [string, readonly TestedMutant[]])[] {
  const classes = new Map<string, TestedMutant[]>();
  for (const one of hunted) {
    const name = headingOf(one.mutant.class);
    const known = classes.get(name);
    if (known) known.push(one);
    else classes.set(name, [one]);
  }
  return [...classes];
}

function headingOf(name: MutantClass): string {
  return name.startsWith("etcd")
    ? "Bugs that etcd has had"
    : capitalized(name.slice("own: ".length));
}

function capitalized(text: string): string {
  return text.slice(0, 1).toUpperCase() + text.slice(1);
}

const HEAD = ["mutant", "the mistake", "caught by", "seed", "members", "seconds"] as const;

function tableOf(hunted: readonly TestedMutant[]): string {
  const rows = hunted.map(({ mutant, verdict, tookMs }) => {
    const issue = mutant.class.startsWith("etcd") ? ` (${mutant.class})` : "";
    const [by, seed, members] = cellsOf(verdict);
    const seconds = (tookMs / 1000).toFixed(1);
    return [`\`${mutant.name}\`${issue}`, mutant.mistake, by, seed, members, seconds];
  });
  const table = [HEAD, HEAD.map(() => "---"), ...rows];
  return table.map((row) => `| ${row.map(escaped).join(" | ")} |`).join("\n");
}

/** The columns `caught by`, `seed`, `members`. */
function cellsOf(verdict: Verdict): readonly [string, string, string] {
  if (verdict.kind !== "caught") return [`**${verdict.kind}**`, "", ""];
  const { guarantee, seed, members } = verdict;
  return [`\`${guarantee}\``, String(seed), members === undefined ? "" : String(members)];
}

function escaped(cell: string): string {
  return cell.replaceAll("|", "\\|").replaceAll("\n", " ");
}
