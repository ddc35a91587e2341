/**
 * Finds type changes that can break the compilation of a program written for an older version.
 * Pure.
 */
import {
  COMPUTED,
  type Shape,
  type SignatureNode,
  type TypeGraph,
  type TypeNode,
} from "./type-graph.ts";

/**
 * `gives`: the program passes such values to Sagong. `gets`: the program receives such values.
 * `names`: the program only names the type, and the functions that use the type determine the
 * direction.
 */
type Use = "gives" | "gets" | "names";

const REVERSED = { gives: "gets", gets: "gives", names: "gives" } as const;
const ACCEPTS_ALL = new Set<TypeNode>(["unknown", "any"]);

/** One sentence for each change. */
export function findBreakingTypeChanges(old: TypeGraph, now: TypeGraph): readonly string[] {
  const comparison = new Comparison(old, now);
  const breaks = Object.entries(old.exports).flatMap(([name, type]) => {
    const current = now.exports[name];
    if (current === undefined) return `${name} is gone`;
    return comparison.compare(type, current, name.includes(" value ") ? "gets" : "names", name);
  });
  return [...new Set(breaks)];
}

class Comparison {
  readonly #old: TypeGraph;
  readonly #now: TypeGraph;
  readonly #results = new Map<string, readonly string[]>();

  constructor(old: TypeGraph, now: TypeGraph) {
    this.#old = old;
    this.#now = now;
  }

  compare(old: TypeNode, now: TypeNode, use: Use, place: string): readonly string[] {
    if (old === COMPUTED || now === COMPUTED || old === "never") return [];
    if (ACCEPTS_ALL.has(use === "gets" ? old : now) || (old === "void" && use === "gets"))
      return [];
    const [olds, nows] = [casesOf(old), casesOf(now)];
    const kept = olds.flatMap((one) => {
      if (use === "gets" && isAbsent(one)) return [];
      const lost = [`${place} has lost ${textOf(one)}`];
      return fewestBreakingChanges(
        nows.map((other) => this.#compareUnionCase(one, other, use, place) ?? lost),
        lost,
      );
    });
    // A program must expect new literals, such as new error reasons, but no other new union cases.
    const added = nows.filter((one) => !olds.some((other) => familyOf(other) === familyOf(one)));
    const surprises = use === "gets" ? added : [];
    return [...kept, ...surprises.map((one) => `${place} can also be ${textOf(one)}`)];
  }

  /** Returns undefined if the two union cases are of different kinds. */
  #compareUnionCase(
    old: TypeNode,
    now: TypeNode,
    use: Use,
    place: string,
  ): readonly string[] | undefined {
    if (typeof old === "string" && typeof now === "string") {
      if (old.startsWith("#") && now.startsWith("#")) return this.#compareShapes(old, now, use);
      return old === now || familyOf(old) === now ? [] : undefined;
    }
    if (typeof old === "string" || typeof now === "string" || "union" in old || "union" in now)
      return undefined;
    if (old.generic !== now.generic) return undefined;
    return old.of.flatMap((one, at) => this.compare(one, now.of[at] ?? "never", use, place));
  }

  #compareShapes(oldName: string, nowName: string, use: Use): readonly string[] {
    const key = `${oldName} ${nowName} ${use}`;
    const known = this.#results.get(key);
    if (known) return known;
    this.#results.set(key, []); // A member may lead back to this pair.
    const place = oldName.slice(1);
    const old = this.#old.shapes[place] ?? {};
    const now = this.#now.shapes[nowName.slice(1)] ?? {};
    const signatures = (["calls", "constructs"] as const).flatMap((kind) =>
      (old[kind] ?? []).flatMap((one) =>
        fewestBreakingChanges(
          (now[kind] ?? []).map((other) => this.#compareSignatures(one, other, use, place)),
          [`${place} cannot be called`],
        ),
      ),
    );
    const breaks = [...new Set([...this.#compareMembers(old, now, use, place), ...signatures])];
    this.#results.set(key, breaks);
    return breaks;
  }

  #compareMembers(old: Shape, now: Shape, use: Use, place: string): readonly string[] {
    const [olds, nows] = [membersOf(old), membersOf(now)];
    const changed = [...olds].flatMap(([name, { type, isOptional }]) => {
      const current = nows.get(name);
      if (!current) return `${place}.${name} is gone`;
      if (use === "gets" && !isOptional && current.isOptional)
        return `${place}.${name} is optional`;
      return this.compare(type, current.type, use, `${place}.${name}`);
    });
    const demanded = [...nows].filter(
      ([name, { isOptional }]) =>
        use === "gives" && !isOptional && (olds.get(name)?.isOptional ?? true),
    );
    return [...changed, ...demanded.map(([name]) => `${place}.${name} is required`)];
  }

  #compareSignatures(
    old: SignatureNode,
    now: SignatureNode,
    use: Use,
    place: string,
  ): readonly string[] {
    const parameters = old.parameters.flatMap((one, at) => {
      const [other, name] = [now.parameters[at], `argument ${at + 1} of ${place}`];
      return other === undefined
        ? `${name} is gone`
        : this.compare(one, other, REVERSED[use], name);
    });
    const needsMore = use !== "gives" && now.required > old.required;
    return [
      ...parameters,
      ...(needsMore ? [`${place} needs ${now.required} arguments`] : []),
      ...this.compare(old.result, now.result, use, `the result of ${place}`),
    ];
  }
}

function membersOf({ members = {} }: Shape): Map<string, { type: TypeNode; isOptional: boolean }> {
  return new Map(
    Object.entries(members).map(([name, type]) => [
      name.replace(/\?$/, ""),
      { type, isOptional: name.endsWith("?") || name === "[string]" },
    ]),
  );
}

function casesOf(type: TypeNode): readonly TypeNode[] {
  return typeof type === "object" && "union" in type ? type.union.flatMap(casesOf) : [type];
}

function isAbsent(type: TypeNode): boolean {
  return type === "undefined" || type === "null";
}

/** Returns the primitive type for a literal, `#` for any shape, and the type's name otherwise. */
function familyOf(type: TypeNode): string {
  const text = textOf(type);
  if (text.startsWith('"')) return "string";
  if (/^-?\d+$/.test(text)) return "number";
  if (text === "true" || text === "false") return "boolean";
  return text.startsWith("#") ? "#" : text;
}

function textOf(type: TypeNode): string {
  if (typeof type === "string") return type;
  return "union" in type ? type.union.map(textOf).join(" | ") : type.generic;
}

/**
 * Returns the breaking changes of the candidate that fits best. A changed candidate of the same
 * kind is preferred to a candidate of another kind.
 */
function fewestBreakingChanges(
  lists: readonly (readonly string[])[],
  none: readonly string[],
): readonly string[] {
  return lists.filter((one) => one !== none).toSorted((a, b) => a.length - b.length)[0] ?? none;
}
