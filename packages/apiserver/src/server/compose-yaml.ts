/**
 * Turns the syntax tree of a YAML body into the library's nodes, in steps. The library composes a
 * document in one call. So the items of long block maps and block lists are cut out, and composed
 * as documents of their own. Aliases are resolved later, so the parts do not depend on each other.
 */
import type { Steps } from "@sagong/api";
import { KUBERNETES_YAML } from "@sagong/api/codec";
import { Composer, type CST, type Document, isCollection, type YAMLError } from "yaml";
import { type CutItems, YamlSyntaxError } from "./yaml-value.ts";

export interface ComposedYaml {
  readonly contents: unknown;
  readonly cutItems: CutItems;
  /** The first error in the text. */
  readonly error: YAMLError | undefined;
  /** Position of the second document, if the text has one. */
  readonly secondOffset: number | undefined;
}

type Block = CST.BlockMap | CST.BlockSequence;

/** Number of items in a part, including nested items. */
const PART_ITEMS = 1_000;

/** Composes the first document. Changes the tokens. `length` is the length of the text. */
export function* composeYaml(tokens: readonly CST.Token[], length: number): Steps<ComposedYaml> {
  const parts = new YamlChunker();
  // Directives change the meaning of tags and scalars. A part that is cut out would lose them.
  if (!tokens.some(({ type }) => type === "directive"))
    yield* parts.cutLargeBlocks(tokens.find((token) => token.type === "document")?.value);
  const [document, second] = parts.compose(tokens, length);
  const { cutItems, error } = parts;
  return { contents: document?.contents, cutItems, error, secondOffset: second?.range[0] };
}

class YamlChunker {
  readonly cutItems = new Map<CST.Token, unknown[]>();
  error: YAMLError | undefined;

  /**
   * Cuts parts out of the token and its nested blocks. Returns the number of items that are left.
   */
  *cutLargeBlocks(token: CST.Token | undefined): Steps<number> {
    if (token?.type === "flow-collection") return token.items.length;
    if (token?.type !== "block-map" && token?.type !== "block-seq") return 0;
    const { items } = token;
    let [start, count] = [0, 0];
    for (const [at, { value }] of items.entries()) {
      count += 1 + (yield* this.cutLargeBlocks(value));
      // The last item stays, because the library takes the position of the next key from it.
      if (count < PART_ITEMS || !value || at === items.length - 1) continue;
      this.#composePart(token, items.slice(start, at + 1));
      [start, count] = [at + 1, 0];
      yield;
    }
    items.splice(0, start);
    return count;
  }

  /** Returns the first two documents, and records the first one's error. */
  compose(tokens: readonly CST.Token[], length?: number): readonly (Document.Parsed | undefined)[] {
    const keepSourceTokens = this.cutItems.size > 0;
    const composer = new Composer({ ...KUBERNETES_YAML, keepSourceTokens });
    // The library creates an Error object for each mistake in the text, but only one is reported.
    // Building the stack traces would take most of the time.
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    try {
      const [document, second] = composer.compose(tokens, true, length);
      const [error] = document?.errors ?? [];
      if (error && error.pos[0] < (this.error?.pos[0] ?? Infinity)) this.error = error;
      return [document, second];
    } catch (error) {
      // The library is recursive, so deeply nested text can exhaust the stack.
      if (error instanceof RangeError) throw new YamlSyntaxError(`yaml: ${error.message}`);
      throw error;
    } finally {
      Error.stackTraceLimit = stackTraceLimit;
    }
  }

  /** Composes the block's next items, and moves the block's start past them. */
  #composePart(block: Block, items: Block["items"]): void {
    const value = { ...block, items } as Block; // The items come from this block.
    const [document] = this.compose([{ type: "document", offset: block.offset, start: [], value }]);
    const node = document?.contents;
    if (!isCollection(node)) return; // The library has reported an error.
    this.cutItems.getOrInsert(block, []).push(...node.items);
    block.offset = node.range[1];
  }
}
