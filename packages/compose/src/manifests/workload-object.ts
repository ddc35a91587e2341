/** Converts a workload to a Deployment, StatefulSet, DaemonSet, Job or CronJob. Pure. */
import {
  COPY_FROM_IMAGE,
  type FileOwner,
  HEALTH_CHECK,
  healthCheckText,
  RESTART_POLICY,
  restartPolicyText,
  VOLUME_OWNERS,
  volumeOwnersText,
  WAIT_FOR,
  waitForText,
} from "@sagong/addons/annotations";
import type { DaemonSet, Deployment, StatefulSet } from "@sagong/api/gen/apps-v1";
import type { CronJob, Job, JobSpec } from "@sagong/api/gen/batch-v1";
import type { Container, EnvVar, PodTemplateSpec, Probe, Volume } from "@sagong/api/gen/core-v1";
import { ObjectNames } from "../source/object-names.ts";
import type { DataSet, Mount, Storage, Workload } from "../workload.ts";
import { claimTemplate } from "./data-objects.ts";
import { secretKeyOf } from "./fit-workload.ts";
import { policyLabels } from "./network-policy.ts";
import { SITE_PORT_NAME, sitePortOf } from "./site-port.ts";

export interface WorkloadDependencies {
  /** Name of the Secret that holds the workload's secret variables. */
  readonly secretName: string;
  /** Claims that are created from templates of the workload. */
  readonly ownClaims: readonly Extract<Storage, { readonly kind: "claim" }>[];
}

export function workloadObject(
  workload: Workload,
  needs: WorkloadDependencies,
): Deployment | StatefulSet | DaemonSet | Job | CronJob {
  const { name, runs, replicas = 1, rollout = {} } = workload;
  const { minReadySeconds, path: _path, isRecreate, ...steps } = rollout;
  const metadata = { name };
  const template = templateOf(workload, needs);
  if (runs === "once") return jobObject(workload, template);
  const selector = { matchLabels: { app: name } };
  const ready = minReadySeconds === undefined ? {} : { minReadySeconds };
  if (runs === "on-every-node") {
    return {
      apiVersion: "apps/v1",
      kind: "DaemonSet",
      metadata,
      spec: { selector, ...ready, template },
    };
  }
  const count = replicas === 1 ? {} : { replicas };
  if (needs.ownClaims.length > 0 || workload.isExclusive) {
    const templates = needs.ownClaims.map((claim) => claimTemplate(claim, false));
    return {
      apiVersion: "apps/v1",
      kind: "StatefulSet",
      metadata,
      spec: {
        serviceName: name,
        ...count,
        // In order, a pod that never becomes ready would not be replaced by the next change.
        ...(workload.isExclusive ? { podManagementPolicy: "Parallel" } : {}),
        selector,
        ...ready,
        template,
        ...(templates.length > 0 ? { volumeClaimTemplates: templates } : {}),
      },
    };
  }
  const rolling = Object.keys(steps).length > 0 ? { strategy: { rollingUpdate: steps } } : {};
  const strategy = isRecreate ? { strategy: { type: "Recreate" } } : rolling;
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata,
    spec: { ...count, selector, ...strategy, ...ready, template },
  };
}

function jobObject(
  { name, schedule, deadlineSeconds, production }: Workload,
  template: PodTemplateSpec,
): Job | CronJob {
  const metadata = { name };
  const spec: JobSpec = {
    // The node applies the restart policy. Only an evicted pod is replaced.
    backoffLimit: 0,
    podFailurePolicy: {
      rules: [
        { action: "Ignore", onPodConditions: [{ type: "DisruptionTarget", status: "True" }] },
      ],
    },
    template: { ...template, spec: { restartPolicy: "Never", ...podSpecOf(template) } },
  };
  if (schedule === undefined || !production)
    return { apiVersion: "batch/v1", kind: "Job", metadata, spec };
  return {
    apiVersion: "batch/v1",
    kind: "CronJob",
    metadata,
    spec: {
      schedule,
      timeZone: "Etc/UTC",
      concurrencyPolicy: "Forbid",
      jobTemplate: { spec: { ...spec, activeDeadlineSeconds: deadlineSeconds } },
    },
  };
}

