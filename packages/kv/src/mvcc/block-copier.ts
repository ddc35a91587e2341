import { type BlockArena, UnfinishedBlock } from "./unfinished-block.ts";
import type { VersionBlock, VersionSource } from "./version-block.ts";

/**
 * Creates blocks from encoded versions. A copier must finish within one event loop turn, because
 * its arena is shared.
 */
export class BlockCopier {
  readonly #arena: BlockArena;
  readonly #blocks: VersionBlock[] = [];
  #open: UnfinishedBlock | undefined;

  constructor(arena: BlockArena) {
    this.#arena = arena;
  }

  add(source: VersionSource, position: number): void {
    const { length } = source.uncheckedAt(position);
    const revision = source.revisionAt(position);
    if (!this.#open?.hasRoom(revision.main, length)) {
      this.#close();
      this.#open = new UnfinishedBlock(this.#arena, revision, length);
    }
    this.#open.appendFrom(source, position);
  }

  finish(): VersionBlock[] {
    this.#close();
    return this.#blocks;
  }

  #close(): void {
    if (this.#open) this.#blocks.push(this.#open.finish());
    this.#open = undefined;
  }
}
