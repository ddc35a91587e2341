/** Caches upstream responses for their TTL, up to 30 s, like CoreDNS. */
import { BoundedMap, type Clock } from "@sagong/base";
import { reduceTtls, ttlSeconds } from "./record-ttls.ts";

const LIFETIME_MAX_SECONDS = 30;
/**
 * Maximum number of responses. Together with their maximum size this limits the cache to 16 MiB.
 */
const ENTRIES_MAX = 4_096;
const MESSAGE_BYTES_MAX = 4_096;

export interface CacheCounts {
  readonly misses: number;
  /** Answers with records. */
  readonly success: { readonly hits: number; readonly entries: number };
  /** Negative answers: the name or its records do not exist. */
  readonly denial: { readonly hits: number; readonly entries: number };
}

interface Entry {
  readonly message: Buffer;
  readonly storedMs: number;
  readonly lifetimeMs: number;
}

export class AnswerCache {
  readonly #clock: Clock;
  readonly #entries = new BoundedMap<string, Entry>(ENTRIES_MAX);
  #misses = 0;
  readonly #hits = { success: 0, denial: 0 };

  constructor({ clock }: { readonly clock: Clock }) {
    this.#clock = clock;
  }

  /** The cached response with its remaining lifetime. */
  get(key: string): Buffer | undefined {
    const entry = this.#entries.get(key);
    const ageMs = entry ? this.#clock.monotonicMs() - entry.storedMs : 0;
    if (entry && ageMs < entry.lifetimeMs) {
      this.#hits[kindOf(entry.message)]++;
      return reduceTtls(entry.message, Math.floor(ageMs / 1000));
    }
    this.#misses++;
    this.#entries.delete(key);
    return undefined;
  }

  counts(): CacheCounts {
    const kinds = [...this.#entries.values()].map(({ message }) => kindOf(message));
    const denials = kinds.filter((kind) => kind === "denial").length;
    return {
      misses: this.#misses,
      success: { hits: this.#hits.success, entries: kinds.length - denials },
      denial: { hits: this.#hits.denial, entries: denials },
    };
  }

  put(key: string, message: Buffer): void {
    const seconds = Math.min(ttlSeconds(message) ?? 0, LIFETIME_MAX_SECONDS);
    if (seconds === 0 || message.length > MESSAGE_BYTES_MAX) return;
    const storedMs = this.#clock.monotonicMs();
    this.#entries.set(key, { message, storedMs, lifetimeMs: seconds * 1000 });
  }
}

/** Offsets in the header of a message (RFC 1035 §4.1.1). */
const FLAGS_AT = 2;
const ANSWERS_AT = 6;

function kindOf(message: Buffer): "success" | "denial" {
  const hasRecords = message.readUInt16BE(ANSWERS_AT) > 0;
  return hasRecords && (message.readUInt16BE(FLAGS_AT) & 15) === 0 ? "success" : "denial";
}
