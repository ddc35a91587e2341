/** Generators for workloads, disruption budgets and similar objects. */
import type { KubeObject } from "@sagong/api";
import type { CronJob } from "@sagong/api/gen/batch-v1";
import { jobOfCronJob } from "@sagong/client/objects";
import { CommandError } from "@sagong/client/session";
import {
  collectCommaSeparated,
  parseSignedInteger,
  option,
  switchOption,
} from "../../session/kubectl-flags.ts";
import { type Generator, objectOf } from "./generator.ts";
import { parseKeyValues, numberOrText } from "./key-values.ts";

interface DeploymentFlags {
  readonly image?: readonly string[];
  readonly replicas: number;
  readonly port?: number;
}

export const DEPLOYMENT: Generator<DeploymentFlags> = {
  name: "deployment",
  aliases: ["deploy"],
  about: "a deployment: identical pods that are kept running",
  usage: "--image=IMAGE [--replicas=N] [--port=PORT] [-- COMMAND [args...]]",
  example: "sagong create deployment web --image=node:26 --replicas=2 -- node server.js",
  options: [
    option(
      "--image <image>",
      "container image; repeat the flag for several containers",
      collectCommaSeparated,
    ),
    option("-r, --replicas <n>", "number of pods", parseSignedInteger, 1),
    option("--port <port>", "port on which the container listens", parseSignedInteger),
  ],
  make: ({ name, flags: { image: images = [], replicas, port }, command }) => {
    if (images.length === 0) throw new CommandError('required flag(s) "image" not set');
    if (images.length > 1 && command.length > 0)
      throw new CommandError("cannot specify multiple --image options and command");
    const labels = { app: name };
    const containers = images.map((image) => ({
      name: nameOfImage(image),
      image,
      ...(port === undefined ? {} : { ports: [{ containerPort: port }] }),
      ...(command.length === 0 ? {} : { command }),
    }));
    return objectOf("apps/v1", "Deployment", {
      name,
      labels,
      spec: {
        replicas,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers } },
      },
    });
  },
};

/** A valid container name from the last part of the image's name. */
function nameOfImage(image: string): string {
  const [last = ""] = (image.split("/").at(-1) ?? "").split(/[:@]/);
  return last.replaceAll(/[^a-zA-Z0-9-]+/g, "-").toLowerCase();
}

interface JobFlags {
  readonly image?: string;
  readonly restart?: string;
  readonly schedule?: string;
  readonly from?: string;
}

const JOB_OPTIONS = [
  option("--image <image>", "container image"),
  option("--restart <policy>", "restart policy: Never or OnFailure"),
];

export const JOB: Generator<JobFlags> = {
  name: "job",
  about: "a job: a pod that runs until it completes",
  usage: "(--image=IMAGE | --from=cronjob/NAME) [-- COMMAND [args...]]",
  example: "sagong create job backup --image=busybox -- sh -c 'echo done'",
  options: [...JOB_OPTIONS, option("--from <cronjob/name>", "create the job from this cron job")],
  make: async ({ name, flags, command, read }) => {
    const { from, image } = flags;
    if (from === undefined)
      return objectOf("batch/v1", "Job", { name, spec: jobSpec(name, flags, command) });
    if (image !== undefined || command.length > 0)
      throw new CommandError("cannot specify --image or a command with --from");
    return jobOf(await read(from), name);
  },
};

function jobOf(cronJob: KubeObject, name: string): KubeObject {
  const { kind } = cronJob;
  if (kind !== "CronJob")
    throw new CommandError(`from must be an existing cronjob, found a ${kind ?? "nameless kind"}`);
  return jobOfCronJob(cronJob as CronJob, name); // `kind` was checked above.
}

export const CRON_JOB: Generator<JobFlags> = {
  name: "cronjob",
  aliases: ["cj"],
  about: "a cron job, which starts jobs on a schedule",
  usage: "--image=IMAGE --schedule='MINUTE HOUR DAY MONTH WEEKDAY' [-- COMMAND [args...]]",
  example: "sagong create cronjob nightly --image=busybox --schedule='0 3 * * *' -- date",
  options: [...JOB_OPTIONS, option("--schedule <cron>", "when: '*/5 * * * *'")],
  make: ({ name, flags, command }) => {
    if (flags.schedule === undefined) throw new CommandError('required flag(s) "schedule" not set');
    const jobTemplate = {
      metadata: { name },
      spec: jobSpec(name, { restart: "OnFailure", ...flags }, command),
    };
    return objectOf("batch/v1", "CronJob", {
      name,
      spec: { schedule: flags.schedule, jobTemplate },
    });
  },
};

function jobSpec(
  name: string,
  { image, restart = "Never" }: JobFlags,
  command: readonly string[],
): object {
  if (image === undefined) throw new CommandError('required flag(s) "image" not set');
  const container = { name, image, ...(command.length === 0 ? {} : { command }) };
  return { template: { spec: { containers: [container], restartPolicy: restart } } };
}

interface BudgetFlags {
  readonly selector?: string;
  readonly minAvailable?: string;
  readonly maxUnavailable?: string;
}

export const BUDGET: Generator<BudgetFlags> = {
  name: "poddisruptionbudget",
  aliases: ["pdb"],
  about: "a pod disruption budget: how many pods may be unavailable at the same time",
  usage: "--selector=LABELS (--min-available=N | --max-unavailable=N)",
  example: "sagong create poddisruptionbudget web --selector=app=web --min-available=50%",
  options: [
    option("--selector <labels>", "labels of the pods, such as app=web"),
    option("--min-available <count>", "minimum number or percentage of available pods"),
    option("--max-unavailable <count>", "maximum number or percentage of unavailable pods"),
  ],
  make: ({ name, flags: { selector, minAvailable, maxUnavailable } }) => {
    if (selector === undefined) throw new CommandError("a selector must be specified");
    if ((minAvailable === undefined) === (maxUnavailable === undefined))
      throw new CommandError("one of min-available or max-unavailable must be specified, not both");
    const limit =
      minAvailable === undefined
        ? { maxUnavailable: numberOrText(maxUnavailable ?? "") }
        : { minAvailable: numberOrText(minAvailable) };
    const spec = { ...limit, selector: { matchLabels: parseKeyValues(selector, "--selector") } };
    return objectOf("policy/v1", "PodDisruptionBudget", { name, spec });
  },
};

interface PriorityFlags {
  readonly value: number;
  readonly globalDefault: boolean;
  readonly description?: string;
  readonly preemptionPolicy: string;
}

export const PRIORITY_CLASS: Generator<PriorityFlags> = {
  name: "priorityclass",
  aliases: ["pc"],
  about: "a priority class: how important pods are",
  usage: "--value=N [--global-default] [--description=TEXT]",
  example: "sagong create priorityclass high --value=1000 --description='placed first'",
  options: [
    option(
      "--value <n>",
      "priority; pods with a higher value are more important",
      parseSignedInteger,
      0,
    ),
    option("--description <text>", "description of when to use this class"),
    option(
      "--preemption-policy <policy>",
      "whether pods may preempt less important ones: PreemptLowerPriority or Never",
      "PreemptLowerPriority",
    ),
    switchOption("--global-default", "use this class for pods without a priority class"),
  ],
  make: ({ name, flags }): KubeObject => {
    const { value, description, globalDefault, preemptionPolicy } = flags;
    return objectOf("scheduling.k8s.io/v1", "PriorityClass", {
      name,
      value,
      description,
      preemptionPolicy,
      ...(globalDefault ? { globalDefault } : {}),
    });
  },
};
