// Versions
export {
  ETCD_API_VERSION,
  KUBERNETES_VERSION,
  NODE_MAJOR_MIN,
  SAGONG_BUILD,
  SAGONG_COMMIT,
  SAGONG_SHORT_COMMIT,
  SAGONG_VERSION,
} from "./versions.js";
// Programmer errors
export { AssertionError, assert, assertDefined, unreachable } from "./assert.js";
// Time and randomness, as parameters
export {
  type AbortSignalLike,
  type Clock,
  delay,
  sleep,
  type Timer,
  untilNextPeriod,
  VirtualClock,
} from "./clock.js";
export { untilAborted } from "./until-aborted.js";
export { reportSlowWait } from "./report-slow-wait.js";
export { Backoff, backoffMs, type BackoffPolicy } from "./backoff.js";
export { type Random, randomBelow, randomFraction, randomId, seededRandom } from "./random.js";
// Ports
export { browserPortOf } from "./browser-port.js";
// Bytes
export { hashText } from "./hash-text.js";
export {
  compareBytes,
  totalByteLength,
  concatBytes,
  decodeUtf8,
  EMPTY_BYTES,
  encodeUtf8,
  equalBytes,
  fromHex,
  prefixEnd,
  startsWithBytes,
  toHex,
  uninitializedBytes,
} from "./bytes.js";
export { crc32c } from "./crc32c.js";
// Text
export { stringOrEmpty } from "./string-or-empty.js";
export { internText } from "./intern-text.js";
export { compareText } from "./compare-text.js";
export { errorCauseLines } from "./cause-lines.js";
export { createSecretMask } from "./mask-secrets.js";
export { naturalOrder } from "./natural-order.js";
export { didYouMean, similarNames } from "./similar-names.js";
export { joinComponents, splitComponents } from "./component-arguments.js";
export { escapeKeepingColours, escapeLine, escapeText } from "./terminal-text.js";
export { shellQuoted, quoteIfNeeded } from "./shell-word.js";
export { parseGoBoolean } from "./go-boolean.js";
export { parseDurationMs, parsePeriodMs } from "./go-duration.js";
export { formatCount } from "./counted.js";
export { hostAndPort, urlHost } from "./host-and-port.js";
// Objects and collections
export { isError } from "./is-error.js";
export { isPromise } from "./is-promise.js";
export { isRecord, recordOrEmpty } from "./is-record.js";
export { jsonBrackets } from "./json-brackets.js";
export { limitJsonDepth } from "./limit-json-depth.js";
export { addToGroup } from "./add-to-group.js";
export { pushAll } from "./push-all.js";
export { MinHeap } from "./min-heap.js";
// System errors
export { hasCode } from "./error-code.js";
// Local HTTP ports
export { websiteRefusal } from "./website-refusal.js";
// Disk space
export { type DiskReserve, bytesNeededToResume, reserveBytesOf } from "./disk-reserve.js";
// Decoding of text files
export { decodeText } from "./decode-text.js";
// Maps for short-lived entries
export { HighChurnMap } from "./busy-map.js";
// Future values without a microtask
export { type Consumer, Deferred, type Tap } from "./deferred.js";
// Logs and background tasks
export {
  createLogger,
  errorText,
  LOG_LEVELS,
  type Logger,
  type LogLevel,
  type LogRecord,
  type LogValue,
  silentLogger,
} from "./logger.js";
export { TaskGroup } from "./task-group.js";
// Metrics for Prometheus
export {
  type Counter,
  exponentialBuckets,
  type Gauge,
  type Histogram,
  type Labels,
  type MetricOptions,
  MetricsRegistry,
  PROMETHEUS_TEXT,
} from "./metrics.js";
export { KeyMutex } from "./key-mutex.js";
export { Mutex } from "./mutex.js";
export { type CallObserver, measureCalls, type MethodLabels } from "./measure-calls.js";
export { HealthMetrics } from "./health-metrics.js";
export { heapFlags } from "./heap-policy.js";
export { humanBytes } from "./human-bytes.js";
