/**
 * The currently served kinds. Custom resources are added and removed at run time. Discovery,
 * OpenAPI and the object caches therefore listen for changes to the catalogue.
 */
import { BUILT_IN_KINDS } from "./kinds/built-in-kinds.ts";
import type { KindDefinition, UnstoredDefinition } from "./kinds/kind-definition.ts";
import { apiVersionOf } from "./resource.ts";
import { ADDED_GROUPS } from "./resources.ts";

export type ServedDefinition = KindDefinition | UnstoredDefinition;

/** Identifies one resource of one version. */
export interface ResourceIdentity {
  readonly group: string;
  readonly version: string;
  readonly resource: string;
}

export interface CatalogueChange {
  readonly added: readonly ServedDefinition[];
  readonly removed: readonly ServedDefinition[];
}

export class ResourceCatalogue {
  /** Ordered by the time at which each kind was first added. Replacing a kind keeps its position. */
  readonly #byName: Map<string, ServedDefinition>;
  readonly #listeners = new Set<(change: CatalogueChange) => void>();
  readonly #hidden = new WeakSet<ServedDefinition>();
  #whole: Promise<void> | undefined;

  constructor(definitions: readonly ServedDefinition[] = BUILT_IN_KINDS) {
    this.#byName = new Map(definitions.map((definition) => [nameOf(definition), definition]));
  }

  get all(): readonly ServedDefinition[] {
    return [...this.#byName.values()];
  }

  /** The kinds that discovery and OpenAPI show. */
  get listed(): readonly ServedDefinition[] {
    return this.all.filter((kind) => !kind.isUnlisted && !this.#hidden.has(kind));
  }

  /** Hides a served kind from discovery and OpenAPI, or shows it again. */
  setHidden(kind: ServedDefinition, isHidden: boolean): void {
    if (this.#hidden.has(kind) === isHidden) return;
    if (isHidden) this.#hidden.add(kind);
    else this.#hidden.delete(kind);
    this.#notify({ added: [kind], removed: [] });
  }

  find(identity: ResourceIdentity): ServedDefinition | undefined {
    // An announced definition may replace the built-in kind, which would drop its fields in a write.
    if (this.#whole && ADDED_GROUPS.has(identity.group)) return undefined;
    return this.#byName.get(nameOf(identity));
  }

  /** Serves the kind from now on. Replaces a kind with the same name. */
  add(definition: ServedDefinition): void {
    const before = this.#byName.get(nameOf(definition));
    this.#byName.set(nameOf(definition), definition);
    this.#notify({ added: [definition], removed: before ? [before] : [] });
  }

  remove(identity: ResourceIdentity): void {
    const removed = this.#byName.get(nameOf(identity));
    if (!removed) return;
    this.#byName.delete(nameOf(identity));
    this.#notify({ added: [], removed: [removed] });
  }

  /**
   * Announces that more kinds will be added. When `come` resolves, the catalogue has all kinds from
   * the server's previous run.
   */
  expect(come: Promise<void>): void {
    const whole = come.then(() => {
      if (this.#whole === whole) this.#whole = undefined;
    });
    this.#whole = whole;
  }

  /** Resolves when the announced kinds are in the catalogue. Undefined if none are announced. */
  get whole(): Promise<void> | undefined {
    return this.#whole;
  }

  /** Calls `listener` after every change. Returns a function that removes the listener. */
  onChange(listener: (change: CatalogueChange) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  #notify(change: CatalogueChange): void {
    for (const listener of this.#listeners) listener(change);
  }
}

function nameOf(identity: ResourceIdentity): string {
  return `${apiVersionOf(identity)}/${identity.resource}`;
}
