/**
 * The types of one server. Built-in types are shared by all servers in a process. Custom resource
 * types are added and removed at run time.
 */
import { type FieldTypes, Schema, type TypeFacts } from "./schema.ts";

export class ServerSchema extends Schema {
  readonly #shared: Schema;
  readonly #own = new Map<string, TypeFacts>();

  constructor(shared: Schema) {
    super(shared.facts, {});
    this.#shared = shared;
  }

  /** Adds types, replacing types of the same name. Returns a function that removes them. */
  add(types: Readonly<Record<string, TypeFacts>>): () => void {
    const added = Object.entries(types);
    for (const [name, facts] of added) this.#own.set(name, facts);
    this.index([...this.#own]);
    return () => {
      for (const [name, facts] of added) if (this.#own.get(name) === facts) this.#own.delete(name);
      this.index([...this.#own]);
    };
  }

  override typeOf(name: string): TypeFacts | undefined {
    return this.#own.get(name) ?? this.#shared.typeOf(name);
  }

  override typeNameOf(kind: Parameters<Schema["typeNameOf"]>[0]): string | undefined {
    return super.typeNameOf(kind) ?? this.#shared.typeNameOf(kind);
  }

  /** The results for Kubernetes' own types are shared by all servers. */
  override fieldsLeadingTo(typeName: string, wanted?: ReadonlySet<string>): FieldTypes {
    return this.#own.has(typeName)
      ? super.fieldsLeadingTo(typeName, wanted)
      : this.#shared.fieldsLeadingTo(typeName, wanted);
  }
}
