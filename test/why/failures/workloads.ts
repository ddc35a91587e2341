/** Jobs, rollouts and autoscalers that make no progress. */
import { type Failure, MISSING } from "../support/failure.ts";
import {
  deployment,
  env,
  IMAGE,
  job,
  object,
  podTemplate,
  SERVE,
  shell,
} from "../support/manifests.ts";
import { both, crashes, hasEvent, shows } from "../support/symptoms.ts";

const JOBS = "https://kubernetes.io/docs/concepts/workloads/controllers/job/";
const DEPLOYMENTS = "https://kubernetes.io/docs/concepts/workloads/controllers/deployment/";
const AUTOSCALER = ["autoscaling/v2", "HorizontalPodAutoscaler", "web"] as const;
const REQUESTS = { resources: { requests: { cpu: "20m" } } };

function autoscaler(target: string): object {
  const resource = { name: "cpu", target: { type: "Utilization", averageUtilization: 70 } };
  const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: target };
  return object(...AUTOSCALER, {
    spec: { scaleTargetRef, maxReplicas: 2, metrics: [{ type: "Resource", resource }] },
  });
}

export const WORKLOAD_FAILURES: readonly Failure[] = [
  {
    name: "migration",
    title: "a job has used up its retries",
    source: JOBS,
    plant: (site) => {
      const script = site.pick(`echo 'ERROR: relation "orders" already exists'; exit 3`, "true");
      return site.apply(job("migrate", { container: shell(script), spec: { backoffLimit: 1 } }));
    },
    symptom: shows(["batch/v1", "Job", "migrate"], /BackoffLimitExceeded/),
    subject: "job/migrate",
    cause: [/orders\W+ already exists/],
  },
  {
    name: "export",
    title: "a job never completes, because a second container keeps running",
    source: "https://kubernetes.io/docs/concepts/workloads/pods/sidecar-containers/",
    plant: (site) => {
      const work = { name: "report", image: IMAGE, ...shell("echo done") };
      const proxy = { name: "sql-proxy", image: IMAGE };
      const pod = site.pick<object>(
        { containers: [work, proxy] },
        { containers: [work], initContainers: [{ ...proxy, restartPolicy: "Always" }] },
      );
      return site.apply(job("report", { pod }));
    },
    symptom: async (site) =>
      (await site.pods()).some(({ status }) => {
        const states = status?.containerStatuses?.map(({ state }) => state) ?? [];
        return states.some((one) => one?.terminated) && states.some((one) => one?.running);
      }),
    subject: "job/report",
    cause: [/sql-proxy/, /run/i],
  },
  {
    name: "nightly",
    title: "a CronJob was left suspended",
    source: "https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/",
    plant: (site) => {
      const pod = { restartPolicy: "Never" };
      const template = podTemplate("backup", { container: shell("true"), pod });
      const jobTemplate = { spec: { template } };
      const spec = { schedule: "0 3 * * *", suspend: site.pick(true, false), jobTemplate };
      return site.apply(object("batch/v1", "CronJob", "backup", { spec }));
    },
    symptom: shows(["batch/v1", "CronJob", "backup"], /"suspend":true/),
    subject: "cronjob/backup",
    cause: [/suspend/i],
  },
  {
    name: "release",
    title: "the new version crashes, while the old one still serves",
    source: DEPLOYMENTS,
    plant: async (site) => {
      const refuse = 'echo "invalid log level: $LOG_LEVEL"; exit 2';
      const script = shell(`case $LOG_LEVEL in info|debug) ${SERVE};; *) ${refuse};; esac`);
      const readinessProbe = { tcpSocket: { port: 8080 }, periodSeconds: 2 };
      const version = (level: string): object =>
        deployment("web", {
          container: { ...script, ...env({ LOG_LEVEL: level }), readinessProbe },
        });
      await site.start(version("info"));
      await site.apply(version(site.pick("verbose", "debug")));
    },
    symptom: crashes("web"),
    subject: "deployment/web",
    cause: [/invalid log level: verbose|LOG_LEVEL.*verbose/],
  },
  {
    name: "no-effect",
    title: "a change is not rolled out, because the deployment is paused",
    source: DEPLOYMENTS,
    isGreen: true,
    plant: async (site) => {
      await site.start(deployment("web"));
      const spec = { paused: site.pick(true, false) };
      await site.apply(deployment("web", { container: env({ VERSION: "2" }), spec }));
    },
    symptom: shows(["apps/v1", "Deployment", "web"], /DeploymentPaused/),
    subject: "deployment/web",
    cause: [/paused/i],
  },
  {
    name: "percent",
    title: "an autoscaler has no value, because one container requests no CPU",
    source: "https://github.com/kubernetes/kubernetes/issues/79365",
    isGreen: true,
    plant: async (site) => {
      const containers = [
        { name: "web", image: IMAGE, ...REQUESTS },
        {
          name: "log-shipper",
          image: IMAGE,
          ...shell("sleep 9999"),
          ...site.pick<object>({}, REQUESTS),
        },
      ];
      await site.start(deployment("web", { pod: { containers } }));
      await site.apply(autoscaler("web"));
    },
    // The original control plane has no metrics server, and reports that first.
    symptom: both(
      shows(AUTOSCALER, /FailedGetResourceMetric/),
      hasEvent(/missing request|get pods\.metrics/),
    ),
    subject: "horizontalpodautoscaler/web",
    cause: [/log-shipper/, /request/i],
    causeOnOriginal: [/metrics API/],
  },
  {
    name: "scale-ref",
    title: "an autoscaler names a deployment that was renamed",
    source: "https://kubernetes.io/docs/tasks/run-application/horizontal-pod-autoscale/",
    isGreen: true,
    plant: (site) =>
      site.start(
        deployment("web", { container: REQUESTS }),
        autoscaler(site.pick("web-app", "web")),
      ),
    symptom: shows(AUTOSCALER, /FailedGetScale/),
    subject: "horizontalpodautoscaler/web",
    cause: [/web-app/, MISSING],
  },
];
