/** Finds the object of a store key, and how much of its past one user may read. */
import type { ObjectKey, User } from "@sagong/api";
import { isReview } from "@sagong/api/kinds";
import { type KindDefinition, NAMESPACE } from "@sagong/api/kinds";
import { preferredVersions } from "@sagong/api/meta";
import type { Registry } from "../registry/registry.ts";

export interface KeyPlace extends ObjectKey {
  readonly kind: KindDefinition;
  /** The namespace to which the object belongs. A Namespace belongs to itself. */
  readonly scope: string | undefined;
}

export class ReadableKeys {
  readonly #registry: Registry;
  readonly #user: User;
  readonly #kindsByFolder: ReadonlyMap<string, KindDefinition>;
  readonly #firstVersions = new Map<string, Promise<number>>();

  constructor(registry: Registry, user: User) {
    this.#registry = registry;
    this.#user = user;
    const stored = registry.resources.filter((kind): kind is KindDefinition => !isReview(kind));
    this.#kindsByFolder = new Map(
      preferredVersions(stored).map((kind) => [kind.storage.folder, kind]),
    );
  }

  /** Undefined if the key's type is not served. */
  locate(key: string): KeyPlace | undefined {
    const words = key.split("/").slice(1);
    const kind =
      this.#kindsByFolder.get(words.slice(0, 2).join("/")) ??
      this.#kindsByFolder.get(words[0] ?? "");
    if (!kind) return undefined;
    const name = words.at(-1) ?? "";
    const namespace = kind.namespaced ? words.at(-2) : undefined;
    return { kind, namespace, name, scope: isNamespace(kind) ? name : namespace };
  }

  /** Infinity if the user may not list the object's type there. */
  firstReadableVersion(place: KeyPlace): Promise<number> {
    const question = `${place.kind.storage.folder} ${place.scope ?? ""}`;
    return this.#firstVersions.getOrInsertComputed(question, () => this.#decide(place));
  }

  async #decide({ kind, name, scope }: KeyPlace): Promise<number> {
    const { authorizer, visibleVersions } = this.#registry;
    const { group, version, resource } = kind;
    // A role in a namespace can allow reading the Namespace object, as in authorize.ts.
    const verb = isNamespace(kind) ? { verb: "get", name } : { verb: "list" };
    const access = { ...verb, group, version, resource, namespace: scope };
    if ((await authorizer.decide(this.#user, access)).verdict !== "allow") return Infinity;
    return visibleVersions.firstVisibleVersion(this.#user, access);
  }
}

function isNamespace({ storage }: KindDefinition): boolean {
  return storage.folder === NAMESPACE.storage.folder;
}
