/** Texts of `kubectl explain` for the kinds that create pods. */
import type { TypeSentences } from "./sentences.ts";

const MIN_READY =
  "Time in seconds that a new pod must be ready before it counts as available. Default: 0.";
const STATUS = "The current state, written by the controller.";
const SPEC = "The desired state.";
const REPLICAS = "Desired number of pods. Default: 1.";
const TEMPLATE = "Template for the pods.";
const UPDATE_STRATEGY = "How old pods are replaced after a change of the template.";
const OLD_TEMPLATES = "Number of old templates to keep for a rollback. Default: 10.";

export const WORKLOADS: TypeSentences = {
  "apps.v1.Deployment": {
    "": "Keeps a number of identical pods running, and replaces them step by step when their template changes.",
    spec: SPEC,
    status: STATUS,
  },
  "apps.v1.DeploymentSpec": {
    minReadySeconds: MIN_READY,
    paused: "Whether changes of the template do not start a rollout. Default: false.",
    progressDeadlineSeconds:
      "Time in seconds without progress after which a rollout has failed. Default: 600.",
    replicas: REPLICAS,
    revisionHistoryLimit: "Number of old replica sets to keep for a rollback. Default: 10.",
    selector:
      "Labels of the pods that belong to the deployment. They must match the template. Cannot be changed.",
    strategy: UPDATE_STRATEGY,
    template: TEMPLATE,
  },
  "apps.v1.DeploymentStrategy": {
    rollingUpdate: "For RollingUpdate: how many pods may be added or missing during a rollout.",
    type: "RollingUpdate: replace a few pods at a time. Recreate: delete all old pods first. Default: RollingUpdate.",
  },
  "apps.v1.RollingUpdateDeployment": {
    maxSurge:
      "Maximum number of additional pods, or a percentage, which is rounded up. Default: 25%.",
    maxUnavailable:
      "Maximum number of missing pods, or a percentage, which is rounded down. Default: 25%.",
  },
  "apps.v1.ReplicaSet": {
    "": "Keeps a number of identical pods running. Usually created by a Deployment.",
    spec: SPEC,
    status: STATUS,
  },
  "apps.v1.ReplicaSetSpec": {
    minReadySeconds: MIN_READY,
    replicas: REPLICAS,
    selector: "Labels of the pods that belong to the replica set. Cannot be changed.",
    template: TEMPLATE,
  },
  "core.v1.ReplicationController": {
    "": "Keeps a number of identical pods running. Use a Deployment instead, which can also update them.",
    spec: SPEC,
    status: STATUS,
  },
  "core.v1.ReplicationControllerSpec": {
    minReadySeconds: MIN_READY,
    replicas: REPLICAS,
    selector: "Labels of the pods that belong to the controller. Default: the template's labels.",
    template: TEMPLATE,
  },
  "apps.v1.ControllerRevision": {
    "": "An earlier template of a StatefulSet or DaemonSet, kept for a rollback.",
    data: "The template. Cannot be changed.",
    revision: "Number of the revision. The latest one has the highest number.",
  },
  "apps.v1.StatefulSet": {
    "": "Keeps pods running that have stable names (web-0, web-1, …) and their own storage.",
    spec: SPEC,
    status: STATUS,
  },
  "apps.v1.StatefulSetSpec": {
    minReadySeconds: MIN_READY,
    ordinals: "Number of the first pod. Default: 0.",
    persistentVolumeClaimRetentionPolicy:
      "Whether claims are deleted with their pod or with the set. Default: they are kept.",
    podManagementPolicy:
      "OrderedReady: start and stop one pod after another. Parallel: all at the same time. Default: OrderedReady. Cannot be changed.",
    replicas: REPLICAS,
    revisionHistoryLimit: OLD_TEMPLATES,
    selector: "Labels of the pods that belong to the set. Cannot be changed.",
    serviceName: "Headless service that gives each pod a DNS name. Cannot be changed.",
    template: TEMPLATE,
    updateStrategy: UPDATE_STRATEGY,
    volumeClaimTemplates: "Templates for each pod's own claims. A replaced pod keeps its claims.",
  },
  "apps.v1.StatefulSetUpdateStrategy": {
    rollingUpdate: "For RollingUpdate: which pods are replaced, and how many at a time.",
    type: "RollingUpdate: replace pods, the highest number first. OnDelete: replace a pod when it is deleted. Default: RollingUpdate.",
  },
  "apps.v1.RollingUpdateStatefulSetStrategy": {
    maxUnavailable: "Maximum number of missing pods, or a percentage. Default: 1.",
    partition: "Pods with a lower number than this keep the old template. Default: 0.",
  },
  "apps.v1.StatefulSetPersistentVolumeClaimRetentionPolicy": {
    whenDeleted: "Claims after the set was deleted: Retain or Delete. Default: Retain.",
    whenScaled: "Claims of pods that were removed by scaling: Retain or Delete. Default: Retain.",
  },
  "apps.v1.DaemonSet": {
    "": "Keeps one pod running on each node, or on each node that the template selects.",
    spec: SPEC,
    status: STATUS,
  },
  "apps.v1.DaemonSetSpec": {
    minReadySeconds: MIN_READY,
    revisionHistoryLimit: OLD_TEMPLATES,
    selector: "Labels of the pods that belong to the set. Cannot be changed.",
    template: "Template for the pods. Its node selector and affinity select the nodes.",
    updateStrategy: UPDATE_STRATEGY,
  },
  "apps.v1.DaemonSetUpdateStrategy": {
    rollingUpdate: "For RollingUpdate: on how many nodes pods are replaced at the same time.",
    type: "RollingUpdate: replace pods a few nodes at a time. OnDelete: replace a pod when it is deleted. Default: RollingUpdate.",
  },
  "apps.v1.RollingUpdateDaemonSet": {
    maxSurge:
      "Maximum number of nodes, or a percentage, that run the new pod before the old one stops. Default: 0.",
    maxUnavailable: "Maximum number of nodes without a pod, or a percentage. Default: 1.",
  },
  "batch.v1.Job": {
    "": "Runs pods until a number of them have succeeded.",
    spec: SPEC,
    status: STATUS,
  },
  "batch.v1.JobSpec": {
    activeDeadlineSeconds: "Maximum run time in seconds. After that, the job is stopped and fails.",
    backoffLimit: "Number of failed pods that are replaced before the job fails. Default: 6.",
    backoffLimitPerIndex: "The same limit for each index. Other indexes continue when one fails.",
    completionMode:
      "NonIndexed: any pods count. Indexed: each number from 0 needs one successful pod. Default: NonIndexed.",
    completions: "Number of pods that must succeed. Default: 1.",
    managedBy: "Controller that runs the job, if it is not the cluster's own. Cannot be changed.",
    manualSelector: "Whether you set the selector yourself. Rarely needed.",
    maxFailedIndexes: "Maximum number of failed indexes. If more fail, the job fails.",
    parallelism: "Number of pods that run at the same time. Default: 1.",
    podFailurePolicy: "Rules for failed pods, by their exit codes and conditions.",
    podReplacementPolicy:
      "When a pod is replaced. TerminatingOrFailed: as soon as it is being stopped. Failed: after it has stopped.",
    selector: "Labels of the pods that belong to the job. Set by the server.",
    successPolicy: "Indexes whose success is enough for the job to succeed.",
    suspend: "Whether the job is suspended. Its running pods are stopped. Default: false.",
    template: "Template for the pods. Its restartPolicy must be Never or OnFailure.",
    ttlSecondsAfterFinished:
      "Time in seconds after which a finished job is deleted. Default: it is kept.",
  },
  "batch.v1.CronJob": {
    "": "Creates jobs on a schedule.",
    spec: SPEC,
    status: "Running jobs, and the time of the last one. Written by the controller.",
  },
  "batch.v1.CronJobSpec": {
    concurrencyPolicy:
      "What happens if the previous job is still running. Allow: both run. Forbid: the new job is skipped. Replace: the old job is stopped. Default: Allow.",
    failedJobsHistoryLimit: "Number of failed jobs to keep. Default: 1.",
    jobTemplate: "Template for the jobs.",
    schedule:
      "Schedule in cron format: minute, hour, day of the month, month, day of the week. Also @hourly, @daily, @weekly and others.",
    startingDeadlineSeconds:
      "Maximum delay of a job in seconds. A job that could not start in this time is skipped.",
    successfulJobsHistoryLimit: "Number of successful jobs to keep. Default: 3.",
    suspend: "Whether no jobs are created. Default: false.",
    timeZone: "Time zone of the schedule, such as Asia/Seoul. Default: the controller manager's.",
  },
  "batch.v1.JobTemplateSpec": {
    metadata: "Labels and annotations of the jobs.",
    spec: "Spec of the jobs.",
  },
};
