/** The flags of kube-apiserver that have no effect in Sagong. Pure. */

export interface SeparatedFlags {
  /** The words for the parser of `sagong apiserver`. */
  readonly known: readonly string[];
  /** The flags without effect, as `--name` or `--name=value`. */
  readonly ignored: readonly string[];
  /** The ignored flags that ask for a protection. A real server must not start with them. */
  readonly protective: readonly string[];
}

/** Flags that need no value. A value follows only after `=`. */
const SWITCHES = `aggregator-reject-forwarding-redirect audit-log-batch-throttle-enable
  audit-log-truncate-enabled audit-webhook-batch-throttle-enable audit-webhook-truncate-enabled
  contention-profiling disable-http2-serving emulation-forward-compatible enable-aggregator-routing
  enable-garbage-collector enable-logs-handler log-json-split-stream log-text-split-stream
  permit-address-sharing permit-port-sharing profiling runtime-config-emulation-forward-compatible
  shutdown-send-retry-after watch-cache`;

const WITH_VALUE = `admission-control allow-metric-labels allow-metric-labels-manifest
  apiserver-count audit-log-batch-buffer-size audit-log-batch-max-size audit-log-batch-max-wait
  audit-log-batch-throttle-burst audit-log-batch-throttle-qps audit-log-format audit-log-mode
  audit-log-truncate-max-batch-size audit-log-truncate-max-event-size audit-log-version
  audit-webhook-batch-throttle-burst audit-webhook-batch-throttle-qps audit-webhook-mode
  audit-webhook-truncate-max-batch-size audit-webhook-truncate-max-event-size audit-webhook-version
  authorization-policy-file coordinated-leadership-lease-duration
  coordinated-leadership-renew-deadline coordinated-leadership-retry-period cors-allowed-origins
  debug-socket-path default-not-ready-toleration-seconds default-unreachable-toleration-seconds
  default-watch-cache-size delete-collection-workers disabled-metrics egress-selector-config-file
  endpoint-reconciler-type etcd-count-metric-poll-period
  etcd-db-metric-poll-interval etcd-healthcheck-timeout etcd-prefix etcd-readycheck-timeout
  etcd-servers-overrides event-ttl external-hostname feature-gates goaway-chance
  http2-max-streams-per-connection kubelet-client-certificate kubelet-client-key
  kubelet-preferred-address-types kubelet-timeout kubernetes-service-node-port
  lease-reuse-duration-seconds livez-grace-period log-flush-frequency log-json-info-buffer-size
  log-text-info-buffer-size logging-format max-connection-bytes-per-sec min-compatibility-version
  min-request-timeout peer-advertise-ip peer-advertise-port peer-ca-file
  service-account-signing-endpoint show-hidden-metrics-for-version shutdown-delay-duration
  shutdown-watch-termination-grace-period storage-backend storage-initialization-timeout
  strict-transport-security-directives tls-cipher-suites tls-sni-cert-key tracing-config-file
  vmodule watch-cache-sizes`;

/** Earlier builds started with every `--emulated-version`. These releases still have no effect. */
const NOT_EMULATED = /^(?:kube=)?v?1\.3[1-3](?:\.0)?$/;

const ANY = /./;
const NOT_ZERO = /[^0]/;
/** Flags that protect something, with the values that ask for the protection. */
const PROTECTIVE: Readonly<Record<string, RegExp>> = {
  "admission-control": ANY,
  "audit-log-mode": /^blocking-strict$/,
  "audit-webhook-mode": /^blocking/,
  "authorization-policy-file": ANY,
  "disable-http2-serving": /^(?:1|t|true)$/i,
  "egress-selector-config-file": ANY,
  // Another prefix keeps two clusters in one store apart.
  "etcd-prefix": /^(?!\/registry\/?$)/,
  "etcd-servers-overrides": ANY,
  "http2-max-streams-per-connection": NOT_ZERO,
  "max-connection-bytes-per-sec": NOT_ZERO,
  "service-account-signing-endpoint": ANY,
  "strict-transport-security-directives": ANY,
  "tls-cipher-suites": ANY,
  "tls-sni-cert-key": ANY,
};

/** A flag that lacks its value stays among the known words, so that the parser refuses it. */
export function separateIgnoredFlags(args: readonly string[]): SeparatedFlags {
  const [switches, withValue] = [SWITCHES.split(/\s+/), WITH_VALUE.split(/\s+/)];
  const known: string[] = [];
  const ignored: string[] = [];
  const protective: string[] = [];
  const rest = [...args];
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const [, name = "", attached] = /^--([^=]+)(?:=(.*))?$/s.exec(word) ?? [];
    const isNotEmulated =
      name === "emulated-version" && NOT_EMULATED.test(attached ?? rest[0] ?? "");
    const takesValue = isNotEmulated || withValue.includes(name);
    const value = attached ?? (takesValue ? rest.shift() : undefined);
    if (takesValue ? value === undefined : !switches.includes(name)) {
      known.push(word);
      continue;
    }
    const flag = value === undefined ? word : `--${name}=${value}`;
    ignored.push(flag);
    if (PROTECTIVE[name]?.test(value ?? "true")) protective.push(flag);
  }
  return { known, ignored, protective };
}
