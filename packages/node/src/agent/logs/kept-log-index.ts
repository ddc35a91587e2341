/** Lists the kept logs of a node, and decides which of them exceed its limits. Pure. */

export interface KeptLog {
  readonly namespace: string;
  readonly file: string;
  readonly bytes: number;
  readonly keptAtMs: number;
}

export interface KeptLogLimits {
  /** Total of all logs. With 0, nothing is kept. */
  readonly maxBytes: number;
  readonly maxAgeMs: number;
}

interface NamespaceLogs {
  bytes: number;
  /** Keyed by file, the oldest first. */
  readonly logs: Map<string, KeptLog>;
}

/** One namespace may use this share of the total. */
const NAMESPACE_SHARE = 1 / 4;
/** A file takes whole blocks of the disk. This also limits the number of files. */
const BLOCK_BYTES = 4_096;

export class KeptLogIndex {
  readonly #limits: KeptLogLimits;
  readonly #namespaces = new Map<string, NamespaceLogs>();
  #bytes = 0;

  constructor(limits: KeptLogLimits) {
    this.#limits = limits;
  }

  has({ namespace, file }: Pick<KeptLog, "namespace" | "file">): boolean {
    return this.#namespaces.get(namespace)?.logs.has(file) ?? false;
  }

  /**
   * Adds the newest log, and returns the logs that must make room for it. If the node's total is
   * exceeded, the namespace that uses the most loses its oldest log.
   */
  add(log: KeptLog): readonly KeptLog[] {
    const { maxBytes } = this.#limits;
    this.#remove(log);
    const own = this.#namespaces.getOrInsertComputed(log.namespace, () => ({
      bytes: 0,
      logs: new Map(),
    }));
    own.logs.set(log.file, log);
    own.bytes += diskBytesOf(log);
    this.#bytes += diskBytesOf(log);
    const removed: KeptLog[] = [];
    while (own.bytes > maxBytes * NAMESPACE_SHARE) removed.push(...this.#removeOldest(own));
    while (this.#bytes > maxBytes) {
      const largest = [...this.#namespaces.values()].reduce((a, b) => (b.bytes > a.bytes ? b : a));
      removed.push(...this.#removeOldest(largest));
    }
    return removed;
  }

  /** Removes and returns the logs that are too old. */
  expire(nowMs: number): readonly KeptLog[] {
    const expired = [...this.#namespaces.values()]
      .flatMap(({ logs }) => [...logs.values()])
      .filter(({ keptAtMs }) => nowMs - keptAtMs > this.#limits.maxAgeMs);
    for (const log of expired) this.#remove(log);
    return expired;
  }

  #removeOldest({ logs }: NamespaceLogs): readonly KeptLog[] {
    const [oldest] = logs.values();
    if (oldest) this.#remove(oldest);
    return oldest ? [oldest] : [];
  }

  #remove({ namespace, file }: KeptLog): void {
    const own = this.#namespaces.get(namespace);
    const log = own?.logs.get(file);
    if (!own || !log) return;
    own.logs.delete(file);
    own.bytes -= diskBytesOf(log);
    this.#bytes -= diskBytesOf(log);
    if (own.logs.size === 0) this.#namespaces.delete(namespace);
  }
}

function diskBytesOf({ bytes }: KeptLog): number {
  return Math.ceil(bytes / BLOCK_BYTES) * BLOCK_BYTES;
}
