/** The plan of `sagong undo --since` as text. Pure. */
import { fieldChangeText } from "@sagong/api/patch";
import { escapeLine, formatCount } from "@sagong/base";
import type { Style } from "@sagong/base/terminal";
import type { UndoSincePlan, UndoStep, UndoSubject } from "@sagong/client/objects";

/** Maximum length of a printed value. Long enough that users see what they agree to. */
export const MAX_VALUE_LENGTH = 2_000;

interface PlanView {
  readonly since: string;
  readonly hasNamespace: boolean;
  readonly style: Style;
}

export function undoPlanText(plan: UndoSincePlan, view: PlanView): string {
  const { count, users, steps, conflicts, spared, notes, isRefused } = plan;
  const { style, since } = view;
  const subject = `${formatCount(count, "change")} of ${users.join(", ")} since ${since}`;
  const sections = [
    count === 0 ? [] : [style.strong(`Undoing ${subject}:`)],
    steps.flatMap((step) => stepLines(step, view)),
    section(
      isRefused ? style.bad("Conflicts:") : style.warn("Conflicts, which --force overwrites:"),
      conflicts.map((one) => `${nameOf(one, view)}: ${one.text}`),
    ),
    section(
      `${style.warn("Kept, to protect data.")} To undo these too, add ${style.command("--delete-data")}:`,
      spared.map((one) => `${nameOf(one, view)}: you would lose ${one.text}`),
    ),
    section("Notes:", notes),
  ];
  return sections
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.map((line) => `${escapeLine(line)}\n`).join(""))
    .join("\n");
}

function stepLines(step: UndoStep, view: PlanView): readonly string[] {
  const { action, changes, notes, loss } = step;
  const { good, bad, warn, dim } = view.style;
  const name = nameOf(step, view);
  const heads = {
    revert: `${warn("~")} ${name} is changed back`,
    create: `${good("+")} ${name} is created again`,
    delete: `${bad("-")} ${name} is deleted`,
  };
  const details = [
    ...changes.map((change) => fieldChangeText(change, MAX_VALUE_LENGTH)),
    ...notes.map(dim),
    ...(loss === undefined ? [] : [bad(`you lose ${loss}`)]),
  ];
  return [heads[action], ...details.map((line) => `    ${line}`)];
}

function section(title: string, lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : [title, ...lines.map((line) => `  ${line}`)];
}

function nameOf({ about, namespace }: UndoSubject, { hasNamespace, style }: PlanView): string {
  return style.strong(about) + (hasNamespace && namespace !== undefined ? ` in ${namespace}` : "");
}
