/** Texts of `kubectl explain` for pods and their parts. */
import type { TypeSentences } from "./sentences.ts";

export const PODS: TypeSentences = {
  "core.v1.Pod": {
    "": "A group of containers that run together on one node and share network and volumes.",
    spec: "The desired state: containers, volumes and placement. Most fields cannot be changed.",
    status: "The current state, written by the node's agent.",
  },
  "core.v1.PodTemplateSpec": {
    metadata: "Labels and annotations of the pods.",
    spec: "Spec of the pods.",
  },
  "core.v1.PodSpec": {
    activeDeadlineSeconds: "Maximum run time in seconds. After that, the pod is stopped and fails.",
    affinity: "Required or preferred nodes, by their labels or by the pods that run on them.",
    containers: "The containers of the pod. At least one is required.",
    hostNetwork: "Whether the pod uses the node's network. Default: false.",
    imagePullSecrets: "Secrets with the credentials for pulling images.",
    initContainers:
      "Containers that run to completion, one after another, before the other containers start. With restartPolicy Always, a container keeps running beside them.",
    nodeName: "Node on which the pod runs. Usually set by the scheduler.",
    nodeSelector: "Labels that the node must have.",
    priorityClassName:
      "Priority class of the pod. Pods with a higher priority are scheduled first.",
    restartPolicy:
      "Whether stopped containers are restarted: Always, OnFailure or Never. Default: Always.",
    schedulerName: "Scheduler that assigns the pod to a node. Default: default-scheduler.",
    schedulingGates: "Conditions for scheduling. The pod is not scheduled until the list is empty.",
    securityContext: "User, group and permissions for all containers.",
    serviceAccountName: "Service account that the pod uses at the API server. Default: default.",
    terminationGracePeriodSeconds:
      "Time in seconds that containers have to stop before they are killed. Default: 30.",
    tolerations: "Taints that a node may have although the pod runs there.",
    topologySpreadConstraints: "Rules that spread pods evenly over nodes or zones.",
    volumes: "Volumes that containers can mount.",
  },
  "core.v1.Container": {
    args: "Arguments for the command. $(NAME) is replaced by the value of a variable in env.",
    command:
      "Program and its first arguments, instead of the image's entrypoint. It does not run in a shell.",
    env: "Environment variables.",
    envFrom: "Config maps and secrets whose keys are added as environment variables.",
    image: "Container image, as registry/name:tag.",
    imagePullPolicy:
      "When the image is pulled: Always, IfNotPresent or Never. Default: Always for the tag latest or without a tag, otherwise IfNotPresent.",
    lifecycle: "Actions after the container starts and before it stops.",
    livenessProbe: "Check of a running container. If it fails, the container is restarted.",
    name: "Name of the container, unique in the pod. Cannot be changed.",
    ports:
      "Ports on which the container listens. Services can refer to them by name. Ports that are not listed can be reached, too.",
    readinessProbe:
      "Check whether the pod can serve requests. While it fails, services do not use the pod.",
    resources: "Requested resources of the node, and limits.",
    restartPolicy:
      "For init containers. Always: the container keeps running beside the other containers until the pod stops.",
    securityContext: "User and permissions of this container. They override those of the pod.",
    startupProbe:
      "Check whether the container has started. The other probes begin after its first success.",
    volumeMounts: "Volumes of the pod that are mounted into the container.",
    workingDir: "Working directory of the command.",
  },
  "core.v1.ContainerPort": {
    containerPort: "Port number, from 1 to 65535.",
    hostPort: "Port of the node that is forwarded to this port. Only one pod per node can use it.",
    name: "Name by which services and probes refer to the port: lower-case letters, digits and -, at most 15 characters.",
    protocol: "TCP, UDP or SCTP. Default: TCP.",
  },
  "core.v1.EnvVar": {
    name: "Name of the variable.",
    value: "Value of the variable. $(NAME) is replaced by the value of an earlier variable.",
    valueFrom: "Source of the value, instead of value.",
  },
  "core.v1.EnvVarSource": {
    configMapKeyRef: "Key of a config map.",
    fieldRef: "Field of the pod, such as metadata.name or status.podIP.",
    resourceFieldRef: "Resource request or limit of a container.",
    secretKeyRef: "Key of a secret.",
  },
  "core.v1.ResourceRequirements": {
    limits: "Maximum amount of each resource, such as cpu or memory.",
    requests: "Amount of each resource that is reserved on the node. Default: the limits.",
  },
  "core.v1.Probe": {
    exec: "Run a command in the container. Exit code 0 means success.",
    failureThreshold:
      "Number of consecutive failures after which the probe has failed. Default: 3.",
    grpc: "Call the gRPC health service.",
    httpGet: "Send an HTTP request. Status codes from 200 to 399 mean success.",
    initialDelaySeconds:
      "Time in seconds between the container's start and the first check. Default: 0.",
    periodSeconds: "Time in seconds between two checks. Default: 10.",
    successThreshold:
      "Number of consecutive successes after which a failed probe succeeds again. Default: 1.",
    tcpSocket: "Open a TCP connection.",
    timeoutSeconds: "Timeout of a check in seconds. Default: 1.",
  },
  "core.v1.HTTPGetAction": {
    host: "Host to connect to. Default: the pod's address.",
    httpHeaders: "Headers of the request.",
    path: "Path of the request. Default: /.",
    port: "Port number, or name of one of the container's ports.",
    scheme: "HTTP or HTTPS. Certificates are not verified. Default: HTTP.",
  },
  "core.v1.Volume": {
    configMap: "A config map, with one file per key.",
    emptyDir: "A folder that is empty at first and is deleted with the pod.",
    hostPath: "A file or folder of the node.",
    name: "Name by which containers mount the volume.",
    persistentVolumeClaim: "Storage that is kept when the pod is deleted.",
    projected: "Several sources in one folder.",
    secret: "A secret, with one file per key.",
  },
  "core.v1.VolumeMount": {
    mountPath: "Path in the container at which the volume is mounted.",
    name: "Name of the volume.",
    readOnly: "Whether the container can only read the volume. Default: false.",
    subPath: "Path in the volume to mount, instead of the whole volume.",
  },
  "core.v1.Toleration": {
    effect: "Effect of the taint: NoSchedule, PreferNoSchedule or NoExecute. Default: all effects.",
    key: "Key of the taint. Empty, with the operator Exists: all taints.",
    operator:
      "Equal: the taint must have this key and value. Exists: the taint must have this key. Default: Equal.",
    tolerationSeconds:
      "For NoExecute: time in seconds that the pod may stay on the node. Default: no limit.",
    value: "Value of the taint.",
  },
  "core.v1.Affinity": {
    nodeAffinity: "Nodes on which the pod should run, by their labels.",
    podAffinity: "Pods near which the pod should run, for example in the same zone.",
    podAntiAffinity: "Pods near which the pod should not run, for example on the same node.",
  },
  "core.v1.PodAffinityTerm": {
    labelSelector: "Labels of the other pods.",
    namespaceSelector: "Labels of the other pods' namespaces.",
    namespaces: "Namespaces of the other pods. Default: the pod's own namespace.",
    topologyKey:
      "Node label that defines a place. Nodes with the same value are in the same place, for example kubernetes.io/hostname.",
  },
  "core.v1.TopologySpreadConstraint": {
    labelSelector: "Labels of the pods that are counted.",
    maxSkew: "Maximum difference between the numbers of pods in two places.",
    minDomains:
      "Minimum number of places. If there are fewer, the smallest number of pods counts as 0.",
    topologyKey:
      "Node label that defines a place. Nodes with the same value are in the same place.",
    whenUnsatisfiable:
      "DoNotSchedule: the pod waits. ScheduleAnyway: the pod runs in the place with the smallest difference.",
  },
  "core.v1.Lifecycle": {
    postStart:
      "Action immediately after the container starts, at the same time as its command. If it fails, the container is stopped.",
    preStop: "Action before the container is stopped. It is part of the grace period.",
  },
  "core.v1.SecurityContext": {
    allowPrivilegeEscalation:
      "Whether a process can get more permissions than the process that started it.",
    capabilities: "Linux capabilities to add or to drop.",
    privileged: "Whether the container runs as root of the node. Default: false.",
    readOnlyRootFilesystem: "Whether the container can write only to its volumes. Default: false.",
    runAsGroup: "Group ID of the container's processes.",
    runAsNonRoot: "Whether the container is refused if it would run as root.",
    runAsUser: "User ID of the container's processes.",
  },
  "core.v1.PodSecurityContext": {
    fsGroup: "Group ID that owns the files of the volumes.",
    runAsGroup: "Group ID of all processes.",
    runAsNonRoot: "Whether containers are refused if they would run as root.",
    runAsUser: "User ID of all processes.",
    supplementalGroups: "Additional group IDs of all processes.",
  },
  "core.v1.Binding": {
    "": "Assigns a pod to a node. Created by schedulers.",
  },
  "node.v1.RuntimeClass": {
    "": "A way to run containers. Pods select it by name.",
  },
  "resource.v1.DeviceClass": {
    "": "A class of devices, such as all GPUs. Claims request devices of a class.",
  },
  "resource.v1.DeviceTaintRule": {
    "": "Taints the selected devices, which keeps new claims away or evicts their pods.",
  },
  "resource.v1.ResourceClaim": {
    "": "A request for devices, for one or several pods.",
  },
  "resource.v1.ResourceClaimTemplate": {
    "": "A template for resource claims. Each pod gets its own claim.",
  },
  "resource.v1.ResourceSlice": {
    "": "Devices of a node. Created by the driver of the devices.",
  },
};
