/**
 * Pod specs in pods and templates (k8s.io/kubernetes ValidatePodSpec, v1/defaults.go), checked in
 * the order in which Kubernetes reports errors. Tables hold the checks of single fields.
 */
import type { PodResourceClaim, PodSpec, Volume } from "../gen/core-v1.ts";
import { isIn } from "../list-search.ts";
import { dnsLabelErrors, dnsSubdomainErrors, qualifiedNameErrors } from "../meta/names.ts";
import {
  combineChecks,
  checkRange,
  type Check,
  checkDistinct,
  checkEach,
  checkFields,
  checkFormat,
  oneOf,
  required,
} from "../validation/checks.ts";
import type { FieldErrors } from "../validation/field-errors.ts";
import { checkLabels } from "../validation/label-selector.ts";
import { type TypeDefinition, withDefaults } from "../validation/type-definition.ts";
import { checkAffinity } from "./affinity.ts";
import { checkContainers } from "./pod-containers.ts";
import { checkDns, checkHostAliases } from "./pod-network.ts";
import { checkOs } from "./pod-os.ts";
import { checkPodResources } from "./pod-resources.ts";
import { checkContainerResources } from "./resource-requirements.ts";
import { checkPodSecurityContext } from "./security-context.ts";
import { checkSysctls } from "./sysctl.ts";
import { checkTolerations } from "./toleration.ts";
import { checkSpread } from "./topology-spread.ts";
import type { MountContext } from "./volume-mounts.ts";
import { checkVolumeSource } from "./volume-source.ts";

export const POD_SPEC: TypeDefinition<PodSpec> = {
  complete: applyPodSpecDefaults,
  check: (spec, at, errors) => checkPodSpec(spec, at, errors),
};

function applyPodSpecDefaults(spec: PodSpec): PodSpec {
  const account = spec.serviceAccountName ?? spec.serviceAccount;
  const complete = withDefaults(spec, {
    restartPolicy: "Always",
    dnsPolicy: "ClusterFirst",
    terminationGracePeriodSeconds: 30,
    schedulerName: "default-scheduler",
    securityContext: {},
    containers: [],
  });
  // `serviceAccount` is the old name of `serviceAccountName`. Old clients still use it.
  const { serviceAccountName, serviceAccount } = complete;
  return serviceAccountName === account && serviceAccount === account
    ? complete
    : { ...complete, serviceAccountName: account, serviceAccount: account };
}

/** Checks a pod's spec. `podName` is undefined for a template. */
export function checkPodSpec(
  spec: PodSpec | undefined,
  at: string,
  errors: FieldErrors,
  podName?: string,
): void {
  if (!spec) return errors.required(at);
  if (!errors.begin(spec)) return;
  const isPod = podName !== undefined;
  const volumes = checkVolumes(spec.volumes ?? [], `${at}.volumes`, { errors, podName });
  if (spec.resourceClaims) CLAIMS(spec.resourceClaims, `${at}.resourceClaims`, errors);
  checkContainers(at, { errors, spec, volumes, isPod });
  checkPodResources(spec, at, errors);
  if (spec.hostNetwork) checkHostNetworkPorts(spec, at, { errors, isPod });
  REST(spec, at, errors);
  checkFileVariables(spec, at, { errors, volumes });
}

interface VolumeContext {
  readonly errors: FieldErrors;
  readonly podName: string | undefined;
}

const VOLUME_NAME = checkFields<Volume>({ name: required(checkFormat(dnsLabelErrors)) });

/** Checks the volumes and returns the valid ones by name. */
function checkVolumes(
  volumes: readonly Volume[],
  at: string,
  { errors, podName }: VolumeContext,
): ReadonlyMap<string, Volume> {
  const known = new Map<string, Volume>();
  // Claims that are created for the pod are named after it.
  const made = volumes.flatMap(({ name, ephemeral }) => (ephemeral ? `${podName}-${name}` : []));
  for (const [i, volume] of volumes.entries()) {
    const { name, persistentVolumeClaim: claim } = volume;
    const before = errors.causes.length;
    checkVolumeSource(volume, `${at}[${i}]`, errors);
    VOLUME_NAME(volume, `${at}[${i}]`, errors);
    if (known.has(name)) errors.duplicate(`${at}[${i}].name`, name);
    if (errors.causes.length === before) known.set(name, volume);
    if (podName && claim && isIn(made, claim.claimName)) {
      const why = "must not reference a PVC that gets created for an ephemeral volume";
      errors.invalid(`${at}[${i}].persistentVolumeClaim.claimName`, claim.claimName, why);
    }
  }
  return known;
}

const CLAIMS: Check<readonly PodResourceClaim[]> = combineChecks(
  checkEach(
    combineChecks(
      checkFields<PodResourceClaim>({
        name: required(checkFormat(dnsLabelErrors)),
        resourceClaimName: checkFormat(dnsSubdomainErrors),
        resourceClaimTemplateName: checkFormat(dnsSubdomainErrors),
      }),
      (claim, at, errors) => {
        const { resourceClaimName: name, resourceClaimTemplateName: template } = claim;
        if (name !== undefined && template !== undefined) {
          const why =
            "at most one of `resourceClaimName` or `resourceClaimTemplateName` may be specified";
          errors.invalid(at, claim, why);
        } else if (name === undefined && template === undefined) {
          const why = "must specify one of: `resourceClaimName`, `resourceClaimTemplateName`";
          errors.invalid(at, claim, why);
        }
      },
    ),
  ),
  checkDistinct<PodResourceClaim>("name"),
);