function podSpecOf({ spec }: PodTemplateSpec): NonNullable<PodTemplateSpec["spec"]> {
  return spec ?? { containers: [] };
}

function templateOf(workload: Workload, needs: WorkloadDependencies): PodTemplateSpec {
  const { name, labels, pod, mounts, restart, health, waitsFor = [] } = workload;
  const annotations: Record<string, string> = {
    ...workload.annotations,
    ...workload.network?.annotations,
    ...(restart ? { [RESTART_POLICY]: restartPolicyText(restart) } : {}),
    ...(health ? { [HEALTH_CHECK]: healthCheckText(health) } : {}),
    ...(waitsFor.length > 0 ? { [WAIT_FOR]: waitForText(waitsFor) } : {}),
  };
  const names = new ObjectNames();
  const volumes = new Map<string, Volume>();
  const owners = new Map<string, FileOwner>();
  const volumeMounts = mounts.map(({ path, isReadOnly, subPath, propagation, storage }: Mount) => {
    const volume = volumeOf(storage, names, needs);
    if (volume.isMade) volumes.set(volume.name, volume.volume);
    if (storage.kind === "data" && storage.owner) owners.set(volume.name, storage.owner);
    return {
      name: volume.name,
      mountPath: path,
      ...(subPath === undefined ? {} : { subPath }),
      ...(isReadOnly && storage.kind !== "data" ? { readOnly: true } : {}),
      ...(propagation === undefined ? {} : { mountPropagation: propagation }),
    };
  });
  const copied = mounts.filter(({ copiesImage }) => copiesImage).map(({ path }) => path);
  if (copied.length > 0) annotations[COPY_FROM_IMAGE] = copied.join(",");
  if (owners.size > 0) annotations[VOLUME_OWNERS] = volumeOwnersText(owners);
  const container = containerOf(workload, needs);
  return {
    metadata: {
      labels: { app: name, ...labels, ...policyLabels(workload) },
      ...(Object.keys(annotations).length > 0 ? { annotations } : {}),
    },
    spec: {
      // Clusters set variables such as REDIS_PORT for each Service. Programs may use the same names
      // with other meanings.
      enableServiceLinks: false,
      ...pod,
      ...workload.network?.pod,
      ...(pod.affinity ? { affinity: { ...pod.affinity, ...workload.network?.pod.affinity } } : {}),
      containers: [{ ...container, ...(volumeMounts.length > 0 ? { volumeMounts } : {}) }],
      ...(volumes.size > 0 ? { volumes: [...volumes.values()] } : {}),
    },
  };
}

interface PodVolume {
  readonly name: string;
  readonly volume: Volume;
  /** Whether a separate claim object is needed, because no claim template creates it. */
  readonly isMade: boolean;
}

function volumeOf(
  storage: Storage,
  names: ObjectNames,
  { ownClaims }: WorkloadDependencies,
): PodVolume {
  if (storage.kind === "claim") {
    const name = names.take(storage.name, `claim ${storage.name}`);
    const volume = { name, persistentVolumeClaim: { claimName: storage.name } };
    return { name, volume, isMade: !ownClaims.some((claim) => claim.name === storage.name) };
  }
  if (storage.kind === "direct") {
    const name = names.take(storage.name, JSON.stringify(storage));
    return { name, volume: { name, ...storage.volume }, isMade: true };
  }
  const { set, mode, owner } = storage;
  const name = names.take(set.name, JSON.stringify([set.isSecret, set.name, mode, owner]));
  const settings = { ...(mode === undefined ? {} : { defaultMode: mode }), ...itemsOf(set) };
  const volume = set.isSecret
    ? { name, secret: { secretName: set.name, ...settings } }
    : { name, configMap: { name: set.name, ...settings } };
  return { name, volume, isMade: true };
}

