/** Facts about a version that programs can rely on: a subject and its value. Pure. */

export type Facts = ReadonlyMap<string, string>;
export type Fact = readonly [subject: string, value: string];

const SEPARATOR = " → ";
/** Deeper fields mostly belong to Kubernetes objects, which Kubernetes' own tests cover. */
const JSON_DEPTH = 3;

/** One sentence for each fact of `old` that no longer holds. */
export function findBrokenFacts(old: Facts, now: Facts): readonly string[] {
  return [...old].flatMap(([subject, value]) => {
    const current = now.get(subject);
    if (current === value) return [];
    return current === undefined
      ? `${subject} is gone`
      : `${subject} was ${value}, and is ${current}`;
  });
}

export function factsText(facts: Facts): string {
  return [...facts]
    .map((fact) => `${fact.join(SEPARATOR)}\n`)
    .toSorted()
    .join("");
}

export function parseFacts(text: string): Facts {
  const lines = text.split(/\r?\n/).filter(Boolean);
  return new Map(
    lines.map((line) => line.split(SEPARATOR)).map(([one = "", value = ""]) => [one, value]),
  );
}

/** The path and the type of each field of a JSON text. */
export function jsonFacts(subject: string, text: string): readonly Fact[] {
  return fieldFacts(`${subject} `, JSON.parse(text), JSON_DEPTH);
}

function fieldFacts(path: string, value: unknown, depth: number): readonly Fact[] {
  if (Array.isArray(value)) return value.flatMap((item) => fieldFacts(`${path}[]`, item, depth));
  if (typeof value !== "object" || value === null) return [[path, typeof value]];
  if (depth === 0) return [[path, "object"]];
  return Object.entries(value).flatMap(([key, item]) =>
    fieldFacts(`${path}.${key}`, item, depth - 1),
  );
}
