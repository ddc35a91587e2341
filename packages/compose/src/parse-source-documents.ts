/**
 * Parses a YAML or JSON file for an import, and keeps each scalar as its original text. Only code
 * that knows a field can decide whether `1.10` is a number. Pure.
 */
import { ObjectError, readDocuments } from "@sagong/client/objects";
import { type Alias, isAlias, isMap, isNode, isScalar, isSeq, visit, type YAMLMap } from "yaml";
import { ImportError } from "./source/import-error.ts";
import type { SourceDocument, SourcePath, SourceTree } from "./source/source-tree.ts";

/**
 * Maximum size of a document after its aliases are expanded. Nested aliases could expand to
 * gigabytes ("billion laughs").
 */
const MAX_EXPANDED = { values: 250_000, characters: 32 * 1024 * 1024, depth: 200 };

/** The documents that have content. Throws `ImportError`. */
export function parseSourceDocuments(text: string, source: string): readonly SourceDocument[] {
  return readDocuments(text, source, { version: "1.2", merge: true })
    .map((read) => {
      if (read instanceof ObjectError) throw new ImportError(read.message);
      return new AliasExpander(read).run();
    })
    .filter(({ tree }) => tree !== null);
}

type ReadDocument = Exclude<ReturnType<typeof readDocuments>[number], ObjectError>;

/** Expands the aliases and merge keys of one document. */
class AliasExpander {
  readonly #read: ReadDocument;
  readonly #targets = new Map<Alias, unknown>();
  readonly #replaced: SourcePath[] = [];
  readonly #unquoted: SourcePath[] = [];
  #values = 0;
  #characters = 0;

  constructor(read: ReadDocument) {
    this.#read = read;
    const anchors = new Map<string, unknown>();
    visit(read.document, {
      Node: (_key, node) => {
        if (isAlias(node)) this.#targets.set(node, anchors.get(node.source));
        else if (node.anchor !== undefined) anchors.set(node.anchor, node);
      },
    });
  }

  run(): SourceDocument {
    const tree = this.#expand(this.#read.document.contents, []);
    return { tree, replaced: this.#replaced, unquoted: this.#unquoted };
  }

  #expand(given: unknown, path: SourcePath): SourceTree {
    const node = this.#resolve(given);
    this.#count(path.length);
    if (tagOf(node) === "!override") this.#replaced.push(path);
    if (isSeq(node)) {
      return node.items
        .filter((item) => tagOf(this.#resolve(item)) !== "!reset")
        .map((item, index) => this.#expand(item, [...path, index]));
    }
    if (isMap(node)) {
      const members = [...this.#membersOf(node, path, path.length)];
      return Object.fromEntries(
        members.map(([key, value]) => [key, this.#expand(value, [...path, key])]),
      );
    }
    if (!isScalar(node) || node.value === null) return null;
    const isPlain = node.type === "PLAIN" && node.tag !== "tag:yaml.org,2002:str";
    if (isPlain) this.#unquoted.push(path);
    return this.#textOf(node);
  }

  /**
   * Returns the members of a map. The map's own members override merged ones, and earlier merges
   * override later ones.
   */
  #membersOf(map: YAMLMap, path: SourcePath, depth: number): ReadonlyMap<string, unknown> {
    const members = new Map<string, unknown>();
    for (const { key, value } of map.items) {
      this.#count(depth);
      const node = this.#resolve(value);
      if (!(isScalar(key) && key.type === "PLAIN" && key.source === "<<")) {
        const name = this.#textOf(this.#resolve(key));
        if (tagOf(node) === "!reset") this.#replaced.push([...path, name]);
        else members.set(name, node);
        continue;
      }
      for (const item of isSeq(node) ? node.items : [node]) {
        const merged = this.#resolve(item);
        if (!isMap(merged)) throw this.#error("the value of << must be a map, or a list of maps");
        for (const [name, member] of this.#membersOf(merged, path, depth + 1))
          if (!members.has(name)) members.set(name, member);
      }
    }
    return members;
  }

  #textOf(node: unknown): string {
    if (!isScalar(node)) throw this.#error("a key is a list or a map, expected a text");
    const text = typeof node.value === "string" ? node.value : (node.source ?? "");
    this.#characters += text.length;
    return text;
  }

  #resolve(node: unknown): unknown {
    return isAlias(node) ? this.#targets.get(node) : node;
  }

  #count(depth: number): void {
    if (depth > MAX_EXPANDED.depth)
      throw this.#error("an alias contains itself, or is nested too deep");
    if (++this.#values > MAX_EXPANDED.values || this.#characters > MAX_EXPANDED.characters) {
      throw this.#error(
        `with its aliases expanded, it has more than ${MAX_EXPANDED.values} keys and values or ${MAX_EXPANDED.characters} characters`,
      );
    }
  }

  #error(why: string): ImportError {
    return new ImportError(`cannot parse ${this.#read.source}: ${this.#read.place}: ${why}`);
  }
}

function tagOf(node: unknown): string | undefined {
  return isNode(node) ? node.tag : undefined;
}
