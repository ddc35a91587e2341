/**
 * Recording and alerting rules in the format of Prometheus rule files. They only use metrics that
 * Sagong's own components serve, so they need no exporter. Job names matter only for targets
 * that are down. These have kube-prometheus' names, or `sagong-store`.
 */
import { BACKUP_GRACE_MS } from "@sagong/addons/annotations";
import {
  BACKUP_SECONDS_MAX,
  CERTIFICATE_DAYS_MIN,
  DISK_AVAILABLE_MIN,
  QUOTA_USED_MAX,
} from "../doctor/store-facts.ts";

export interface RuleGroup {
  readonly name: string;
  readonly rules: readonly (RecordingRule | AlertingRule)[];
}

export interface RecordingRule {
  readonly record: string;
  readonly expr: string;
}

export interface AlertingRule {
  readonly alert: string;
  readonly expr: string;
  /** `expr` must return a result for this long before the alert fires. */
  readonly for: string;
  readonly labels: { readonly severity: "critical" | "warning" };
  readonly annotations: { readonly summary: string; readonly description: string };
}

const STORE_IS_UP = 'up{job=~".*(sagong-store|etcd).*"}';

const STORE: RuleGroup = {
  name: "sagong-store",
  rules: [
    alert("SagongStoreDown", {
      expr: `max by (job) (${STORE_IS_UP}) == 0`,
      for: "1m",
      severity: "critical",
      summary: "No member of the store answers.",
      description:
        "Prometheus reaches no member of {{ $labels.job }}. Start the members, or check the network and Prometheus' certificate.",
    }),
    alert("SagongStoreMemberDown", {
      expr: `${STORE_IS_UP} == 0`,
      for: "3m",
      severity: "critical",
      summary: "A store member does not answer.",
      description:
        "{{ $labels.instance }} is down, frozen or cut off. Of three members, the loss of one more stops all writes.",
    }),
    alert("SagongStoreHasNoLeader", {
      expr: "etcd_server_has_leader == 0",
      for: "1m",
      severity: "critical",
      summary: "A store member has no leader, so it refuses writes.",
      description:
        "{{ $labels.instance }} sees no leader. Start the missing members, or check the network between them.",
    }),
    alert("SagongStoreMemberLost", {
      expr: "max by (job, Remote) (etcd_network_active_peers) == 0",
      for: "5m",
      severity: "critical",
      summary: "No store member has a connection to one of the others.",
      description:
        "Member {{ $labels.Remote }} is down or cut off. Of three members, the loss of one more stops all writes.",
    }),
    alert("SagongStoreLeaderChanges", {
      // A restart of three members changes the leader up to three times, and `increase` extrapolates.
      expr: "max by (job) (increase(etcd_server_leader_changes_seen_total[15m])) >= 4",
      for: "1m",
      severity: "warning",
      summary: "The store's leader changes often.",
      description:
        "{{ $labels.job }} has had {{ $value | humanize }} leaders in 15 minutes. Machines, disks or network are too slow for --election-timeout.",
    }),
    alert("SagongStoreWritesFail", {
      expr: "increase(etcd_server_proposals_failed_total[15m]) > 5",
      for: "1m",
      severity: "warning",
      summary: "Writes to the store end without an answer.",
      description:
        "On {{ $labels.instance }}, {{ $value | humanize }} writes in 15 minutes have timed out. `sagong doctor` checks the members.",
    }),
    alert("SagongStoreNearlyFull", {
      expr: `etcd_mvcc_db_total_size_in_bytes / etcd_server_quota_backend_bytes > ${QUOTA_USED_MAX}`,
      for: "10m",
      severity: "warning",
      summary: "The store is close to its quota.",
      description:
        "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of --quota-backend-bytes. At 100% it refuses writes.",
    }),
    alert("SagongStoreHeapNearlyFull", {
      expr: "sagong_store_heap_bytes / sagong_store_heap_limit_bytes > 0.8",
      for: "10m",
      severity: "warning",
      summary: "The store's leases are close to their limit on the heap.",
      description:
        "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of the limit. At 100% it refuses writes. --max-old-space-size in NODE_OPTIONS raises the limit.",
    }),
    alert("SagongStoreDiskStalled", {
      expr: "sagong_store_disk_stalled_seconds > 0",
      for: "1m",
      severity: "critical",
      summary: "A store member's disk does not finish its writes.",
      description:
        "On {{ $labels.instance }}, a write has taken {{ $value | humanizeDuration }} so far. The member cannot work until its disk does.",
    }),
    alert("SagongStoreDiskNearlyFull", {
      expr: `sagong_store_disk_available_bytes / sagong_store_disk_size_bytes < ${DISK_AVAILABLE_MIN}`,
      for: "10m",
      severity: "warning",
      summary: "A store member's disk is nearly full.",
      description:
        "{{ $labels.instance }} can use another {{ $value | humanizePercentage }} of its disk. Then it refuses writes.",
    }),
    alert("SagongStoreDiskFull", {
      expr: "sagong_store_disk_full == 1",
      for: "1m",
      severity: "critical",
      summary: "A store member's disk is full.",
      description:
        "{{ $labels.instance }} refuses writes, and stops when no space is left. Free space on its disk.",
    }),
    alert("SagongStoreDiskSlow", {
      expr: "histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m])) > 0.5",
      for: "10m",
      severity: "warning",
      summary: "The store's disk is slow, and every write waits for it.",
      description:
        "On {{ $labels.instance }}, one write in a hundred needs more than {{ $value | humanizeDuration }} to reach the disk.",
    }),
    alert("SagongStoreCertificateExpires", {
      expr: `sagong_store_certificate_expiration_timestamp_seconds - time() < ${CERTIFICATE_DAYS_MIN} * 86400`,
      for: "10m",
      severity: "warning",
      summary: "A store member's certificate expires soon.",
      description:
        "A certificate in {{ $labels.flag }} of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}. Replace the file. The member needs no restart.",
    }),
    alert("SagongStoreBackupLate", {
      expr: `time() - max by (job) (sagong_store_backup_timestamp_seconds) > ${BACKUP_SECONDS_MAX}`,
      for: "1m",
      severity: "critical",
      summary: "The store's continuous backup is late.",
      description:
        "The backup of {{ $labels.job }} ends {{ $value | humanizeDuration }} ago. `sagong kv backup` has stopped, or cannot write.",
    }),
  ],
};

