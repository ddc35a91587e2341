/**
 * The support of every field of pods, services, storage and routes. A field is either applied, or
 * its user gets a report. Warnings and the docs' list are made from this table, and a test fails
 * for a field of the schema that it lacks. Fields with disabled feature gates are dropped, as in
 * Kubernetes (`types/disabled-fields.ts`). Pure.
 */
import { isRecord } from "@sagong/base";
import type { Tree } from "../../codec/json-tree.ts";
import { LOCAL_PROVISIONER } from "../../types/volume-binding.ts";
import { SOURCE_RANGES_ANNOTATION } from "../core/service-types.ts";
import { CONTROLLER_NAME } from "../networking/ingress-class.ts";

export interface TypeSupport {
  /** Fields that have the effect that they have in Kubernetes, separated by spaces. */
  readonly applied?: string;
  readonly reported?: readonly ReportedFields[];
}

export interface ReportedFields {
  /** Fields, separated by spaces. */
  readonly fields?: string;
  /** An annotation's key. With a trailing slash, all keys with that prefix. */
  readonly annotation?: string;
  /** The API server sends the warnings. Nodes and controllers write the events and statuses. */
  readonly by: "warning" | "event" | "status";
  /** A clause that can follow a colon. */
  readonly why: string;
  /** Limits a warning to some values. Gets the object that has the field. Default: all values. */
  readonly when?: (owner: Tree) => boolean;
}

/** The types from which the test reaches all others. */
export const SUPPORT_ROOTS: readonly string[] = [
  "core.v1.Pod",
  "core.v1.PodTemplateSpec",
  "core.v1.Service",
  "core.v1.PersistentVolume",
  "core.v1.PersistentVolumeClaim",
  "storage.v1.StorageClass",
  "storage.v1.CSIDriver",
  "networking.v1.Ingress",
  "networking.v1.IngressClass",
  "gateway.v1.Gateway",
  "gateway.v1.GatewayClass",
  "gateway.v1.HTTPRoute",
  "gateway.v1.ReferenceGrant",
];

const CONTAINER =
  "args command env envFrom image imagePullPolicy lifecycle livenessProbe name ports readinessProbe resizePolicy resources restartPolicy restartPolicyRules securityContext startupProbe stdin stdinOnce terminationMessagePath terminationMessagePolicy tty volumeDevices volumeMounts workingDir";
const AFFINITY =
  "preferredDuringSchedulingIgnoredDuringExecution requiredDuringSchedulingIgnoredDuringExecution";
const BUILT_IN_DRIVERS =
  "awsElasticBlockStore azureDisk azureFile cephfs cinder fc flexVolume flocker gcePersistentDisk glusterfs iscsi photonPersistentDisk portworxVolume quobyte rbd scaleIO storageos vsphereVolume";
const FOLDER_OPTIONS =
  "a folder takes only `ro` and `rw`, and pods do not start with a protection such as `noexec`";
const ONLY_RO_OR_RW = /^(?:r[ow],?)*$/;
const NO_DRIVER = "nodes lack this type of volume, so the pod does not start";
const NO_LABELS = "nodes support neither SELinux nor Windows";
const BY_RUNTIME = "host processes, and some container runtimes, lack some of these";
const ATTRIBUTES_CLASS: ReportedFields = {
  fields: "volumeAttributesClassName",
  by: "warning",
  why: "only the sidecars of a CSI driver apply the parameters of the class",
};
const POD: TypeSupport = {
  applied: "spec",
  reported: ["ingress", "egress"].map((direction) => ({
    annotation: `kubernetes.io/${direction}-bandwidth`,
    by: "warning",
    why: "nodes do not limit bandwidth",
  })),
};

