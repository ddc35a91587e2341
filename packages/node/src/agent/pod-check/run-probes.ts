/** One run of a pod check: starts the probe pods, and turns their answers into steps. */
import type { PodCheckStep } from "@sagong/api/extensions";
import { errorText } from "@sagong/base";
import { hasOciRuntime, type ProbeDependencies, ProbePod, removeProbePods } from "./probe-pod.ts";
import type { ProbeAnswer, ProbeTask } from "./probe-program.ts";

export interface ProbePlan extends Pick<ProbeTask, "patienceMs" | "name" | "service"> {
  /** Folder for logs, which is removed afterwards. */
  readonly folder: string;
  /** Whether to start a second pod for the first pod to connect to. */
  readonly hasPeer: boolean;
}

const PEER_PORT = 8080;
/** The second pod ends by itself after this time, in case the agent is killed. */
const PEER_LIFE_MS = 60_000;

/** Resolves after the pods have been removed. Rejects only if the removal fails. */
export async function runProbes(
  { folder, hasPeer, ...plan }: ProbePlan,
  dependencies: ProbeDependencies,
): Promise<readonly PodCheckStep[]> {
  const { runtime } = dependencies;
  try {
    const pod = hasPeer ? await startPeer(folder, dependencies) : undefined;
    const task = { ...plan, pod };
    const answer = await (await ProbePod.open(folder, dependencies)).run(task);
    const message = hasOciRuntime(runtime)
      ? "A container starts"
      : "A pod starts as a host process";
    return [{ name: "container", outcome: "passed", message }, ...networkSteps(task, answer)];
  } catch (error) {
    return [failedStartStep(errorText(error))];
  } finally {
    await removeProbePods(folder, runtime);
  }
}

export function failedStartStep(reason: string): PodCheckStep {
  return { name: "container", outcome: "failed", message: `A container does not start: ${reason}` };
}

async function startPeer(
  folder: string,
  dependencies: ProbeDependencies,
): Promise<ProbeTask["pod"]> {
  const peer = await ProbePod.open(folder, dependencies);
  await peer.run({ listen: PEER_PORT, patienceMs: PEER_LIFE_MS });
  return { host: await peer.address(), port: PEER_PORT };
}

function networkSteps(task: ProbeTask, answer: ProbeAnswer): readonly PodCheckStep[] {
  const step = (name: keyof ProbeAnswer, verb: string, object: string): PodCheckStep => {
    const reason = answer[name];
    return reason === undefined
      ? {
          name,
          outcome: "passed",
          message: `A pod ${verb === "reach" ? "reaches" : "resolves"} ${object}`,
        }
      : { name, outcome: "failed", message: `A pod cannot ${verb} ${object}: ${reason}` };
  };
  const { name, service, pod } = task;
  return [
    ...(name ? [step("name", "resolve", `${name.text} at ${name.servers.join(", ")}`)] : []),
    ...(service ? [step("service", "reach", `the service kubernetes at ${service.host}`)] : []),
    ...(pod ? [step("pod", "reach", "another pod of its node")] : []),
  ];
}