const CONTROL_PLANE: RuleGroup = {
  name: "sagong-control-plane",
  rules: [
    {
      record: "job:apiserver_request_errors:ratio_rate5m",
      // The series for these codes do not exist until the first error.
      expr: '(sum by (job) (rate(apiserver_request_total{code=~"5.."}[5m])) or 0 * sum by (job) (rate(apiserver_request_total[5m]))) / sum by (job) (rate(apiserver_request_total[5m]))',
    },
    alert("SagongComponentDown", {
      expr: 'up{job=~"apiserver|coredns|kubelet|kube-(controller-manager|proxy|scheduler)"} == 0',
      for: "5m",
      severity: "critical",
      summary: "Prometheus cannot reach a component.",
      description: "{{ $labels.job }} at {{ $labels.instance }} does not answer.",
    }),
    alert("SagongApiServerErrors", {
      expr: "job:apiserver_request_errors:ratio_rate5m > 0.03",
      for: "10m",
      severity: "critical",
      summary: "The API server fails to answer requests.",
      description:
        "{{ $value | humanizePercentage }} of all requests end with a server error (status 5xx).",
    }),
    alert("SagongBackupFails", {
      expr: "sagong_backup_failures > 0",
      for: "1h",
      severity: "warning",
      summary: "A machine's automatic backups fail.",
      description:
        "{{ $labels.instance }} has failed {{ $value }} times since its last backup. The output of `sagong init` or `sagong join` there says why.",
    }),
    alert("SagongCertificateNotRenewed", {
      expr: "max by (namespace, secret) (sagong_acme_renewal_overdue_seconds) > 6 * 3600",
      for: "10m",
      severity: "warning",
      summary: "A site's certificate is not renewed.",
      description:
        "The certificate in secret {{ $labels.namespace }}/{{ $labels.secret }} should have been renewed {{ $value | humanizeDuration }} ago. `sagong why` for its ingress or gateway says why.",
    }),
    alert("SagongCertificateExpires", {
      expr: "min by (instance) ({__name__=~'kubelet_certificate_manager_(client|server)_ttl_seconds'}) < 14 * 86400",
      for: "1h",
      severity: "warning",
      summary: "A node's certificate expires soon.",
      description:
        "The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}. It should have been renewed a month before its end.",
    }),
  ],
};

const NODES: RuleGroup = {
  name: "sagong-nodes",
  rules: [
    {
      record: "instance:node_filesystem_used:ratio",
      expr: 'max by (instance) (container_fs_usage_bytes{id="/"} / container_fs_limit_bytes{id="/"})',
    },
    alert("SagongNodeNotReady", {
      expr: "sum by (zone) (node_collector_unhealthy_nodes_in_zone) > 0",
      for: "5m",
      severity: "warning",
      summary: "Nodes are not ready.",
      description:
        "{{ $value }} nodes are not ready. `kubectl get nodes` names them. Their pods move to other nodes.",
    }),
    alert("SagongNodeDiskNearlyFull", {
      expr: "instance:node_filesystem_used:ratio > 0.8",
      for: "10m",
      severity: "warning",
      summary: "A node's disk is nearly full.",
      description:
        "The disk of {{ $labels.instance }} is {{ $value | humanizePercentage }} full. The node evicts pods when less than 10% is free.",
    }),
    alert("SagongVolumeBackupFails", {
      expr: "sagong_volume_backup_failures > 0",
      for: "15m",
      severity: "warning",
      summary: "The backups of a volume fail.",
      description:
        "`sagong why pvc/{{ $labels.persistentvolumeclaim }} -n {{ $labels.namespace }}` gives the reason.",
    }),
    alert("SagongVolumeBackupOverdue", {
      expr: `time() - sagong_volume_backup_due_timestamp_seconds > ${BACKUP_GRACE_MS / 1_000}`,
      for: "5m",
      severity: "warning",
      summary: "The backup of a volume is overdue.",
      description:
        "The backup of {{ $labels.namespace }}/{{ $labels.persistentvolumeclaim }} was due {{ $value | humanizeDuration }} ago.",
    }),
    alert("SagongPodCrashes", {
      expr: "increase(sagong_container_restarts_total[15m]) > 2",
      for: "5m",
      severity: "warning",
      summary: "A pod's container crashes again and again.",
      description:
        "Container {{ $labels.container }} of pod {{ $labels.namespace }}/{{ $labels.pod }} restarts repeatedly. See `kubectl logs --previous`.",
    }),
  ],
};

export const RULE_GROUPS: readonly RuleGroup[] = [STORE, CONTROL_PLANE, NODES];

function alert(
  name: string,
  {
    expr,
    for: duration,
    severity,
    ...annotations
  }: Pick<AlertingRule, "expr" | "for"> & AlertingRule["labels"] & AlertingRule["annotations"],
): AlertingRule {
  return { alert: name, expr, for: duration, labels: { severity }, annotations };
}
