/** Reports the fields of a service that no reader has converted. Pure. */
import type { Fields } from "../source/fields.ts";
import { ImportError } from "../source/import-error.ts";
import type { ComposeContext } from "./compose-context.ts";

/** Must be called after all readers. */
export function reportUnsupportedFields(service: Fields, context: ComposeContext): void {
  const { live, production, remarks } = context;
  // A service that starts without its migration could damage its data.
  if (service.list("pre_start").length > 0)
    throw new ImportError(
      `${service.at("pre_start")} is not supported: make each step a service, and wait for it in depends_on with the condition service_completed_successfully`,
    );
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
  blkio_config: "is ignored: only the node's limit applies",
  cgroup: "is ignored: the node chooses it",
  cgroup_parent: "is ignored: the node chooses it",
  cpu_count: "is ignored outside Windows: use cpus",
  cpu_percent: "is ignored outside Windows: use cpus",
  cpu_period: "has no effect without cpu_quota",
  cpu_rt_period: "has no equivalent: pods get no real-time scheduling",
  cpu_rt_runtime: "has no equivalent: pods get no real-time scheduling",
  cpu_shares: "has no equivalent: use cpus",
  cpuset: "is ignored: the node chooses the CPUs",
  credential_spec: "is ignored outside Windows",
  device_cgroup_rules: "has no equivalent: use a device plug-in",
  develop: "is ignored outside sagong dev: build the image again after an edit",
  devices:
    "has no equivalent: use a device plug-in, or a privileged container, which has all devices",
  domainname: "has no equivalent: the cluster names the pods",
  external_links: "has no equivalent: use a Service of type ExternalName",
  isolation: "is ignored outside Windows",
  mac_address: "is ignored: the network chooses it",
  memswap_limit: "is ignored: only the node's limit applies",
  mem_swappiness: "is ignored: only the node's limit applies",
  models: "are ignored: they need Docker Model Runner",
  oom_kill_disable: "has no equivalent",
  oom_score_adj: "is ignored: the node derives it from requests and limits",
  pids_limit: "is ignored: only the node's limit applies",
  pull_refresh_after: "has no equivalent: use pull_policy always",
  storage_opt: "has no equivalent: limit ephemeral-storage",
  umask: "has no equivalent: set it in the command",
  use_api_socket: "has no equivalent: nodes have no Docker engine",
  userns_mode: "is ignored: set hostUsers in the pod",
  uts: "has no equivalent",
};
