/** Merges the answers about similar objects, so that ten pods with one problem are shown once. Pure. */
import { type Answer, restartsText } from "./answer.ts";

const RESTARTS = new RegExp(`${restartsText(1)}|${restartsText("[0-9]+")}`, "g");

/**
 * Merges answers that differ only in their object. The merged answers keep the order of their first
 * objects.
 */
export function mergeSimilarAnswers(answers: readonly Answer[]): readonly Answer[] {
  return [...Map.groupBy(answers, mergeKeyOf).values()].flatMap(([first, ...others]) => {
    if (!first) return [];
    return withAlike(
      first,
      others.flatMap(({ about, alike = [] }) => [about, ...alike]),
    );
  });
}

/** Adds objects that have the same answer. */
export function withAlike(answer: Answer, names: readonly string[]): Answer {
  const more = [...new Set(names).difference(new Set([answer.about, ...(answer.alike ?? [])]))];
  if (more.length === 0) return answer;
  const alike = [...(answer.alike ?? []), ...more];
  return { ...answer, ...(answer.help ? { help: helpForAll(answer, more) } : {}), alike };
}

/** Extends a command that deletes one object, so that it deletes all similar objects. */
function helpForAll({ about, help = [] }: Answer, alike: readonly string[]): readonly string[] {
  const one = `kubectl delete ${about} `;
  return help.map((line) => line.replace(one, `${one}${alike.join(" ")} `));
}

/**
 * Key for merging. Ignores the differences between pods with the same problem: names, logs, ages
 * and numbers of restarts.
 */
function mergeKeyOf({ about, evidence: _evidence, ...rest }: Answer): string {
  const [kind = "", name = ""] = about.split("/");
  const text = JSON.stringify({ kind, ...rest }, (key, value: unknown) =>
    key === "evidence" ? undefined : value,
  );
  return text
    .replaceAll(name, "*")
    .replaceAll(RESTARTS, "restarted")
    .replaceAll(/\b(?:\d+[smhdy])+\b/g, "a while");
}
