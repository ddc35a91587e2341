const NONE: ReadonlyMap<string, string> = new Map();

/**
 * Collects a write's client warnings and audit annotations. The collections are created on demand,
 * because the audit log reads them for every request and most requests have none.
 */
export class WarningsAndAnnotations {
  #warnings: Set<string> | undefined;
  #annotations: Map<string, string> | undefined;

  /** The warnings without duplicates. A retried write may add the same warning again. */
  get warnings(): readonly string[] {
    return [...(this.#warnings ?? [])];
  }

  get annotations(): ReadonlyMap<string, string> {
    return this.#annotations ?? NONE;
  }

  warn(text: string): void {
    (this.#warnings ??= new Set()).add(text);
  }

  annotate(key: string, value: string): void {
    (this.#annotations ??= new Map()).set(key, value);
  }
}
