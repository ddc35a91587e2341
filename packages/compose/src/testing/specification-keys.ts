/**
 * Every key of the Compose specification, each with a value that should have an effect. A group
 * gives the path of a map (`web` is short for `services.web`) and the map's `keys`. `with` holds
 * other values that those keys need.
 */
export const SPECIFICATION_KEYS = `
- at: ""
  keys: {version: "3.8", name: other, include: [other.yaml], services: {web: {image: b}},
    models: {m: {model: a}}, networks: {n: {}}, volumes: {data: {name: a}},
    secrets: {s: {file: b.txt}}, configs: {c: {file: b.txt}}, jobs: {j: {image: a}}}
  with: {networks.n.internal: true, web.networks: [n], web.volumes: ["data:/v"],
    web.secrets: [s], web.configs: [c]}
- at: include.0
  with: {include.0.path: other.yaml}
  keys: {path: sub/other.yaml, env_file: a.env, project_directory: sub}
- at: models.m
  keys: {name: a, model: a, context_size: 1, runtime_flags: [a]}
- at: networks.n
  with: {web.networks: [n]}
  keys: {name: a, driver: macvlan, driver_opts: {a: b}, ipam: {driver: a}, external: true, internal: true,
    enable_ipv4: false, enable_ipv6: true, attachable: true, labels: {a: b}}
- at: networks.n.ipam
  with: {web.networks: [n]}
  keys: {driver: a, config: [{subnet: 10.0.0.0/24}], options: {a: b}}
- at: networks.n.ipam.config.0
  with: {web.networks: [n]}
  keys: {subnet: 10.0.0.0/24, ip_range: 10.0.0.0/25, gateway: 10.0.0.1, aux_addresses: {a: 10.0.0.2}}
- {at: networks.n.external, with: {web.networks: [n]}, keys: {name: a}}
- at: volumes.data
  with: {web.volumes: ["data:/v"]}
  keys: {name: a, driver: a, driver_opts: {type: cifs, device: //a/b}, external: true, labels: {a: b}}
- {at: volumes.data.external, with: {web.volumes: ["data:/v"]}, keys: {name: a}}
- at: secrets.s
  with: {web.secrets: [s]}
  keys: {name: a, environment: SET, file: b.txt, labels: {a: b}, driver: a,
    driver_opts: {a: b}, template_driver: golang}
- {at: secrets.s, with: {web.secrets: [s], secrets.s: {}}, keys: {external: {name: a}}}
- {at: secrets.s.external, with: {web.secrets: [s], secrets.s: {}}, keys: {name: a}}
- at: configs.c
  with: {web.configs: [c]}
  keys: {name: a, content: b, environment: SET, file: b.txt, labels: {a: b},
    template_driver: golang}
- {at: configs.c, with: {web.configs: [c], configs.c: {}}, keys: {external: {name: a}}}
- {at: configs.c.external, with: {web.configs: [c], configs.c: {}}, keys: {name: a}}

- at: web
  keys:
    {annotations: {a: b}, attach: false, blkio_config: {weight: 10}, build: sub, cap_add: [KILL],
    cap_drop: [KILL], cgroup: host, cgroup_parent: a, command: a, configs: [c], container_name: a,
    cpu_count: 2, cpu_percent: 50, cpu_period: 1000, cpu_quota: 1000, cpu_rt_period: 1, cpu_rt_runtime: 1,
    cpu_shares: 2, cpus: 2, cpuset: "0", credential_spec: {file: a}, depends_on: [db],
    deploy: {replicas: 2}, develop: {watch: [{action: restart, path: sub}]},
    device_cgroup_rules: ["c 1:3 r"], devices: [/dev/a], dns: 10.0.0.1, dns_opt: [rotate],
    dns_search: a.example, domainname: a.example, entrypoint: a, env_file: a.env, environment: {A: b},
    expose: [80], extends: db, external_links: [a], extra_hosts: [a=10.0.0.1], gpus: all, group_add: [a],
    healthcheck: {test: a}, hostname: a, image: b, init: true, ipc: "service:db", isolation: hyperv,
    label_file: a.env, labels: {a: b}, links: ["db:a"], logging: {driver: syslog},
    mac_address: "02:00:00:00:00:01", mem_limit: 1g, mem_reservation: 1g, mem_swappiness: 1,
    memswap_limit: 1g, models: [m], network_mode: "service:db", networks: [n], oom_kill_disable: true,
    oom_score_adj: 1, pid: "service:db", pids_limit: 9, platform: linux/amd64, ports: [80],
    post_start: [{command: a}], pre_start: [{command: a}], pre_stop: [{command: a}], privileged: true,
    profiles: [a], provider: {type: a}, pull_policy: daily, pull_refresh_after: 1h, read_only: true,
    restart: always, runtime: a, scale: 2, secrets: [s], security_opt: ["label=disable"], shm_size: 1g,
    stdin_open: true, stop_grace_period: 1m, stop_signal: SIGINT, storage_opt: {size: 1g},
    sysctls: {net.core.somaxconn: 1}, tmpfs: /a, tty: true, ulimits: {nofile: 1}, umask: "0027",
    use_api_socket: true, user: a, userns_mode: host, uts: host, volumes: ["data:/v"], volumes_from: [db], working_dir: /a}
- at: web.blkio_config
  keys: {weight: 10, weight_device: [{path: /a}], device_read_bps: [{path: /a}],
    device_read_iops: [{path: /a}], device_write_bps: [{path: /a}], device_write_iops: [{path: /a}]}
- {at: web.blkio_config.weight_device.0, keys: {path: /a, weight: 10}}
- {at: web.blkio_config.device_read_bps.0, keys: {path: /a, rate: 1}}
- {at: web.blkio_config.device_read_iops.0, keys: {path: /a, rate: 1}}
- {at: web.blkio_config.device_write_bps.0, keys: {path: /a, rate: 1}}
- {at: web.blkio_config.device_write_iops.0, keys: {path: /a, rate: 1}}
- at: web.build
  with: {web.build.context: .}
  keys: {context: sub, dockerfile: a.txt, dockerfile_inline: FROM a, entitlements: [network.host],
    args: {A: b}, ssh: [default], labels: {a: b}, cache_from: [a], cache_to: [a], no_cache: true,
    no_cache_filter: [a], additional_contexts: {a: sub}, network: host, provenance: true, sbom: true,
    pull: true, target: a, shm_size: 1g, extra_hosts: [a=10.0.0.1], isolation: hyperv, privileged: true,
    secrets: [s], tags: [b], ulimits: {nofile: 1}, platforms: [linux/arm64]}
- at: web.build.secrets.0
  with: {web.build.secrets.0.source: s, secrets.t.file: b.txt}
  keys: {source: t, target: a, uid: "1", gid: "1", mode: "0400"}
- {at: web.build.ulimits.nofile, with: {web.build.ulimits.nofile: {soft: 1, hard: 3}}, keys: {soft: 2, hard: 2}}
- at: web.configs.0
  with: {web.configs.0.source: c, configs.d.file: b.txt}
  keys: {source: d, target: /a, uid: "1", gid: "1", mode: "0400"}
- {at: web.credential_spec, keys: {config: c, file: a, registry: a}}
- at: web.depends_on.db
  with: {web.depends_on.db.condition: service_started}
  keys: {condition: service_completed_successfully, required: false, restart: true}
- at: web.deploy
  keys: {mode: global, endpoint_mode: vip, replicas: 2, labels: {a: b}, rollback_config: {delay: 1s},
    update_config: {delay: 1s}, resources: {limits: {cpus: 1}}, restart_policy: {condition: any},
    placement: {max_replicas_per_node: 1}}
- at: web.deploy.rollback_config
  keys: &update {parallelism: 2, delay: 1s, failure_action: rollback, monitor: 1s, max_failure_ratio: 1,
    order: start-first}
- {at: web.deploy.update_config, with: {web.deploy.update_config.parallelism: 1}, keys: *update}
- {at: web.deploy.resources, keys: {limits: {cpus: 1}, reservations: {cpus: 1}}}
- {at: web.deploy.resources.limits, keys: {cpus: 1, memory: 1g, pids: 9}}
- at: web.deploy.resources.reservations
  keys: {cpus: 1, memory: 1g, devices: [{capabilities: [gpu]}],
    generic_resources: [{discrete_resource_spec: {kind: a}}]}
- {at: web.deploy.resources.reservations.generic_resources.0, keys: {discrete_resource_spec: {kind: a}}}
- {at: web.deploy.resources.reservations.generic_resources.0.discrete_resource_spec, keys: {kind: a, value: 1}}
- at: web.deploy.resources.reservations.devices.0
  with: {web.deploy.resources.reservations.devices.0: {capabilities: [gpu], count: 1}}
  keys: &device {capabilities: [gpu, video], count: 2, device_ids: [a], driver: a, options: {a: b}}
- {at: web.gpus.0, with: {web.gpus.0.count: 1}, keys: *device}
- at: web.deploy.restart_policy
  with: {web.deploy.restart_policy.condition: on-failure}
  keys: {condition: any, delay: 1m, max_attempts: 2, window: 1m}
- at: web.deploy.placement
  keys: {constraints: [node.role==manager], preferences: [{spread: node.labels.a}], max_replicas_per_node: 1}
- {at: web.deploy.placement.preferences.0, keys: {spread: node.labels.a}}
- {at: web.develop, keys: {watch: [{action: restart, path: sub}]}}
- at: web.develop.watch.0
  with: {web.develop.watch.0: {action: sync+exec, path: sub, target: /a, exec: {command: a}}}
  keys: {action: restart, path: ., target: /b, ignore: [a], include: [a], initial_sync: true, exec: {command: b}}
- at: web.develop.watch.0.exec
  with: {web.develop.watch.0: {action: sync+exec, path: sub, target: /a, exec: {command: a}}}
  keys: &hook {command: b, user: a, privileged: true, working_dir: /a, environment: {A: b}}
- {at: web.post_start.0, with: {web.post_start.0.command: a}, keys: *hook}
- {at: web.pre_stop.0, with: {web.pre_stop.0.command: a}, keys: *hook}
- {at: web.devices.0, keys: {source: /dev/a, target: /dev/b, permissions: r}}
- {at: web.env_file.0, with: {web.env_file.0.path: a.env}, keys: {path: sub/.env, format: raw}}
- {at: web.env_file.0, with: {web.env_file.0: {path: missing.env, required: false}}, keys: {required: true}}
- at: web.extends
  with: {web.extends.service: db, services.cache: {image: a, user: "2"}}
  keys: {service: cache, file: sub/base.yaml}
- at: web.healthcheck
  with: {web.healthcheck: {test: a, start_period: 1m}}
  keys: {disable: true, interval: 7s, retries: 7, test: b, timeout: 7s, start_period: 7s, start_interval: 7s}
- {at: web.logging, keys: {driver: syslog, options: {max-size: 1m}}}
- {at: web.models.m, keys: {endpoint_var: A, model_var: A}}
- at: web.networks.n
  with: {web.networks: {default: {}, n: {}}}
  keys: {aliases: [a], interface_name: a, ipv4_address: 10.0.0.2, ipv6_address: "fd00::2",
    link_local_ips: [169.254.0.2], mac_address: "02:00:00:00:00:01", driver_opts: {a: b}, priority: 1,
    gw_priority: 1, use_service_name_alias: false}
- at: web.ports.0
  with: {web.ports.0: {target: 80, published: 80}}
  keys: {name: a, mode: host, host_ip: 10.0.0.1, target: 81, published: 81, protocol: udp, app_protocol: http}
- {at: web.provider, keys: {type: a, options: {a: b}}}
- at: web.secrets.0
  with: {web.secrets.0.source: s, secrets.t.file: b.txt}
  keys: {source: t, target: a, uid: "1", gid: "1", mode: "0400"}
- {at: web.ulimits.nofile, with: {web.ulimits.nofile: {soft: 1, hard: 3}}, keys: {soft: 2, hard: 2}}
- at: web.volumes.0
  with: {web.volumes.0: {type: volume, source: data, target: /a}, volumes.other: {}}
  keys: {type: npipe, source: other, target: /b, read_only: true, consistency: cached, volume: {subpath: a}}
- at: web.volumes.0.volume
  with: {web.volumes.0: {type: volume, source: data, target: /a}}
  keys: {labels: {a: b}, nocopy: true, subpath: a}
- {at: web.volumes.0, with: &bind {web.volumes.0: {type: bind, source: ./sub, target: /a}}, keys: {bind: {propagation: rslave}}}
- at: web.volumes.0.bind
  with: *bind
  keys: {propagation: rslave, recursive: disabled, selinux: z}
- {at: web.volumes.0.bind, with: {web.volumes.0: {type: bind, source: /missing, target: /a}}, keys: {create_host_path: false}}
- {at: web.volumes.0, with: &tmpfs {web.volumes.0: {type: tmpfs, target: /a}}, keys: {tmpfs: {size: 1m}}}
- {at: web.volumes.0.tmpfs, with: *tmpfs, keys: {size: 1m, mode: "0700"}}
- {at: web.volumes.0, with: &image {web.volumes.0: {type: image, source: a, target: /a}}, keys: {image: {subpath: a}}}
- {at: web.volumes.0.image, with: *image, keys: {subpath: a}}
`;
