/**
 * Converts a parsed YAML document to its JSON value. The library's own conversion searches the whole
 * document for each alias. Here an alias costs one lookup, and the expanded size has a limit.
 *
 * Maps and lists as keys are refused, like in Kubernetes' conversion to JSON. Their text form could
 * become extremely long, because each nested key is written within the outer one.
 */
import { MAX_BODY_VALUES, tooManyError } from "@sagong/api/limits";
import { compareText, isRecord } from "@sagong/base";
import {
  type CST,
  isAlias,
  isMap,
  isNode,
  isScalar,
  isSeq,
  type YAMLMap,
  type YAMLSeq,
} from "yaml";

/** The message begins with `yaml: `. */
export class YamlSyntaxError extends Error {
  override readonly name: string = "YamlSyntaxError";
}

export interface DuplicateKey {
  readonly key: unknown;
  /** Position in the text. */
  readonly offset: number;
}

/**
 * The first items of long collections, keyed by the collection's token. These items were composed
 * separately.
 */
export type CutItems = ReadonlyMap<CST.Token, readonly unknown[]>;

export class YamlConverter {
  readonly duplicates: DuplicateKey[] = [];
  /** For each anchor: its value, and how many values it contains once aliases are expanded. */
  readonly #anchors = new Map<string, { readonly value: unknown; readonly count: number }>();
  readonly #cutItems: CutItems;
  #count = 0;

  constructor(cutItems: CutItems) {
    this.#cutItems = cutItems;
  }

  /**
   * Keys are sorted, as in Kubernetes. Throws `YamlSyntaxError`, or `ApiError` if the size limit is
   * exceeded.
   */
  of(node: unknown): unknown {
    if (isAlias(node)) {
      const anchor = this.#anchors.get(node.source);
      // The message omits the name, which may be a password that begins with a star.
      if (!anchor) throw new YamlSyntaxError("yaml: an alias refers to an unknown anchor");
      this.#countValues(anchor.count);
      return anchor.value;
    }
    const before = this.#count;
    this.#countValues(1);
    const value = this.#convertContent(node);
    if (isNode(node) && node.anchor)
      this.#anchors.set(node.anchor, { value, count: this.#count - before });
    return value;
  }

  #convertContent(node: unknown): unknown {
    if (isMap(node)) return this.#convertMap(node);
    if (isSeq(node)) return this.#itemsOf(node).map((item) => this.of(item));
    return isScalar(node) ? node.value : null;
  }

  #itemsOf<T>({ srcToken, items }: Pick<YAMLSeq<T>, "items" | "srcToken">): readonly T[] {
    const cut = srcToken && this.#cutItems.get(srcToken);
    return cut ? [...(cut as readonly T[]), ...items] : items; // Both come from the same collection.
  }

  #convertMap(map: YAMLMap): unknown {
    const fields = new Map<string, unknown>();
    const seen = new Set<unknown>();
    for (const { key, value } of this.#itemsOf(map)) {
      if (!isScalar(key)) throw new YamlSyntaxError("yaml: a key is a collection or an alias");
      if (key.anchor) this.#anchors.set(key.anchor, { value: key.value, count: 1 });
      if (seen.has(key.value))
        this.duplicates.push({ key: key.value, offset: key.range?.[0] ?? 0 });
      seen.add(key.value);
      // The library reads the merge key `<<` as a symbol.
      if (typeof key.value === "symbol") applyMergeKey(fields, this.of(value));
      else fields.set(keyText(key.value), this.of(value));
    }
    const tree: Record<string, unknown> = {};
    for (const name of [...fields.keys()].toSorted(compareText)) tree[name] = fields.get(name);
    return tree;
  }

  #countValues(count: number): void {
    this.#count += count;
    if (this.#count > MAX_BODY_VALUES)
      throw tooManyError("the body with its aliases", MAX_BODY_VALUES, "values");
  }
}

/**
 * Merged fields replace earlier fields, as in go-yaml 2. If several maps are merged, the first map
 * wins.
 */
function applyMergeKey(fields: Map<string, unknown>, source: unknown): void {
  for (const map of Array.isArray(source) ? source.toReversed() : [source]) {
    if (!isRecord(map))
      throw new YamlSyntaxError("yaml: Merge sources must be maps or map aliases");
    for (const name of Object.keys(map)) fields.set(name, map[name]);
  }
}

function keyText(key: unknown): string {
  if (key === "__proto__") throw new YamlSyntaxError(`yaml: the key "__proto__" is not accepted`);
  return key === null ? "" : String(key as string | number | bigint | boolean); // The value of a scalar.
}
