/**
 * A cache of limited size for data that can be read again. Items wait in a queue. An item that was
 * used since it joined the queue gets a second turn.
 */

export interface CachedItem {
  /** The memory that the item takes. It must not change while the item is cached. */
  readonly cachedBytes: number;
  isUsed: boolean;
  /** Called when the item has left the cache to make room. */
  onEvicted?(): void;
}

export class PageCache<Key, Item extends CachedItem> {
  readonly #items = new Map<Key, Item>();
  #bytesMax: number;
  #bytes = 0;
  /** The head of the queue. A new iterator would have to skip all removed entries each time. */
  #head: Iterator<[Key, Item], undefined> | undefined;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  get isEmpty(): boolean {
    return this.#items.size === 0;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Takes effect at the next `set`. */
  resize(bytesMax: number): void {
    this.#bytesMax = bytesMax;
  }

  get(key: Key): Item | undefined {
    const item = this.#items.get(key);
    if (item) item.isUsed = true;
    return item;
  }

  set(key: Key, item: Item): void {
    this.delete(key);
    this.#items.set(key, item);
    this.#bytes += item.cachedBytes;
    while (this.#bytes > this.#bytesMax) this.#advance();
  }

  delete(key: Key): void {
    const item = this.#items.get(key);
    if (!item) return;
    this.#items.delete(key);
    this.#bytes -= item.cachedBytes;
    // An idle iterator would keep all earlier tables of the map alive.
    this.#head = undefined;
  }

  deleteWhere(isObsolete: (item: Item) => boolean): void {
    for (const [key, item] of this.#items) if (isObsolete(item)) this.delete(key);
  }

  #advance(): void {
    this.#head ??= this.#items.entries();
    const { value } = this.#head.next();
    if (!value) {
      this.#head = undefined;
      return;
    }
    const [key, item] = value;
    this.#items.delete(key);
    if (item.isUsed) {
      item.isUsed = false;
      this.#items.set(key, item);
      return;
    }
    this.#bytes -= item.cachedBytes;
    item.onEvicted?.();
  }
}
