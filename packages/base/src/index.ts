// Versions
export {
  checkOptions,
  checkSelectors,
  checkString,
  type OptionNames,
  unknownOptionMessage,
} from "./known-options.ts";
export {
  ETCD_API_VERSION,
  KUBERNETES_VERSION,
  NODE_MAJOR_MIN,
  SAGONG_BUILD,
  SAGONG_COMMIT,
  SAGONG_SHORT_COMMIT,
  SAGONG_VERSION,
} from "./versions.ts";
// Programmer errors
export { AssertionError, assert, assertDefined, unreachable } from "./assert.ts";
// Time and randomness, as parameters
export { type Clock, delay, sleep, type Timer, untilNextPeriod, VirtualClock } from "./clock.ts";
export { untilAborted } from "./until-aborted.ts";
export { reportSlowWait } from "./report-slow-wait.ts";
export { Backoff, backoffMs, type BackoffPolicy } from "./backoff.ts";
export { type Random, randomBelow, randomFraction, randomId, seededRandom } from "./random.ts";
// Ports
export { browserPortOf } from "./browser-port.ts";
// Bytes
export { describeLostBytes } from "./describe-lost-bytes.ts";
export { hashText } from "./hash-text.ts";
export { BoundedMap } from "./bounded-map.ts";
export {
  compareBytes,
  totalByteLength,
  concatBytes,
  decodeUtf8,
  EMPTY_BYTES,
  encodeUtf8,
  equalBytes,
  prefixEnd,
  startsWithBytes,
  uninitializedBytes,
} from "./bytes.ts";
export { crc32c } from "./crc32c.ts";
// Text
export { stringOrEmpty } from "./string-or-empty.ts";
export { internText } from "./intern-text.ts";
export { compareText } from "./compare-text.ts";
export { errorCauseLines } from "./cause-lines.ts";
export { createSecretMask } from "./mask-secrets.ts";
export { naturalOrder } from "./natural-order.ts";
export { didYouMean, similarNames } from "./similar-names.ts";
export { joinComponents, splitComponents } from "./component-arguments.ts";
export { escapeKeepingColours, escapeLine, escapeText } from "./terminal-text.ts";
export { shellQuoted, quoteIfNeeded } from "./shell-word.ts";
export { parseGoBoolean } from "./go-boolean.ts";
export { parseDurationMs, parseDurationNs, parsePeriodMs } from "./go-duration.ts";
export { formatCount } from "./counted.ts";
export { hostAndPort, urlHost } from "./host-and-port.ts";
// Objects and collections
export { isError } from "./is-error.ts";
export { isPromise } from "./is-promise.ts";
export { isRecord, recordOrEmpty } from "./is-record.ts";
export { jsonBrackets } from "./json-brackets.ts";
export { limitJsonDepth } from "./limit-json-depth.ts";
export { tryParseJson } from "./try-parse-json.ts";
export { addToGroup } from "./add-to-group.ts";
export { omitUndefined } from "./omit-undefined.ts";
export { pushAll } from "./push-all.ts";
export { MinHeap } from "./min-heap.ts";
// System errors
export { hasCode, ifExists, ifExistsSync, ignoreCodes } from "./error-code.ts";
// Local HTTP ports
export { websiteRefusal } from "./website-refusal.ts";
// Disk space
export { type DiskReserve, bytesNeededToResume, reserveBytesOf } from "./disk-reserve.ts";
// Maps for short-lived entries
export { HighChurnMap } from "./busy-map.ts";
// Future values without a microtask
export { type Consumer, Deferred, type Tap } from "./deferred.ts";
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
} from "./logger.ts";
export { TaskGroup } from "./task-group.ts";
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
} from "./metrics.ts";
export { KeyMutex } from "./key-mutex.ts";
export { Mutex } from "./mutex.ts";
export { type CallObserver, measureCalls, type MethodLabels } from "./measure-calls.ts";
export { HealthMetrics } from "./health-metrics.ts";
export { heapFlags } from "./heap-policy.ts";
export { humanBytes } from "./human-bytes.ts";