/** Maps keys to paths within folders, because keys cannot contain slashes. */
function itemsOf({
  entries = {},
  paths = {},
}: DataSet): Pick<NonNullable<Volume["configMap"]>, "items"> {
  if (Object.keys(paths).length === 0) return {};
  return { items: Object.keys(entries).map((key) => ({ key, path: paths[key] ?? key })) };
}

function containerPorts(workload: Workload): NonNullable<Container["ports"]> {
  const byKey = new Map(
    workload.ports.map((port) => [
      `${port.number}${port.protocol}${port.hostPort} ${port.hostIp}`,
      port,
    ]),
  );
  const [ports, site] = [[...byKey.values()], sitePortOf(workload)];
  const named = ports.findIndex(({ number, protocol }) => number === site && protocol === "TCP");
  return ports.map(({ number, protocol, hostPort, hostIp }, at) => ({
    ...(at === named ? { name: SITE_PORT_NAME } : {}),
    containerPort: number,
    ...(hostPort === undefined ? {} : { hostPort }),
    ...(hostIp === undefined ? {} : { hostIP: hostIp }),
    ...(protocol === "TCP" ? {} : { protocol }),
  }));
}

function containerOf(workload: Workload, { secretName }: WorkloadDependencies): Container {
  const { name, container, variables, variableSets, ports } = workload;
  const { image, imagePullPolicy, command, args, workingDir, resources, readinessProbe, ...rest } =
    container;
  const known = new Set([
    ...variables.map((variable) => variable.name),
    ...variableSets.flatMap(({ entries = {} }) => Object.keys(entries)),
  ]);
  const literal = (text: string): string => escapeVariableReferences(text, known);
  const argument = (word: string): string => {
    const variable = variables.find(({ isArgument, value }) => isArgument && value === word);
    return variable ? `$(${variable.name})` : literal(word);
  };
  const env = variables.map(({ isSecret, isArgument: _isArgument, value, ...variable }): EnvVar => {
    if (isSecret) {
      return {
        ...variable,
        valueFrom: { secretKeyRef: { name: secretName, key: secretKeyOf(variable.name) } },
      };
    }
    return value === undefined ? variable : { name: variable.name, value: literal(value) };
  });
  return {
    name,
    ...(image === undefined ? {} : { image }),
    ...(imagePullPolicy === undefined ? {} : { imagePullPolicy }),
    ...(command ? { command: command.map(argument) } : {}),
    ...(args ? { args: args.map(argument) } : {}),
    ...(workingDir === undefined ? {} : { workingDir }),
    ...(ports.length > 0 ? { ports: containerPorts(workload) } : {}),
    ...(variableSets.length > 0
      ? {
          envFrom: variableSets.map((set) =>
            set.isSecret ? { secretRef: { name: set.name } } : { configMapRef: { name: set.name } },
          ),
        }
      : {}),
    ...(env.length > 0 ? { env } : {}),
    ...(resources ? { resources } : {}),
    ...rest,
    ...(readinessProbe ? { readinessProbe: escapeProbeCommand(readinessProbe, literal) } : {}),
  };
}

/** Also escapes variable references in the commands of probes. */
function escapeProbeCommand(probe: Probe, literal: (text: string) => string): Probe {
  const command = probe.exec?.command?.map(literal);
  return command ? { ...probe, exec: { command } } : probe;
}

/**
 * Escapes dollar signs that Kubernetes would interpret. Kubernetes expands `$(NAME)` and turns `$$`
 * into `$`.
 */
function escapeVariableReferences(text: string, names: ReadonlySet<string>): string {
  return text.replaceAll(/\$\$+|\$(?=\(([^)]*)\))/g, (signs, name?: string) =>
    signs.length > 1 || (name !== undefined && names.has(name)) ? signs + signs : signs,
  );
}
