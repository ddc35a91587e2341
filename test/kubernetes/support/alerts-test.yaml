# Unit tests of the rules of `sagong alerts`, for `promtool test rules`.
rule_files: [sagong.rules.yml]
evaluation_interval: 1m
tests:
  - name: a healthy cluster
    interval: 1m
    input_series:
      - { series: 'up{job="kubelet", instance="a"}', values: 1x90 }
      - { series: 'etcd_server_has_leader{instance="a"}', values: 1x90 }
      - {
          series: 'etcd_network_active_peers{job="kube-etcd", instance="a", Remote="b"}',
          values: 1x90,
        }
      # One broken connection is no lost member.
      - {
          series: 'etcd_network_active_peers{job="kube-etcd", instance="c", Remote="b"}',
          values: 0x90,
        }
      - { series: 'etcd_mvcc_db_total_size_in_bytes{instance="a"}', values: 10x90 }
      - { series: 'sagong_store_disk_stalled_seconds{instance="a"}', values: 0x90 }
      - { series: 'sagong_store_disk_full{instance="a"}', values: 0x90 }
      - { series: 'up{job="sagong-store", instance="a"}', values: 1x90 }
      - { series: 'sagong_store_backup_timestamp_seconds{instance="a"}', values: 0+60x90 }
      # A member that is cut off knows only an old report.
      - { series: 'sagong_store_backup_timestamp_seconds{instance="c"}', values: 0x90 }
      # All members were restarted, one after another.
      - { series: 'etcd_server_leader_changes_seen_total{instance="a"}', values: 1x80 2 3 4x7 }
      - { series: 'etcd_server_quota_backend_bytes{instance="a"}', values: 100x90 }
      - {
          series: 'etcd_disk_wal_fsync_duration_seconds_bucket{instance="a", le="0.1"}',
          values: 0+10x90,
        }
      - {
          series: 'etcd_disk_wal_fsync_duration_seconds_bucket{instance="a", le="+Inf"}',
          values: 0+10x90,
        }
      - { series: 'apiserver_request_total{job="apiserver", code="200"}', values: 0+1000x90 }
      - { series: 'apiserver_request_total{job="apiserver", code="503"}', values: 0+1x90 }
      - {
          series: 'kubelet_certificate_manager_server_ttl_seconds{instance="a"}',
          values: 2000000-60x90,
        }
      - { series: 'node_collector_unhealthy_nodes_in_zone{zone=""}', values: 0x90 }
      - { series: 'sagong_backup_failures{instance="a"}', values: 0x90 }
      - { series: 'sagong_volume_backup_failures{instance="a"}', values: 0x90 }
      - { series: 'sagong_volume_backup_due_timestamp_seconds{instance="a"}', values: 3600x90 }
      - { series: 'sagong_acme_renewal_overdue_seconds{secret="web"}', values: 0+60x90 }
      - { series: 'container_fs_usage_bytes{instance="a", id="/"}', values: 50x90 }
      - { series: 'container_fs_limit_bytes{instance="a", id="/"}', values: 100x90 }
      # A container that was restarted long ago.
      - {
          series: 'sagong_container_restarts_total{namespace="shop", pod="web", container="main"}',
          values: 5x90,
        }
    promql_expr_test:
      - { expr: "ALERTS", eval_time: 90m, exp_samples: [] }
      - expr: "job:apiserver_request_errors:ratio_rate5m"
        eval_time: 90m
        exp_samples:
          [
            {
              labels: 'job:apiserver_request_errors:ratio_rate5m{job="apiserver"}',
              value: 9.99000999000999E-04,
            },
          ]

  - name: a cluster with every problem
    interval: 1m
    input_series:
      - { series: 'up{job="kubelet", instance="a"}', values: 0x90 }
      - { series: 'etcd_server_has_leader{instance="a"}', values: 0x90 }
      - {
          series: 'etcd_network_active_peers{job="kube-etcd", instance="a", Remote="b"}',
          values: 0x90,
        }
      - { series: 'etcd_mvcc_db_total_size_in_bytes{instance="a"}', values: 90x90 }
      - { series: 'sagong_store_disk_stalled_seconds{instance="a"}', values: 1+60x90 }
      - { series: 'sagong_store_disk_full{instance="a"}', values: 1x90 }
      - { series: 'sagong_store_disk_available_bytes{instance="a"}', values: 5x90 }
      - { series: 'sagong_store_disk_size_bytes{instance="a"}', values: 100x90 }
      - { series: 'up{job="kube-etcd", instance="a"}', values: 0x90 }
      - { series: 'sagong_store_backup_timestamp_seconds{instance="a"}', values: 0x90 }
      - {
          series: 'sagong_store_certificate_expiration_timestamp_seconds{instance="a"}',
          values: 86400x90,
        }
      - { series: 'etcd_server_leader_changes_seen_total{instance="a"}', values: 0+1x90 }
      - { series: 'etcd_server_proposals_failed_total{instance="a"}', values: 0+1x90 }
      - { series: 'sagong_store_heap_bytes{instance="a"}', values: 90x90 }
      - { series: 'sagong_store_heap_limit_bytes{instance="a"}', values: 100x90 }
      - { series: 'etcd_server_quota_backend_bytes{instance="a"}', values: 100x90 }
      - {
          series: 'etcd_disk_wal_fsync_duration_seconds_bucket{instance="a", le="0.512"}',
          values: 0+1x90,
        }
      - {
          series: 'etcd_disk_wal_fsync_duration_seconds_bucket{instance="a", le="1.024"}',
          values: 0+10x90,
        }
      - {
          series: 'etcd_disk_wal_fsync_duration_seconds_bucket{instance="a", le="+Inf"}',
          values: 0+10x90,
        }
      # The API server answers nothing but errors.
      - { series: 'apiserver_request_total{job="apiserver", code="500"}', values: 0+100x90 }
      - {
          series: 'kubelet_certificate_manager_server_ttl_seconds{instance="a"}',
          values: 1000000-60x90,
        }
      - { series: 'node_collector_unhealthy_nodes_in_zone{zone=""}', values: 1x90 }
      - { series: 'sagong_backup_failures{instance="a"}', values: 3x90 }
      - { series: 'sagong_volume_backup_failures{instance="a"}', values: 3x90 }
      - { series: 'sagong_volume_backup_due_timestamp_seconds{instance="a"}', values: -7200x90 }
      - { series: 'sagong_acme_renewal_overdue_seconds{secret="web"}', values: 86400+60x90 }
      - { series: 'container_fs_usage_bytes{instance="a", id="/"}', values: 90x90 }
      - { series: 'container_fs_limit_bytes{instance="a", id="/"}', values: 100x90 }
      # With the longest back-off, a container restarts every five minutes.
      - {
          series: 'sagong_container_restarts_total{namespace="shop", pod="web", container="main"}',
          values: 0 0 0 0 0 1 1 1 1 1 2 2 2 2 2 3 3 3 3 3 4 4 4 4 4 5 5 5 5 5 6 6 6 6 6 7 7 7 7 7 8 8 8 8 8 9 9 9 9 9 10 10 10 10 10 11 11 11 11 11 12 12 12 12 12 13 13 13 13 13 14 14 14 14 14 15 15 15 15 15 16 16 16 16 16 17 17 17 17 17 18,
        }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 90m
        exp_samples:
          - { labels: '{alertname="SagongApiServerErrors"}', value: 1 }
          - { labels: '{alertname="SagongBackupFails"}', value: 1 }
          - { labels: '{alertname="SagongCertificateExpires"}', value: 1 }
          - { labels: '{alertname="SagongCertificateNotRenewed"}', value: 1 }
          - { labels: '{alertname="SagongComponentDown"}', value: 1 }
          - { labels: '{alertname="SagongNodeDiskNearlyFull"}', value: 1 }
          - { labels: '{alertname="SagongNodeNotReady"}', value: 1 }
          - { labels: '{alertname="SagongPodCrashes"}', value: 1 }
          - { labels: '{alertname="SagongStoreBackupLate"}', value: 1 }
          - { labels: '{alertname="SagongStoreCertificateExpires"}', value: 1 }
          - { labels: '{alertname="SagongStoreDiskNearlyFull"}', value: 1 }
          - { labels: '{alertname="SagongStoreDown"}', value: 1 }
          - { labels: '{alertname="SagongStoreLeaderChanges"}', value: 1 }
          - { labels: '{alertname="SagongStoreMemberDown"}', value: 1 }
          - { labels: '{alertname="SagongStoreWritesFail"}', value: 1 }
          - { labels: '{alertname="SagongStoreDiskFull"}', value: 1 }
          - { labels: '{alertname="SagongStoreDiskSlow"}', value: 1 }
          - { labels: '{alertname="SagongStoreDiskStalled"}', value: 1 }
          - { labels: '{alertname="SagongStoreHasNoLeader"}', value: 1 }
          - { labels: '{alertname="SagongStoreHeapNearlyFull"}', value: 1 }
          - { labels: '{alertname="SagongStoreMemberLost"}', value: 1 }
          - { labels: '{alertname="SagongStoreNearlyFull"}', value: 1 }
          - { labels: '{alertname="SagongVolumeBackupFails"}', value: 1 }
          - { labels: '{alertname="SagongVolumeBackupOverdue"}', value: 1 }
