/** Converts one Marathon app to a workload. */
import { Fields, memberPath } from "../source/fields.ts";
import { dnsLabel, type ObjectNames } from "../source/object-names.ts";
import { bytesQuantity, cpuQuantity, MIB } from "../source/quantities.ts";
import type { Remarks } from "../source/remarks.ts";
import { isSecretValue } from "../source/secret-values.ts";
import { isSourceMap, type SourceMap } from "../source/source-tree.ts";
import { splitLabels } from "../source/split-labels.ts";
import type { ContainerSettings, Rollout, Variable, Workload } from "../workload.ts";
import { mountsOf } from "./app-mounts.ts";
import { appPorts, routesOf } from "./app-ports.ts";
import { placementOf } from "./constraints.ts";
import { probesOf } from "./health-checks.ts";

export interface AppSource {
  readonly id: string;
  readonly name: string;
  readonly path: string;
  readonly tree: SourceMap;
  readonly claims: ObjectNames;
  readonly remarks: Remarks;
}

/** Variables that Marathon sets in every task. */
const OWN_VARIABLES = /\$\{?(?:PORTS?\d*|HOST|MARATHON_APP_ID)\b/;

export function readApp(source: AppSource): Workload {
  const { id, name, path, tree, remarks } = source;
  const app = new Fields(tree, path, remarks);
  app.markRead("id", ...STATUS_FIELDS, ...fieldsAtDefault(tree));
  const command = app.text("cmd") ?? "";
  const isTold = OWN_VARIABLES.test(
    JSON.stringify([command, tree["args"] ?? [], tree["env"] ?? {}]),
  );
  const ports = appPorts(app, isTold);
  const labels = Object.fromEntries(
    Object.entries(app.pairs("labels")).map(([key, value]) => [key, value ?? ""]),
  );
  const kept = Object.entries(labels).filter(([key]) => !key.startsWith("HAPROXY_"));
  const grace = app.integer("taskKillGracePeriodSeconds");
  const workload: Workload = {
    name,
    sourceName: name,
    path: path === "" ? "" : path,
    runs: "always",
    replicas: app.integer("instances") ?? 1,
    container: {
      ...containerOf(app, command),
      ...resourcesOf(app),
      ...probesOf(app, ports),
    },
    pod: {
      ...(grace === undefined ? {} : { terminationGracePeriodSeconds: grace }),
      ...placementOf(app, name),
    },
    variables: [...(isTold ? ownVariables(id) : []), ...ports.variables, ...variablesOf(app)],
    variableSets: [],
    ports: ports.ports,
    mounts: mountsOf(app, source),
    ...splitLabels(Object.fromEntries(kept), { path: app.at("labels"), remarks }),
    rollout: rolloutOf(app),
    routes: routesOf(labels, ports.numbers),
  };
  if (app.texts("dependencies").length > 0) {
    remarks.addNote(
      app.at("dependencies"),
      "pods start at the same time: this one must retry until they are ready",
    );
  }
  if (
    app
      .mapList("networks")
      .every((network) => /^(?:host|container\/bridge)$/.test(network.text("mode") ?? ""))
  ) {
    app.markRead("networks");
  }
  app.reportUnreadFields(REASONS);
  return workload;
}

function containerOf(app: Fields, command: string): ContainerSettings {
  const container = app.fields("container");
  const docker = container.fields("docker");
  const image = docker.text("image");
  const args = app.texts("args");
  if (image === undefined) {
    app.remarks.addWarning(
      app.at("container"),
      "has no image: with `host`, Sagong's nodes run the command; for other clusters, set an image that contains it",
    );
  }
  const user = app.text("user");
  if (user !== undefined && !/^\d+$/.test(user) && user !== "root") {
    app.remarks.addWarning(app.at("user"), `${user} is a name: use the numeric id`);
  }
  const security = {
    ...(user !== undefined && /^\d+$/.test(user) ? { runAsUser: Number(user) } : {}),
    ...(user === "root" ? { runAsUser: 0 } : {}),
    ...(docker.flag("privileged") ? { privileged: true } : {}),
  };
  for (const parameter of docker.mapList("parameters")) {
    app.remarks.addWarning(parameter.path, `--${parameter.text("key")} is a flag of Docker`);
  }
  docker.markRead("network", "portMappings", "parameters");
  docker.reportUnreadFields({
    pullConfig: "is a Secret in imagePullSecrets",
    credential: "is a Secret in imagePullSecrets",
  });
  container.markRead("type", "volumes", "portMappings", "docker");
  container.reportUnreadFields({ linuxInfo: "is securityContext of a container" });
  return {
    image: image ?? "host",
    ...(docker.flag("forcePullImage") ? { imagePullPolicy: "Always" } : {}),
    ...(command === "" ? {} : { command: ["/bin/sh", "-c", command] }),
    ...(args.length === 0 ? {} : image === undefined ? { command: args } : { args }),
    ...(app.flag("tty") ? { tty: true } : {}),
    ...(Object.keys(security).length > 0 ? { securityContext: security } : {}),
  };
}

function ownVariables(id: string): readonly Variable[] {
  return [
    { name: "HOST", valueFrom: { fieldRef: { fieldPath: "status.podIP" } } },
    { name: "MARATHON_APP_ID", value: id },
  ];
}

function variablesOf(app: Fields): readonly Variable[] {
  const env = app.fields("env");
  const secrets = app.fields("secrets");
  return env.keys.map((name): Variable => {
    const tree = env.tree(name);
    if (!isSourceMap(tree)) {
      const value = env.text(name) ?? "";
      return { name, value, isSecret: isSecretValue(name, value) };
    }
    const secret = env.fields(name).text("secret") ?? "";
    const from = secrets.fields(secret).text("source") ?? secret;
    const object = dnsLabel(from, "secret");
    app.remarks.addNote(
      memberPath(app.at("secrets"), secret),
      `must exist in the cluster: kubectl create secret generic ${object} --from-literal=value=…`,
    );
    return { name, valueFrom: { secretKeyRef: { name: object, key: "value" } } };
  });
}

function rolloutOf(app: Fields): Rollout | undefined {
  const strategy = app.fields("upgradeStrategy");
  const least = strategy.number("minimumHealthCapacity") ?? 1;
  const more = strategy.number("maximumOverCapacity") ?? 1;
  strategy.reportUnreadFields();
  // Marathon's default: starts all new instances before it stops the old ones.
  if (strategy.keys.length === 0 || (least === 1 && more === 1)) return undefined;
  const percent = (part: number): string | number => (part <= 0 ? 0 : `${Math.round(part * 100)}%`);
  // With neither surge nor unavailable pods, no pod could ever be replaced.
  const isStuck = least >= 1 && more <= 0;
  return { maxSurge: isStuck ? 1 : percent(more), maxUnavailable: percent(1 - least) };
}

/** Status fields of a running app. */
const STATUS_FIELDS = [
  "acceptedResourceRoles",
  "container",
  "deployments",
  "env",
  "lastTaskFailure",
  "residency",
  "secrets",
  "storeUrls",
  "tasks",
  "tasksHealthy",
  "tasksRunning",
  "tasksStaged",
  "tasksUnhealthy",
  "taskStats",
  "version",
  "versionInfo",
] as const;

/** Default values that Marathon writes for every app. */
const DEFAULTS: Readonly<Record<string, readonly string[]>> = {
  backoffFactor: ["1.15"],
  backoffSeconds: ["1"],
  executor: ["", "//cmd"],
  killSelection: ["YOUNGEST_FIRST"],
  maxLaunchDelaySeconds: ["300", "3600"],
  requirePorts: ["false", "true"],
  role: ["*", "slave_public"],
};

function fieldsAtDefault(tree: SourceMap): readonly string[] {
  return Object.entries(DEFAULTS)
    .filter(([key, values]) => values.some((value) => value === tree[key]))
    .map(([key]) => key);
}

const REASONS: Readonly<Record<string, string>> = {
  backoffFactor: "is set for the whole cluster: 2 for all pods",
  backoffSeconds: "is set for the whole cluster: 10 for all pods",
  executor: "has no equivalent",
  fetch: "is not downloaded: put the files into the image or a ConfigMap, or use an init container",
  ipAddress: "is assigned by the cluster",
  killSelection: "is chosen by the controller",
  maxLaunchDelaySeconds: "is set for the whole cluster: 300 for all pods",
  networks: "is the same for all pods",
  role: "has no equivalent",
  unreachableStrategy: "is a toleration of node.kubernetes.io/unreachable",
  uris: "is not downloaded: put the files into the image or a ConfigMap, or use an init container",
};

/** CPU becomes a request and memory becomes a limit, because Mesos treats them this way. */
function resourcesOf(app: Fields): Pick<ContainerSettings, "resources"> {
  const [cpus, mem, disk, gpus] = ["cpus", "mem", "disk", "gpus"].map(
    (key) => app.number(key) ?? 0,
  );
  const memory = mem ? { memory: bytesQuantity(Math.round(mem * MIB)) } : {};
  const devices = gpus ? { "nvidia.com/gpu": String(gpus) } : {};
  const requests = {
    ...(cpus ? { cpu: cpuQuantity(cpus) } : {}),
    ...memory,
    ...(disk ? { "ephemeral-storage": bytesQuantity(Math.round(disk * MIB)) } : {}),
  };
  const most = app.fields("resourceLimits");
  const cpuLimit = most.text("cpus");
  const memoryLimit = most.text("mem");
  most.reportUnreadFields();
  const limits = {
    ...(cpuLimit === undefined || cpuLimit === "unlimited"
      ? {}
      : { cpu: cpuQuantity(Number(cpuLimit)) }),
    ...(memoryLimit === "unlimited"
      ? {}
      : memoryLimit === undefined
        ? memory
        : { memory: `${memoryLimit}Mi` }),
    ...devices,
  };
  if (Object.keys(requests).length + Object.keys(limits).length === 0) return {};
  return {
    resources: {
      ...(Object.keys(requests).length > 0 ? { requests } : {}),
      ...(Object.keys(limits).length > 0 ? { limits } : {}),
    },
  };
}
