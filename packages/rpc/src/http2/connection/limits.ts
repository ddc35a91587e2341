/**
 * Limits for the resources that one connection may use. Each limit stops a client that does
 * something without end. Attacks are named by the report that described them. RFC 9113 §10.5
 * requires such limits, and names ENHANCE_YOUR_CALM as the answer.
 */

/** A token bucket. Every frame of the kind takes a token. A frame without a token ends the connection. */
export interface TokenBucketLimits {
  /** Number of tokens at the start, which is also the maximum. */
  readonly burst: number;
  readonly perSecond: number;
  /** Tokens returned by each frame that does real work: a request, or a DATA frame in either direction. */
  readonly perWork: number;
}

export interface ConnectionLimits {
  /**
   * Maximum number of open streams: our SETTINGS_MAX_CONCURRENT_STREAMS. High, because each watch
   * is a long-lived stream.
   */
  readonly streamsMax: number;
  /** Maximum size of a decoded header list, counted as in RFC 9113 §6.5.2. A larger one is answered with 431. */
  readonly headerListBytesMax: number;
  /**
   * Maximum bytes of an encoded field block, and its maximum number of CONTINUATION frames. Without
   * these limits a block may never end (CONTINUATION flood, CVE-2024-27316; 0-length headers leak,
   * CVE-2019-9516). The limit above applies to the decoded list.
   */
  readonly fieldBlockBytesMax: number;
  readonly continuationFramesMax: number;
  /**
   * The initial flow-control windows for a stream and for the connection: the data that handlers
   * may leave unread. They grow on a long link (window-estimator.ts).
   */
  readonly streamWindow: number;
  readonly connectionWindow: number;
  /**
   * Bytes of frames that wait for the socket. Above this limit no more frames are created, and no
   * input is read. A client that sends requests without reading then fills its own windows, not our
   * memory (data dribble, CVE-2019-9511; internal data buffering, CVE-2019-9517; ping, settings and
   * reset floods, CVE-2019-9512, -9514, -9515).
   */
  readonly outputBytesMax: number;
  /** Bytes that one stream may have queued before its writer is told to wait. */
  readonly queuedBytesMax: number;
  /**
   * Limits streams that end with RST_STREAM before they are answered. Counts resets by the client
   * (rapid reset, CVE-2023-44487), and our resets after client errors (CVE-2025-8671). The limit is
   * high, because calls that miss their deadline are reset too.
   */
  readonly resets: TokenBucketLimits;
  /** SETTINGS frames. Each one affects every open stream (CVE-2019-9515). */
  readonly settings: TokenBucketLimits;
  /**
   * Frames without real work: PING (CVE-2019-9512), PRIORITY (CVE-2019-9513), WINDOW_UPDATE
   * (CVE-2019-9511), empty DATA (CVE-2019-9518), and frames of closed streams or unknown types.
   * Normal clients send some for each DATA frame: updates of both windows, and PINGs for
   * measurements.
   */
  readonly idleFrames: TokenBucketLimits;
  /** A separate limit for PINGs, if the peer must pause between them; see `pingLimits`. */
  readonly pings?: TokenBucketLimits | undefined;
}

/**
 * gRPC's rule for keepalives of clients: two early PINGs are tolerated, and the third ends the
 * connection. Any frame that does real work resets the count.
 */
export function pingLimits(pauseMs: number): TokenBucketLimits {
  return { burst: 3, perSecond: 1_000 / pauseMs, perWork: 3 };
}

export const DEFAULT_LIMITS: ConnectionLimits = {
  streamsMax: 20_000,
  headerListBytesMax: 64 * 1024,
  fieldBlockBytesMax: 64 * 1024,
  continuationFramesMax: 32,
  streamWindow: 256 * 1024,
  connectionWindow: 4 * 1024 * 1024,
  outputBytesMax: 1024 * 1024,
  queuedBytesMax: 64 * 1024,
  resets: { burst: 2_000, perSecond: 200, perWork: 0 },
  settings: { burst: 100, perSecond: 10, perWork: 0 },
  idleFrames: { burst: 10_000, perSecond: 1_000, perWork: 4 },
};
