/**
 * Estimates the receive window that a link needs. A sender moves at most one window per round trip,
 * so the window must exceed bandwidth times delay. A probe measures this product: it counts the
 * bytes that are consumed between a PING and its answer.
 *
 * E1 a PING only follows new data. gRPC's servers count other PINGs, and close the connection.
 * E2 the delay is that of the fastest probe. On a full link the answer waits behind a whole window
 *    of data, so every probe would ask for more.
 * E3 the window never shrinks.
 */

/** Enough for 670 Mbit/s with a round trip of 200 ms. */
const STREAM_WINDOW_MAX = 16 * 1024 * 1024;
/** The bytes that arrive between two probes. A connection with little traffic sends no PING. */
const PROBE_AFTER_BYTES = 64 * 1024;
/** Minimum time from one probe's start to the next. */
const PROBE_INTERVAL_MS = 20;
/** The initial window is enough for shorter round trips. */
const ROUND_TRIP_MIN_MS = 1;
/** The window's size in round trips. It stays ahead of TCP, which doubles in each one. */
const HEADROOM = 4;
/** Smaller steps are not worth their frames. */
const GROWTH_MIN = 1.5;
/** A rate below this share of the best one shows that the link has changed. */
const SLOWER = 0.5;

export class WindowEstimator {
  /** The window that one stream needs to fill the link. */
  windowBytes: number;
  /** Set while a PING waits for its answer. */
  #probeStartedMs: number | undefined;
  #nextProbeMs = Number.NEGATIVE_INFINITY;
  #arrivedBytes = 0;
  #consumedBytes = 0;
  /** The best results since the link last changed. The rate is in bytes per millisecond. */
  #rate = 0;
  #roundTripMs = Number.POSITIVE_INFINITY;

  constructor(initialBytes: number) {
    this.windowBytes = initialBytes;
  }

  /** Counts received content. Returns true if a probe has begun: the caller must send a PING. */
  onArrived(bytes: number, nowMs: number): boolean {
    if (this.#probeStartedMs !== undefined || this.windowBytes >= STREAM_WINDOW_MAX) return false;
    this.#arrivedBytes += bytes;
    if (this.#arrivedBytes < PROBE_AFTER_BYTES || nowMs < this.#nextProbeMs) return false;
    this.#probeStartedMs = nowMs;
    this.#nextProbeMs = nowMs + PROBE_INTERVAL_MS;
    this.#arrivedBytes = 0;
    this.#consumedBytes = 0;
    return true;
  }

  /** Counts consumed content. A larger window would not help a slow reader. */
  onConsumed(bytes: number): void {
    this.#consumedBytes += bytes;
  }

  /** Ends the probe. Returns true if `windowBytes` has grown. */
  onAnswer(nowMs: number): boolean {
    const roundTripMs = nowMs - (this.#probeStartedMs ?? nowMs);
    this.#probeStartedMs = undefined;
    const enoughBytes = GROWTH_MIN * this.windowBytes;
    if (roundTripMs < ROUND_TRIP_MIN_MS || HEADROOM * this.#consumedBytes < enoughBytes)
      return false;
    const rate = this.#consumedBytes / roundTripMs;
    const hasChanged = rate < SLOWER * this.#rate;
    this.#rate = hasChanged ? rate : Math.max(this.#rate, rate);
    this.#roundTripMs = hasChanged ? roundTripMs : Math.min(this.#roundTripMs, roundTripMs);
    const wantedBytes = Math.round(HEADROOM * rate * this.#roundTripMs);
    if (wantedBytes < enoughBytes) return false;
    this.windowBytes = Math.min(wantedBytes, STREAM_WINDOW_MAX);
    return true;
  }
}
