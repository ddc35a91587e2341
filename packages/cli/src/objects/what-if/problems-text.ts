/** Prints what a change would break and repair. Pure. */
import { escapeLine } from "@sagong/base";
import type { Style } from "@sagong/base/terminal";
import type { Outcome } from "@sagong/insight/fork";
import { explanationText } from "@sagong/insight/text";
import type { Answer } from "@sagong/insight/why";

/** Maximum number of objects in each list. JSON has all. */
const MAX_SHOWN = 20;

export function problemsText(outcome: Outcome, style: Style): string {
  const { blocked, waiting, budgets, breaks, repairs } = outcome;
  const told = new Set([...blocked, ...waiting, ...budgets].flatMap(namesOf));
  // No limit applies to this list.
  const lost = breaks
    .filter(({ isLoss }) => isLoss)
    .map((answer) => explanationText(withNamespace(answer), { nodes: false }));
  const news = breaks.filter(({ about, isLoss }) => !isLoss && !told.has(about));
  const broken = news.slice(0, MAX_SHOWN).map((answer) => {
    const shown = withoutCauses(answer, told);
    // An ingress would otherwise repeat the answer about its service.
    told.add(answer.about);
    return explanationText(withNamespace(shown), { nodes: false });
  });
  const repaired = repairs.slice(0, MAX_SHOWN).map((answer) => {
    const { about, text } = withNamespace(answer);
    return `${escapeLine(`${about}, which now ${text}`)}\n`;
  });
  return [
    listText(style.bad("Would lose:"), lost, lost.length),
    listText(style.bad("Would break:"), broken, news.length),
    listText(style.good("Would repair:"), repaired, repairs.length),
  ].join("");
}

function listText(title: string, entries: readonly string[], count: number): string {
  if (count === 0) return "";
  const more = count > entries.length ? `and ${count - entries.length} more\n` : "";
  return `\n${title}\n${`${entries.join("")}${more}`.replaceAll(/^(?=.)/gm, "  ")}`;
}

function namesOf({ about, alike = [] }: Answer): readonly string[] {
  return [about, ...alike];
}

/** Removes the causes that the output has already explained. */
function withoutCauses(answer: Answer, told: ReadonlySet<string>): Answer {
  const causes = (answer.causes ?? []).filter(({ about }) => !told.has(about));
  return { ...answer, causes: causes.map((one) => withoutCauses(one, told)) };
}

function withNamespace(answer: Answer): Answer {
  const { about, subject } = answer;
  return subject?.namespace ? { ...answer, about: `${about} -n ${subject.namespace}` } : answer;
}
