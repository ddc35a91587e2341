/** Reports the fields of a service that no reader has converted. Pure. */
import type { Fields } from "../source/fields.ts";
import type { ComposeContext } from "./compose-context.ts";

/** Must be called after all readers. */
export function reportUnsupportedFields(service: Fields, context: ComposeContext): void {
  const { live, production, remarks } = context;
  const deploy = service.fields("deploy");
  // A Compose service becomes a headless Service, which behaves like `dnsrr`.
  if (deploy.text("endpoint_mode") === "vip" && !production)
    remarks.addWarning(
      deploy.at("endpoint_mode"),
      "is ignored: the name leads directly to the pods",
    );
  deploy.reportUnreadFields({
    rollback_config: production
      ? "is ignored: a rollback follows update_config"
      : "has no equivalent: use kubectl rollout undo",
  });
  // Nodes keep logs in files, like these two drivers.
  const logging = service.fields("logging");
  if (!/^(?:|json-file|local)$/.test(logging.text("driver") ?? ""))
    remarks.addWarning(logging.at("driver"), "is ignored: nodes keep logs in files");
  logging.reportUnreadFields({ options: "are ignored: nodes rotate logs by their own settings" });
  reportUnsupportedRestarts(service);
  // Only `sagong dev` follows logs.
  if (service.flag("attach") === false && live)
    remarks.addWarning(service.at("attach"), "is ignored: the log shows all services");
  // The profiles have already chosen the services.
  service.markRead("profiles");
  if (production) service.markRead("develop");
  service.reportUnreadFields(UNSUPPORTED_FIELDS);
}

/** Skips the dependencies that `links` and shared namespaces imply, because the file has no such key. */
function reportUnsupportedRestarts(service: Fields): void {
  const needed = service.fields("depends_on");
  const implied = ["links", "network_mode", "ipc", "pid"]
    .flatMap((key) => service.texts(key))
    .map((text) => text.replace(/^service:/, "").split(":", 1)[0]);
  for (const name of needed.keys) {
    const one = needed.fields(name);
    if (one.flag("restart") && !implied.includes(name))
      service.remarks.addWarning(
        one.at("restart"),
        `is ignored: the service does not restart with ${name}`,
      );
  }
}

/** Fields of a compose service that are not converted, and the reason for each. */
const UNSUPPORTED_FIELDS: Readonly<Record<string, string>> = {
  blkio_config: "is limited by the node",
  cgroup: "is chosen by the node",
  cgroup_parent: "is chosen by the node",
  cpu_count: "is for Windows: use cpus",
  cpu_percent: "is for Windows: use cpus",
  cpu_period: "has no effect without cpu_quota",
  cpu_rt_period: "has no equivalent: pods get no real-time scheduling",
  cpu_rt_runtime: "has no equivalent: pods get no real-time scheduling",
  cpu_shares: "has no equivalent: use cpus",
  cpuset: "is chosen by the node (its CPU manager)",
  credential_spec: "is a field of securityContext.windowsOptions",
  device_cgroup_rules: "has no equivalent: use a device plug-in",
  develop: "is for sagong dev: build the image again after an edit",
  devices:
    "has no equivalent: use a device plug-in, or a privileged container, which has all devices",
  domainname: "has no equivalent: the cluster names the pods",
  external_links: "has no equivalent: use a Service of type ExternalName",
  isolation: "is for Windows: use a RuntimeClass",
  mac_address: "is chosen by the network",
  memswap_limit: "is limited by the node",
  mem_swappiness: "is limited by the node",
  models: "need Docker Model Runner",
  oom_kill_disable: "has no equivalent",
  oom_score_adj: "follows from requests and limits",
  pids_limit: "is limited by the node",
  pre_start: "is an init container",
  pull_refresh_after: "has no equivalent: use pull_policy always",
  storage_opt: "has no equivalent: limit ephemeral-storage",
  use_api_socket: "has no equivalent: nodes have no Docker engine",
  userns_mode: "is hostUsers of a pod",
  uts: "has no equivalent",
};