/** By type name, without `io.k8s.api.`. */
export const FIELD_SUPPORT: Readonly<Record<string, TypeSupport>> = {
  "core.v1.Pod": POD,
  "core.v1.PodTemplateSpec": POD,
  "core.v1.PodSpec": {
    applied:
      "activeDeadlineSeconds affinity automountServiceAccountToken containers dnsConfig dnsPolicy enableServiceLinks ephemeralContainers hostAliases hostIPC hostNetwork hostPID hostUsers hostname hostnameOverride imagePullSecrets initContainers nodeName nodeSelector os overhead preemptionPolicy priority priorityClassName readinessGates resourceClaims resources restartPolicy runtimeClassName schedulerName schedulingGates securityContext serviceAccount serviceAccountName setHostnameAsFQDN shareProcessNamespace subdomain terminationGracePeriodSeconds tolerations topologySpreadConstraints volumes",
    reported: [
      { fields: "workloadRef", by: "warning", why: "Kubernetes 1.36 has removed this field" },
      {
        fields: "dnsConfig dnsPolicy hostAliases",
        by: "event",
        why: "pods that use the machine's DNS settings cannot change them",
      },
      { fields: "hostUsers", by: "event", why: "host processes have no user namespace" },
    ],
  },
  "core.v1.PodOS": { applied: "name" },
  "core.v1.PodReadinessGate": { applied: "conditionType" },
  "core.v1.PodSchedulingGate": { applied: "name" },
  "core.v1.PodResourceClaim": { applied: "name resourceClaimName resourceClaimTemplateName" },
  "core.v1.PodDNSConfig": { applied: "nameservers options searches" },
  "core.v1.PodDNSConfigOption": { applied: "name value" },
  "core.v1.HostAlias": { applied: "hostnames ip" },
  "core.v1.LocalObjectReference": { applied: "name" },

  // Placement
  "core.v1.Affinity": { applied: "nodeAffinity podAffinity podAntiAffinity" },
  "core.v1.NodeAffinity": { applied: AFFINITY },
  "core.v1.PodAffinity": { applied: AFFINITY },
  "core.v1.PodAntiAffinity": { applied: AFFINITY },
  "core.v1.NodeSelector": { applied: "nodeSelectorTerms" },
  "core.v1.NodeSelectorTerm": { applied: "matchExpressions matchFields" },
  "core.v1.NodeSelectorRequirement": { applied: "key operator values" },
  "core.v1.PreferredSchedulingTerm": { applied: "preference weight" },
  "core.v1.WeightedPodAffinityTerm": { applied: "podAffinityTerm weight" },
  "core.v1.PodAffinityTerm": {
    applied:
      "labelSelector matchLabelKeys mismatchLabelKeys namespaceSelector namespaces topologyKey",
  },
  "core.v1.Toleration": { applied: "effect key operator tolerationSeconds value" },
  "core.v1.TopologySpreadConstraint": {
    applied:
      "labelSelector matchLabelKeys maxSkew minDomains nodeAffinityPolicy nodeTaintsPolicy topologyKey whenUnsatisfiable",
  },

  // Containers
  "core.v1.Container": { applied: CONTAINER },
  "core.v1.EphemeralContainer": { applied: `${CONTAINER} targetContainerName` },
  "core.v1.ContainerPort": {
    applied: "containerPort hostIP hostPort name protocol",
    reported: [
      {
        fields: "hostPort",
        by: "event",
        why: "without `--network=pods`, it must equal `containerPort`",
      },
    ],
  },
  "core.v1.ContainerResizePolicy": { applied: "resourceName restartPolicy" },
  "core.v1.ContainerRestartRule": { applied: "action exitCodes" },
  "core.v1.ContainerRestartRuleOnExitCodes": { applied: "operator values" },
  "core.v1.ResourceRequirements": { applied: "claims limits requests" },
  "core.v1.ResourceClaim": { applied: "name request" },
  "core.v1.EnvVar": { applied: "name value valueFrom" },
  "core.v1.EnvVarSource": {
    applied: "configMapKeyRef fieldRef fileKeyRef resourceFieldRef secretKeyRef",
  },
  "core.v1.ConfigMapKeySelector": { applied: "key name optional" },
  "core.v1.SecretKeySelector": { applied: "key name optional" },
  "core.v1.FileKeySelector": { applied: "key optional path volumeName" },
  "core.v1.ObjectFieldSelector": { applied: "apiVersion fieldPath" },
  "core.v1.ResourceFieldSelector": { applied: "containerName divisor resource" },
  "core.v1.EnvFromSource": { applied: "configMapRef prefix secretRef" },
  "core.v1.ConfigMapEnvSource": { applied: "name optional" },
  "core.v1.SecretEnvSource": { applied: "name optional" },
  "core.v1.Lifecycle": {
    applied: "postStart preStop stopSignal",
    reported: [{ fields: "stopSignal", by: "event", why: "host processes always get SIGTERM" }],
  },
  "core.v1.LifecycleHandler": {
    applied: "exec httpGet sleep",
    reported: [{ fields: "tcpSocket", by: "event", why: "the hook fails, as in Kubernetes" }],
  },
  "core.v1.Probe": {
    applied:
      "exec failureThreshold grpc httpGet initialDelaySeconds periodSeconds successThreshold tcpSocket terminationGracePeriodSeconds timeoutSeconds",
  },
  "core.v1.ExecAction": { applied: "command" },
  "core.v1.GRPCAction": { applied: "port service" },
  "core.v1.HTTPGetAction": { applied: "host httpHeaders path port scheme" },
  "core.v1.HTTPHeader": { applied: "name value" },
  "core.v1.SleepAction": { applied: "seconds" },
  "core.v1.TCPSocketAction": { applied: "host port" },

  // Security
  "core.v1.PodSecurityContext": securitySupport(
    "appArmorProfile fsGroup fsGroupChangePolicy runAsGroup runAsNonRoot runAsUser seccompProfile supplementalGroups supplementalGroupsPolicy sysctls",
    "seLinuxChangePolicy seLinuxOptions windowsOptions",
  ),
  "core.v1.SecurityContext": securitySupport(
    "allowPrivilegeEscalation appArmorProfile capabilities privileged procMount readOnlyRootFilesystem runAsGroup runAsNonRoot runAsUser seccompProfile",
    "seLinuxOptions windowsOptions",
  ),
  "core.v1.AppArmorProfile": { applied: "localhostProfile type" },
  "core.v1.SeccompProfile": { applied: "localhostProfile type" },
  "core.v1.Capabilities": { applied: "add drop" },
  "core.v1.Sysctl": { applied: "name value" },

  // Volumes of pods
  "core.v1.Volume": {
    applied:
      "configMap csi downwardAPI emptyDir ephemeral hostPath image name nfs persistentVolumeClaim projected secret",
    reported: [{ fields: `${BUILT_IN_DRIVERS} gitRepo`, by: "event", why: NO_DRIVER }],
  },
  "core.v1.VolumeMount": {
    applied: "mountPath mountPropagation name readOnly recursiveReadOnly subPath subPathExpr",
  },
  "core.v1.VolumeDevice": { applied: "devicePath name" },
  "core.v1.EmptyDirVolumeSource": {
    applied: "medium sizeLimit",
    reported: [
      {
        fields: "medium",
        by: "warning",
        why: "a volume with a medium other than Memory is on the node's disk",
        when: ({ medium }) => medium !== "Memory",
      },
    ],
  },
  "core.v1.HostPathVolumeSource": { applied: "path type" },
  "core.v1.ImageVolumeSource": { applied: "pullPolicy reference" },
  "core.v1.NFSVolumeSource": { applied: "path readOnly server" },
  "core.v1.CSIVolumeSource": {
    applied: "driver fsType nodePublishSecretRef readOnly volumeAttributes",
  },
  "core.v1.PersistentVolumeClaimVolumeSource": { applied: "claimName readOnly" },
  "core.v1.EphemeralVolumeSource": { applied: "volumeClaimTemplate" },
  "core.v1.PersistentVolumeClaimTemplate": { applied: "spec" },
  "core.v1.ConfigMapVolumeSource": { applied: "defaultMode items name optional" },
  "core.v1.SecretVolumeSource": { applied: "defaultMode items optional secretName" },
  "core.v1.KeyToPath": { applied: "key mode path" },
  "core.v1.DownwardAPIVolumeSource": { applied: "defaultMode items" },
  "core.v1.DownwardAPIVolumeFile": { applied: "fieldRef mode path resourceFieldRef" },
  "core.v1.ProjectedVolumeSource": { applied: "defaultMode sources" },
  "core.v1.VolumeProjection": {
    applied: "clusterTrustBundle configMap downwardAPI podCertificate secret serviceAccountToken",
  },
  "core.v1.ClusterTrustBundleProjection": {
    applied: "labelSelector name optional path signerName",
  },
  "core.v1.ConfigMapProjection": { applied: "items name optional" },
  "core.v1.SecretProjection": { applied: "items name optional" },
  "core.v1.DownwardAPIProjection": { applied: "items" },
  "core.v1.ServiceAccountTokenProjection": { applied: "audience expirationSeconds path" },
  "core.v1.PodCertificateProjection": {
    applied:
      "certificateChainPath credentialBundlePath keyPath keyType maxExpirationSeconds signerName userAnnotations",
  },

  // Storage
  "core.v1.PersistentVolumeClaim": { applied: "spec" },
  "core.v1.PersistentVolumeClaimSpec": {
    applied:
      "accessModes dataSource dataSourceRef resources selector storageClassName volumeMode volumeName",
    reported: [
      ATTRIBUTES_CLASS,
      {
        fields: "dataSource dataSourceRef volumeMode",
        by: "event",
        why: "the class `local` creates no copies and no Block volumes",
      },
    ],
  },
  "core.v1.VolumeResourceRequirements": { applied: "limits requests" },
  "core.v1.TypedLocalObjectReference": { applied: "apiGroup kind name" },
  "core.v1.TypedObjectReference": {
    applied: "apiGroup kind name",
    reported: [
      { fields: "namespace", by: "event", why: "a data source must be in the claim's namespace" },
    ],
  },
  "core.v1.PersistentVolume": {
    applied: "spec",
    reported: [
      {
        annotation: "pv.beta.kubernetes.io/gid",
        by: "warning",
        why: "pods do not get this group, so set supplementalGroups in the pod",
      },
    ],
  },
  "core.v1.PersistentVolumeSpec": {
    applied:
      "accessModes capacity claimRef csi hostPath local mountOptions nfs nodeAffinity persistentVolumeReclaimPolicy storageClassName volumeMode",
    reported: [
      ATTRIBUTES_CLASS,
      { fields: BUILT_IN_DRIVERS, by: "event", why: NO_DRIVER },
      {
        fields: "mountOptions",
        by: "warning",
        why: FOLDER_OPTIONS,
        when: ({ local, mountOptions }) =>
          isRecord(local) &&
          !String(local["path"]).startsWith("/dev/") &&
          !ONLY_RO_OR_RW.test(String(mountOptions)),
      },
      {
        fields: "persistentVolumeReclaimPolicy",
        by: "status",
        why: "a released volume without a provisioner is neither recycled nor deleted",
      },
    ],
  },
  "core.v1.ObjectReference": {
    applied: "apiVersion fieldPath kind name namespace resourceVersion uid",
  },
  "core.v1.SecretReference": { applied: "name namespace" },
  "core.v1.LocalVolumeSource": { applied: "fsType path" },
  "core.v1.VolumeNodeAffinity": { applied: "required" },
  "core.v1.CSIPersistentVolumeSource": {
    applied:
      "controllerExpandSecretRef controllerPublishSecretRef driver fsType nodeExpandSecretRef nodePublishSecretRef nodeStageSecretRef readOnly volumeAttributes volumeHandle",
  },
  "storage.v1.StorageClass": {
    applied:
      "allowVolumeExpansion allowedTopologies mountOptions parameters provisioner reclaimPolicy volumeBindingMode",
    reported: [
      {
        fields: "mountOptions",
        by: "warning",
        why: FOLDER_OPTIONS,
        when: ({ provisioner, mountOptions }) =>
          provisioner === LOCAL_PROVISIONER && !ONLY_RO_OR_RW.test(String(mountOptions)),
      },
      {
        fields: "parameters",
        by: "warning",
        why: `the provisioner ${LOCAL_PROVISIONER} has no settings`,
        when: ({ provisioner }) => provisioner === LOCAL_PROVISIONER,
      },
      {
        fields: "provisioner",
        by: "warning",
        why: "the provisioners that were built into Kubernetes are missing, so name a CSI driver",
        when: ({ provisioner }) => /^kubernetes\.io\/(?!no-provisioner$)/.test(String(provisioner)),
      },
      {
        fields: "volumeBindingMode",
        by: "event",
        why: `the provisioner ${LOCAL_PROVISIONER} always waits for the first pod`,
      },
    ],
  },
  "core.v1.TopologySelectorTerm": { applied: "matchLabelExpressions" },
  "core.v1.TopologySelectorLabelRequirement": { applied: "key values" },
  "storage.v1.CSIDriver": { applied: "spec" },
  "storage.v1.CSIDriverSpec": {
    applied:
      "attachRequired fsGroupPolicy podInfoOnMount preventPodSchedulingIfMissing requiresRepublish volumeLifecycleModes",
    reported: [
      {
        fields: "tokenRequests serviceAccountTokenInSecrets",
        by: "warning",
        why: "drivers get no tokens of service accounts",
      },
      {
        fields: "storageCapacity",
        by: "warning",
        why: "the scheduler does not read the capacities that a driver publishes",
      },
      {
        fields: "nodeAllocatableUpdatePeriodSeconds",
        by: "warning",
        why: "a node reads a driver's limit of volumes only when the driver registers",
      },
      {
        fields: "seLinuxMount",
        by: "event",
        why: "it needs a pod's `seLinuxOptions`, which nodes report",
      },
    ],
  },

  // Services
  "core.v1.Service": {
    applied: "spec",
    reported: ["service.beta.kubernetes.io/", "networking.gke.io/", "cloud.google.com/"].map(
      (annotation) => ({
        annotation,
        by: "warning",
        why: "the built-in load balancer ignores the settings of clouds, except whether it is internal",
        when: ({ spec }) => usesBuiltInBalancer(spec as Tree), // A valid service has a spec.
      }),
    ),
  },
  "core.v1.ServiceSpec": {
    applied:
      "allocateLoadBalancerNodePorts clusterIP clusterIPs externalIPs externalName externalTrafficPolicy healthCheckNodePort internalTrafficPolicy ipFamilies ipFamilyPolicy loadBalancerClass loadBalancerIP loadBalancerSourceRanges ports publishNotReadyAddresses selector sessionAffinity sessionAffinityConfig trafficDistribution type",
  },
  "core.v1.ServicePort": { applied: "appProtocol name nodePort port protocol targetPort" },
  "core.v1.SessionAffinityConfig": { applied: "clientIP" },
  "core.v1.ClientIPConfig": { applied: "timeoutSeconds" },

  // Ingresses. `networking/foreign-annotations.ts` classifies their annotations.
  "networking.v1.Ingress": { applied: "spec" },
  "networking.v1.IngressSpec": { applied: "defaultBackend ingressClassName rules tls" },
  "networking.v1.IngressRule": { applied: "host http" },
  "networking.v1.HTTPIngressRuleValue": { applied: "paths" },
  "networking.v1.HTTPIngressPath": { applied: "backend path pathType" },
  "networking.v1.IngressBackend": {
    applied: "service",
    reported: [
      { fields: "resource", by: "warning", why: "the built-in ingress forwards only to services" },
    ],
  },
  "networking.v1.IngressServiceBackend": { applied: "name port" },
  "networking.v1.ServiceBackendPort": { applied: "name number" },
  "networking.v1.IngressTLS": { applied: "hosts secretName" },
  "networking.v1.IngressClass": { applied: "spec" },
  "networking.v1.IngressClassSpec": {
    applied: "controller",
    reported: [
      {
        fields: "parameters",
        by: "warning",
        why: "the built-in ingress has no parameters",
        when: ({ controller }) => controller === CONTROLLER_NAME,
      },
    ],
  },

  // Gateways. Installed definitions have more fields, which the gateway's controller classifies.
  "gateway.v1.GatewayClass": { applied: "spec" },
  "gateway.v1.GatewayClassSpec": {
    applied: "controllerName description",
    reported: [
      { fields: "parametersRef", by: "status", why: "the built-in gateway has no parameters" },
    ],
  },
  "gateway.v1.Gateway": { applied: "spec" },
  "gateway.v1.GatewaySpec": {
    applied: "gatewayClassName listeners",
    reported: [
      { fields: "addresses infrastructure", by: "status", why: "all gateways share one service" },
    ],
  },
  "gateway.v1.Listener": {
    applied: "allowedRoutes hostname name port protocol tls",
    reported: [
      {
        fields: "port protocol",
        by: "status",
        why: "only HTTP on port 80 and HTTPS on port 443 are served",
      },
    ],
  },
  "gateway.v1.ListenerTLSConfig": {
    applied: "certificateRefs mode",
    reported: [
      {
        fields: "mode options",
        by: "status",
        why: "the gateway always terminates TLS, and has no options",
      },
    ],
  },
  "gateway.v1.SecretObjectReference": { applied: "group kind name namespace" },
  "gateway.v1.AllowedRoutes": { applied: "kinds namespaces" },
  "gateway.v1.RouteGroupKind": { applied: "group kind" },
  "gateway.v1.RouteNamespaces": { applied: "from selector" },
  "gateway.v1.HTTPRoute": { applied: "spec" },
  "gateway.v1.HTTPRouteSpec": { applied: "hostnames parentRefs rules" },
  "gateway.v1.ParentReference": { applied: "group kind name namespace port sectionName" },
  "gateway.v1.HTTPRouteRule": { applied: "backendRefs filters matches name timeouts" },
  "gateway.v1.HTTPRouteMatch": { applied: "headers method path queryParams" },
  "gateway.v1.HTTPPathMatch": { applied: "type value" },
  "gateway.v1.HTTPValueMatch": { applied: "name type value" },
  "gateway.v1.HTTPRouteTimeouts": { applied: "backendRequest request" },
  "gateway.v1.HTTPBackendRef": { applied: "filters group kind name namespace port weight" },
  "gateway.v1.BackendObjectReference": { applied: "group kind name namespace port" },
  "gateway.v1.HTTPRouteFilter": {
    applied:
      "requestHeaderModifier requestMirror requestRedirect responseHeaderModifier type urlRewrite",
    reported: [{ fields: "extensionRef", by: "status", why: "the rule refuses its requests" }],
  },
  "gateway.v1.HTTPHeaderFilter": { applied: "add remove set" },
  "gateway.v1.HTTPHeader": { applied: "name value" },
  "gateway.v1.HTTPRequestMirrorFilter": { applied: "backendRef fraction percent" },
  "gateway.v1.Fraction": { applied: "denominator numerator" },
  "gateway.v1.HTTPRequestRedirectFilter": { applied: "hostname path port scheme statusCode" },
  "gateway.v1.HTTPURLRewriteFilter": { applied: "hostname path" },
  "gateway.v1.HTTPPathModifier": { applied: "replaceFullPath replacePrefixMatch type" },
  "gateway.v1.ReferenceGrant": { applied: "spec" },
  "gateway.v1.ReferenceGrantSpec": { applied: "from to" },
  "gateway.v1.ReferenceGrantFrom": { applied: "group kind namespace" },
  "gateway.v1.ReferenceGrantTo": { applied: "group kind name" },
};

/** Annotations that are applied although a row of the table has their prefix. */
export const APPLIED_ANNOTATIONS: readonly string[] = [SOURCE_RANGES_ANNOTATION];

/** Resources of Gateway API's definitions on which the built-in gateway does not act. */
export const IGNORED_GATEWAY_RESOURCES: ReadonlyMap<string, string> = new Map([
  [
    "backendtlspolicies",
    "Sagong's gateway cannot verify backends, so it sends no requests to their services",
  ],
  ...[
    "grpcroutes",
    "tcproutes",
    "tlsroutes",
    "udproutes",
    "listenersets",
    "xlistenersets",
    "xbackendtrafficpolicies",
  ].map((resource) => [resource, "Sagong's gateway does not act on them"] as const),
]);

/** A node compares a security context with the fields that its runtime applies. */
function securitySupport(applied: string, missing: string): TypeSupport {
  return {
    applied,
    reported: [
      { fields: missing, by: "event", why: NO_LABELS },
      { fields: applied, by: "event", why: BY_RUNTIME },
    ],
  };
}

function usesBuiltInBalancer({ type, loadBalancerClass }: Tree): boolean {
  return type === "LoadBalancer" && loadBalancerClass === undefined;
}
