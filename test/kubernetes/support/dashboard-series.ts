/**
 * Series used by the public dashboards and recording rules of kube-prometheus, kubernetes-mixin and
 * etcd's mixin. Each is listed with the labels used to select and group it. Failure and network
 * series are not listed, because a cluster may have none.
 */
const CADVISOR = 'job="kubelet",metrics_path="/metrics/cadvisor"';
const KUBELET = 'job="kubelet",metrics_path="/metrics"';
const API_SLI = 'job="apiserver",subresource!~"proxy|attach|log|exec|portforward"';

/** Every component has these, by job. */
const PROCESS = [
  "apiserver",
  "kube-controller-manager",
  "kube-etcd",
  "kube-proxy",
  "kube-scheduler",
  "kubelet",
].flatMap((job) =>
  ["process_cpu_seconds_total", "process_resident_memory_bytes"].map(
    (metric) => `${metric}{job="${job}"}`,
  ),
);

const BUILD = [
  "apiserver",
  "kube-controller-manager",
  "kube-proxy",
  "kube-scheduler",
  "kubelet",
].map((job) => `kubernetes_build_info{job="${job}",git_version=~"v1.+"}`);

const REST_CLIENT = ["kube-controller-manager", "kube-proxy", "kube-scheduler", "kubelet"].flatMap(
  (job) => [
    `rest_client_requests_total{job="${job}",code=~"2..",method!=""}`,
    `rest_client_request_duration_seconds_bucket{job="${job}",verb="GET"}`,
  ],
);

export const DASHBOARD_SERIES: Readonly<Record<string, readonly string[]>> = {
  "all components": [...PROCESS, ...BUILD, ...REST_CLIENT],
  etcd: [
    "etcd_server_has_leader",
    'grpc_server_started_total{grpc_type="unary"}',
    'grpc_server_started_total{grpc_service="etcdserverpb.Watch",grpc_type="bidi_stream"}',
    'grpc_server_handled_total{grpc_type="unary",grpc_code="OK"}',
    'grpc_server_handling_seconds_bucket{grpc_type="unary",grpc_method!=""}',
    "etcd_mvcc_db_total_size_in_bytes",
    "etcd_mvcc_db_total_size_in_use_in_bytes",
    "etcd_server_quota_backend_bytes",
    "etcd_disk_wal_fsync_duration_seconds_bucket",
    "etcd_disk_backend_commit_duration_seconds_bucket",
    "etcd_network_client_grpc_received_bytes_total",
    "etcd_network_client_grpc_sent_bytes_total",
    "etcd_network_peer_received_bytes_total",
    'etcd_network_peer_sent_bytes_total{To!=""}',
    'etcd_network_peer_sent_failures_total{To!=""}',
    'etcd_network_peer_round_trip_time_seconds_bucket{To!=""}',
    "etcd_server_leader_changes_seen_total",
    "etcd_server_proposals_failed_total",
    "etcd_server_proposals_pending",
    "etcd_server_proposals_committed_total",
    "etcd_server_proposals_applied_total",
  ],
  "API server": [
    'apiserver_client_certificate_expiration_seconds_bucket{job="apiserver"}',
    'apiserver_request_total{job="apiserver",verb=~"LIST|GET",code=~"2..",resource!=""}',
    'apiserver_request_total{job="apiserver",verb=~"POST|PUT|PATCH|DELETE",code=~"2.."}',
    `apiserver_request_sli_duration_seconds_bucket{${API_SLI},verb=~"LIST|GET",scope=~"resource|",le=~"1(\\\\.0)?"}`,
    `apiserver_request_sli_duration_seconds_bucket{${API_SLI},verb=~"LIST|GET",scope="namespace",le=~"5(\\\\.0)?"}`,
    `apiserver_request_sli_duration_seconds_bucket{${API_SLI},verb=~"LIST|GET",scope="cluster",le=~"30(\\\\.0)?"}`,
    `apiserver_request_sli_duration_seconds_count{${API_SLI},verb=~"POST|PUT|PATCH|DELETE"}`,
  ],
  "Controller Manager": [
    'workqueue_adds_total{job="kube-controller-manager",name!=""}',
    'workqueue_depth{job="kube-controller-manager",name!=""}',
    'workqueue_queue_duration_seconds_bucket{job="kube-controller-manager",name!=""}',
  ],
  Scheduler: [
    "scheduler_pod_scheduling_sli_duration_seconds_bucket",
    "scheduler_scheduling_algorithm_duration_seconds_bucket",
    "scheduler_scheduling_attempt_duration_seconds_bucket",
  ].map((metric) => `${metric}{job="kube-scheduler"}`),
  Proxy: [
    "kubeproxy_network_programming_duration_seconds_bucket",
    "kubeproxy_sync_proxy_rules_duration_seconds_bucket",
  ].map((metric) => `${metric}{job="kube-proxy"}`),
  Kubelet: [
    'kubelet_node_name{node!=""}',
    "kubelet_running_pods",
    'kubelet_running_containers{container_state="running"}',
    'kubelet_runtime_operations_total{operation_type!=""}',
    'kubelet_runtime_operations_errors_total{operation_type!=""}',
    'kubelet_runtime_operations_duration_seconds_bucket{operation_type!=""}',
    "kubelet_pod_start_duration_seconds_bucket",
    "kubelet_certificate_manager_client_ttl_seconds",
    "kubelet_certificate_manager_server_ttl_seconds",
  ].map(withKubeletLabels),
  "Persistent Volumes": [
    "available_bytes",
    "capacity_bytes",
    "used_bytes",
    "inodes",
    "inodes_free",
    "inodes_used",
  ].map((metric) => withKubeletLabels(`kubelet_volume_stats_${metric}{persistentvolumeclaim!=""}`)),
  "Compute Resources": [
    "container_cpu_usage_seconds_total",
    "container_cpu_cfs_periods_total",
    "container_cpu_cfs_throttled_periods_total",
    "container_memory_working_set_bytes",
    "container_memory_rss",
    "container_memory_cache",
  ].map((metric) => `${metric}{${CADVISOR},namespace!="",pod!="",container!="",image!=""}`),
  CoreDNS: [
    'coredns_dns_requests_total{proto!="",family!="",type!="",zone!=""}',
    'coredns_dns_responses_total{rcode!=""}',
    'coredns_dns_request_duration_seconds_bucket{zone!=""}',
    'coredns_dns_request_size_bytes_bucket{proto="udp"}',
    'coredns_dns_response_size_bytes_bucket{proto="udp"}',
    'coredns_cache_entries{type!=""}',
    'coredns_cache_hits_total{type!=""}',
    "coredns_cache_misses_total",
  ],
};

/** Adds the labels by which dashboards select the kubelet's own metrics. */
function withKubeletLabels(selector: string): string {
  const [metric = "", labels = "}"] = selector.split("{");
  return `${metric}{${KUBELET}${labels === "}" ? "" : ","}${labels}`;
}
