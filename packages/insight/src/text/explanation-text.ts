/**
 * Prints answers: first the object and its problem, then the causes, and finally the suggested
 * fixes. Pure.
 */
import { escapeLine } from "@sagong/base";
import { formatTable, PLAIN, rewriteCommandHints, type Style } from "@sagong/base/terminal";
import { withAnswer } from "../state/answer-state.ts";
import type { Incident } from "../status/incidents.ts";
import { allHelp, type Answer, isChange } from "../why/answer.ts";
import type { NodeFit } from "../why/placement/check-placement.ts";
import { styleState } from "./style-state.ts";
import { managerText } from "../why/owners/manager-of.ts";

const INDENT = "  ";
const MAX_AFFECTED = 10;

export interface ExplanationView {
  /** Whether to show for each node if a pending pod fits. */
  readonly nodes: boolean;
  /** Whether the things that were not checked come before the answer. Default: after it. */
  readonly gapsFirst?: boolean;
  /** Default: no colours. */
  readonly style?: Style;
  /** Rewrites each line, except quoted logs and events. */
  readonly rewrite?: (line: string) => string;
  /** The environment decides how the user can type commands. */
  readonly env?: Readonly<Record<string, string | undefined>>;
}

export function explanationText(answer: Answer, view: ExplanationView): string {
  return blockText(answer, { affected: [], help: allHelp(answer) }, view);
}

/** Prints the cause first, and then the objects that suffer from it. */
export function incidentText(incident: Incident, view: ExplanationView): string {
  return blockText(withOwnNamespace(incident.cause), incident, view);
}

/** Names the namespace of the object, as a command line would. */
export function withOwnNamespace(answer: Answer): Answer {
  const { about, subject: { namespace } = {} } = answer;
  return namespace === undefined ? answer : { ...answer, about: `${about} -n ${namespace}` };
}

function blockText(
  answer: Answer,
  { affected, help }: Pick<Incident, "affected" | "help">,
  { nodes, gapsFirst = false, env = {}, style = PLAIN, rewrite = (line) => line }: ExplanationView,
): string {
  const fits = nodes ? findNodeFits(answer) : undefined;
  const section = (title: string, lines: readonly string[]): readonly string[] =>
    lines.length === 0
      ? []
      : [style.strong(title), ...lines.map((one) => INDENT + rewrite(escapeLine(one)))];
  const effects = affected.slice(0, MAX_AFFECTED).map(withOwnNamespace);
  const hidden = affected.length - effects.length;
  const gaps = section("Not checked:", (answer.unchecked ?? []).map(style.dim));
  return [
    ...(gapsFirst ? gaps : []),
    ...linesOf(answer, "", style, rewrite),
    // The advice for a problem names the manager.
    ...section("Managed by:", answer.isWell && answer.manager ? [managerText(answer.manager)] : []),
    ...(fits ? ["", nodesText(fits).trimEnd()] : []),
    ...section("It affects:", [
      ...effects.map(({ about, text }) => `${about} ${text}`),
      ...(hidden > 0 ? [`and ${hidden} more`] : []),
    ]),
    ...section(
      "What helps:",
      help.map((one) => styleCommand(rewriteCommandHints(one, env), style)),
    ),
    ...(gapsFirst ? [] : gaps),
    "",
  ].join("\n");
}

function linesOf(
  answer: Answer,
  indent: string,
  style: Style,
  rewrite: (line: string) => string,
): readonly string[] {
  const { about, alike = [], text, field, evidence = [], causes = [] } = answer;
  const others = alike.length === 0 ? "" : ` (and ${alike.length} more like it)`;
  const rule = field === undefined ? "" : style.dim(` [${shortField(field)}]`);
  const guess = answer.isGuess ? "a guess: " : "";
  const state = isChange(answer) ? "progressing" : withAnswer("healthy", answer);
  const name = style.strong(styleState(about, state, style));
  return [
    rewrite(escapeLine(`${indent}${guess}${name}${others} ${text}${rule}`)),
    ...evidence
      .flatMap((quoted) => quoted.split("\n"))
      .map((line) => `${indent}${INDENT}${style.dim("|")} ${line}`),
    ...causes.flatMap((cause) => linesOf(cause, indent + INDENT, style, rewrite)),
  ];
}

/** Styles the command in a piece of advice. It ends at a comma that a space follows. */
export function styleCommand(advice: string, { command }: Style): string {
  return advice.replace(/(?<=^|: )(?:\S*\/)?(?:sagong|kubectl|helm) .*?(?=, |; |$)/, command);
}

/** Shortens a field path: `spec.affinity.podAntiAffinity…[0]`. */
function shortField(field: string): string {
  return field.replaceAll(/\.(?:required|preferred)DuringSchedulingIgnoredDuringExecution/g, "…");
}

function findNodeFits({ nodes, causes = [] }: Answer): readonly NodeFit[] | undefined {
  if (nodes) return nodes;
  for (const cause of causes) {
    const found = findNodeFits(cause);
    if (found) return found;
  }
  return undefined;
}

/** One line per node. Nodes with the fewest obstacles come first. */
export function nodesText(nodes: readonly NodeFit[]): string {
  const rows = nodes
    .toSorted((a, b) => a.obstacles.length - b.obstacles.length)
    .map(({ node, obstacles }) =>
      obstacles.length === 0
        ? [node, "yes", ""]
        : [node, "no", obstacles.map(({ text }) => text).join("; ")],
    );
  return formatTable([["NODE", "FITS", "REASON"], ...rows]);
}
