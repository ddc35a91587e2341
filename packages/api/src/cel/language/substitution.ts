/**
 * Type inference. Tracks what the checker knows about unresolved types, such as the item type of an
 * empty list or a function's type parameters (cel-go, checker/types.go).
 */
import { ExpressionSyntaxError } from "./source-error.ts";
import { type CelType, DYN, isDyn, isSameType } from "./types.ts";

/** Maximum number of visits to parameterized types per expression. */
const MAX_VISITS = 200_000;
/** Maximum depth of a type, because types are walked recursively. */
const MAX_DEPTH = 1_000;

export class Substitution {
  readonly #known = new Map<string, CelType>();
  readonly #budget = new TypeBudget();
  #unknownCount = 0;

  /** Creates a type parameter about which nothing is known yet. */
  unknown(): CelType {
    return { kind: "param", name: `_var${this.#unknownCount++}`, params: [] };
  }

  /** Copies a function's types, and replaces each type parameter with a new unknown type. */
  instantiate(types: readonly CelType[]): readonly CelType[] {
    const fresh = new Map<string, CelType>();
    const replaced = (type: CelType): CelType => {
      if (type.kind === "param") {
        return fresh.getOrInsertComputed(type.name, () => this.unknown());
      }
      return type.params.length === 0 ? type : { ...type, params: type.params.map(replaced) };
    };
    return types.map(replaced);
  }

  /**
   * Replaces the type parameters by the types found for them. With `isFinal`, a parameter that is
   * still unknown becomes `dyn`.
   */
  resolve(type: CelType, isFinal: boolean = false): CelType {
    return this.#resolve(type, isFinal, 0);
  }

  #resolve(type: CelType, isFinal: boolean, depth: number): CelType {
    this.#budget.visit(type, depth);
    const known = type.kind === "param" ? this.#known.get(type.name) : undefined;
    if (known) return this.#resolve(known, isFinal, depth + 1);
    if (type.kind === "param") return isFinal ? DYN : type;
    if (type.params.length === 0) return type;
    return {
      ...type,
      params: type.params.map((param) => this.#resolve(param, isFinal, depth + 1)),
    };
  }

  /** Whether a value of type `from` can be used as `to`. On success, records the inferred types. */
  accepts(to: CelType, from: CelType): boolean {
    return this.acceptsAll([to], [from]);
  }

  acceptsAll(to: readonly CelType[], from: readonly CelType[]): boolean {
    const trial = new SubstitutionAttempt(this.#known, this.#budget);
    const fits = trial.fitsAll(to, from);
    if (!fits) trial.undo();
    return fits;
  }
}

/** Records the types that one check infers, so that they can be rolled back. */
class SubstitutionAttempt {
  readonly #known: Map<string, CelType>;
  readonly #undoLog: (readonly [string, CelType | undefined])[] = [];

  readonly #budget: TypeBudget;

  constructor(known: Map<string, CelType>, budget: TypeBudget) {
    this.#known = known;
    this.#budget = budget;
  }

  undo(): void {
    for (const [name, type] of this.#undoLog.toReversed()) {
      if (type) this.#known.set(name, type);
      else this.#known.delete(name);
    }
  }

  #bind(name: string, type: CelType): void {
    this.#undoLog.push([name, this.#known.get(name)]);
    this.#known.set(name, type);
  }

  fitsAll(to: readonly CelType[], from: readonly CelType[]): boolean {
    return to.length === from.length && to.every((type, i) => this.#fits(type, from[i] ?? DYN));
  }

  #fits(to: CelType, from: CelType): boolean {
    this.#budget.visit(from, 0);
    if (from.kind === "param") {
      const isKnown = this.#known.has(from.name);
      if (this.#tryBind(from, to)) return true;
      if (isKnown) return false;
    }
    if (to.kind === "param") return this.#tryBind(to, from);
    if (isDynOrError(to) || isDynOrError(from)) return true;
    if (to.kind === "null") return isNullable(from);
    if (from.kind === "null") return isNullable(to);
    if (to.kind === "type") return from.kind === "type";
    if (to.kind !== from.kind || to.name !== from.name) return false;
    return this.fitsAll(to.params, from.params);
  }

  /** Binds an unknown type to `type`, or to a more general type that accepts both. */
  #tryBind(unknown: CelType, type: CelType): boolean {
    if (isSameType(unknown, type)) return true;
    const known = this.#known.get(unknown.name);
    if (known) {
      if (isSameType(type, known)) return true;
      if (!this.#fits(type, known)) return false;
      const wider = mostGeneral(type, known);
      if (!this.#occursIn(unknown, wider)) this.#bind(unknown.name, wider);
      return true;
    }
    if (this.#occursIn(unknown, type)) return false;
    this.#bind(unknown.name, type);
    return true;
  }

  #occursIn(unknown: CelType, type: CelType, depth: number = 0): boolean {
    this.#budget.visit(type, depth);
    if (isSameType(unknown, type)) return true;
    const known = type.kind === "param" ? this.#known.get(type.name) : undefined;
    if (known) return this.#occursIn(unknown, known, depth + 1);
    return type.params.some((param) => this.#occursIn(unknown, param, depth + 1));
  }
}

function isDynOrError(type: CelType): boolean {
  return isDyn(type) || type.kind === "error";
}

const NULLABLE = new Set(["any", "duration", "null", "opaque", "struct", "timestamp"]);

function isNullable({ kind, isNullable: isWrapper }: CelType): boolean {
  return NULLABLE.has(kind) || isWrapper === true;
}

export function mostGeneral(a: CelType, b: CelType): CelType {
  return isLessSpecific(a, b) ? a : b;
}

function isLessSpecific(a: CelType, b: CelType): boolean {
  if (isDyn(a) || a.kind === "param") return true;
  if (isDyn(b) || b.kind === "param" || a.kind !== b.kind) return false;
  if (a.params.length === 0 || a.kind === "type") return a.kind === "type" || isSameType(a, b);
  return (
    a.name === b.name && a.params.every((param, i) => isLessSpecific(param, b.params[i] ?? DYN))
  );
}

/** Limits the work of type inference. Each `.map(x, {x: x})` doubles the size of a type. */
class TypeBudget {
  #visits = 0;

  /** Throws `ExpressionSyntaxError` above the limits. */
  visit(type: CelType, depth: number): void {
    if (type.params.length > 0) this.#visits++;
    if (this.#visits <= MAX_VISITS && depth <= MAX_DEPTH) return;
    throw new ExpressionSyntaxError(
      0,
      `expression has types that are too large: expected at most ${MAX_DEPTH} levels and ${MAX_VISITS} steps to check them`,
    );
  }
}