interface PodSpecContext {
  readonly errors: FieldErrors;
  readonly isPod: boolean;
}

/** On the host network, container and host ports must be equal. A template may omit the host port. */
function checkHostNetworkPorts(
  { containers }: PodSpec,
  at: string,
  { errors, isPod }: PodSpecContext,
): void {
  for (const [c, { ports = [] }] of (containers ?? []).entries()) {
    for (const [i, { containerPort, hostPort = 0 }] of ports.entries()) {
      if (hostPort === containerPort || (!isPod && hostPort === 0)) continue;
      const why = "must match `containerPort` when `hostNetwork` is true";
      errors.invalid(`${at}.containers[${c}].ports[${i}].hostPort`, hostPort, why);
    }
  }
}

const LABEL = checkFormat(dnsLabelErrors);
const SUBDOMAIN = checkFormat(dnsSubdomainErrors);

const REST: Check<PodSpec> = combineChecks(
  checkFields<PodSpec>({
    restartPolicy: oneOf("Always", "OnFailure", "Never"),
    dnsPolicy: oneOf("ClusterFirstWithHostNet", "ClusterFirst", "Default", "None"),
    nodeSelector: checkLabels,
    securityContext: checkPodSecurityContext,
  }),
  checkSysctls,
  checkHostNamespaces,
  checkFields<PodSpec>({ affinity: checkAffinity }),
  checkDns,
  checkFields<PodSpec>({
    readinessGates: checkEach(
      checkFields({ conditionType: required(checkFormat(qualifiedNameErrors)) }),
    ),
    schedulingGates: checkGates,
    topologySpreadConstraints: checkSpread,
  }),
  checkHostname,
  checkFields<PodSpec>({
    serviceAccountName: SUBDOMAIN,
    nodeName: SUBDOMAIN,
    activeDeadlineSeconds: checkRange(1, 2_147_483_647),
    hostname: LABEL,
    subdomain: LABEL,
    tolerations: checkTolerations,
    hostAliases: checkHostAliases,
    priorityClassName: SUBDOMAIN,
    runtimeClassName: SUBDOMAIN,
    preemptionPolicy: oneOf("PreemptLowerPriority", "Never"),
    overhead: (limits, at, errors) => checkContainerResources({ limits }, at, errors),
  }),
  checkOs,
);

function checkGates(
  gates: NonNullable<PodSpec["schedulingGates"]>,
  at: string,
  errors: FieldErrors,
): void {
  const seen = new Set<string>();
  for (const [i, { name }] of gates.entries()) {
    checkFormat(qualifiedNameErrors)(name ?? "", `${at}[${i}]`, errors);
    if (seen.has(name)) errors.duplicate(`${at}[${i}]`, name);
    seen.add(name);
  }
}

/** A pod cannot share a Linux namespace with the host and also ask for a private one. */
function checkHostNamespaces(spec: PodSpec, at: string, errors: FieldErrors): void {
  if (spec.shareProcessNamespace && spec.hostPID) {
    const why = "ShareProcessNamespace and HostPID cannot both be enabled";
    errors.invalid(`${at}.securityContext.shareProcessNamespace`, true, why);
  }
  if (spec.hostUsers !== false) return;
  for (const [name, told] of [
    ["hostNetwork", "hostNetwork"],
    ["hostPID", "HostPID"],
    ["hostIPC", "HostIPC"],
  ] as const)
    if (spec[name]) errors.forbidden(`${at}.${told}`, "when `hostUsers` is false");
}

const MAX_HOSTNAME = 64;

function checkHostname(spec: PodSpec, field: string, errors: FieldErrors): void {
  const { hostnameOverride: name } = spec;
  if (name === undefined) return;
  const at = `${field}.hostnameOverride`;
  if (spec.setHostnameAsFQDN)
    errors.forbidden(at, "may not be specified when setHostnameAsFQDN is true");
  if (spec.hostNetwork) errors.forbidden(at, "may not be specified when hostNetwork is true");
  if (name.length > MAX_HOSTNAME) errors.tooLong(at, MAX_HOSTNAME);
  SUBDOMAIN(name, at, errors);
}

/**
 * Checks variables that are read from files. The file must be in a volume to which an init
 * container can write (KEP-3721).
 */
function checkFileVariables(spec: PodSpec, at: string, { errors, volumes }: MountContext): void {
  for (const list of ["initContainers", "containers"] as const) {
    for (const [c, { env = [] }] of (spec[list] ?? []).entries()) {
      for (const [i, { valueFrom }] of env.entries()) {
        const name = valueFrom?.fileKeyRef?.volumeName;
        if (name === undefined) continue;
        const field = `${at}.${list}[${c}].env[${i}].valueFrom.fileKeyRef.volumeName`;
        const volume = volumes.get(name);
        if (!volume) errors.notFound(field, name);
        else if (!volume.emptyDir)
          errors.invalid(field, name, "referenced volume must be of type emptyDir");
      }
    }
  }
}
