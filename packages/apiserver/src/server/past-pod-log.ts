/**
 * pods/log at a past moment. The pod's status of that time names the run, and the pod's node has
 * the run's log or its last lines. A run that was going on ends at that moment, or at `untilTime`.
 */
import { badRequest, ifFound, type ObjectKey, parseLogOptions } from "@sagong/api";
import type { ContainerStatus, Pod } from "@sagong/api/gen/core-v1";
import { KEPT_LINES_HEADER, KEPT_RUN_BYTES, runLogPath } from "@sagong/client/agent";
import { forwardBody } from "./forward-body.ts";
import { sendWarnings } from "./http-exchange.ts";
import { chooseContainer, findAgentAddress } from "./pod-agent.ts";
import { openAgentLog, sendEmptyLog } from "./pod-log.ts";
import type { ResourceCall } from "./resource-request.ts";

interface PastRun {
  readonly id: string;
  readonly isRunning: boolean;
}

const KEPT_WARNING = `these are the lines that the node has kept: at most the last ${KEPT_RUN_BYTES / 1_024} KiB of the run`;

/** The clock of `call` shows the past moment. */
export async function sendPastPodLog(call: ResourceCall, key: ObjectKey, pod: Pod): Promise<void> {
  const { url, response, server } = call;
  const { previous, sinceSeconds } = parseLogOptions(url.searchParams, key.name);
  const container = chooseContainer(pod, key, url.searchParams.get("container") ?? undefined);
  const nodeName = pod.spec?.nodeName;
  if (!nodeName) return sendEmptyLog(response);
  const run = runOf(statusOf(pod, container), previous);
  if (!run) {
    const what = previous ? "had no previous run" : "had not started";
    throw badRequest(`container "${container}" in pod "${key.name}" ${what} at that time`);
  }
  const agent = await ifFound(findAgentAddress(server.registry, nodeName));
  if (!agent) throw badRequest(`the log was on node ${nodeName}, which no longer exists`);
  if (agent.isKubelet)
    throw badRequest(`node ${nodeName} runs a kubelet, which keeps no past logs`);
  const query = new URLSearchParams(url.search);
  query.delete("follow");
  if (sinceSeconds !== undefined) {
    query.delete("sinceSeconds");
    query.set(
      "sinceTime",
      new Date(Math.max(0, server.clock.wallMs() - sinceSeconds * 1_000)).toISOString(),
    );
  }
  if (run.isRunning && !query.has("untilTime"))
    query.set("untilTime", new Date(server.clock.wallMs()).toISOString());
  const { namespace = "", uid = "" } = pod.metadata;
  const containerId = run.id.replace(/^[^:]*:\/\//, "");
  const path = `${runLogPath({ namespace, uid, containerId })}?${query.toString()}`;
  const answer = await openAgentLog({ ...agent, path, signal: call.request.signal }, server);
  if (answer.headers[KEPT_LINES_HEADER]) sendWarnings(response, [KEPT_WARNING]);
  response.setHeader("content-type", "text/plain");
  response.statusCode = 200;
  await forwardBody(answer, response);
}

/** While a container waits for its restart, its last run is both the current and the previous one. */
function runOf(status: ContainerStatus | undefined, previous: boolean): PastRun | undefined {
  const { state, lastState, containerID } = status ?? {};
  const isLast = previous || state?.waiting !== undefined;
  const id = isLast ? lastState?.terminated?.containerID : containerID;
  return id ? { id, isRunning: !isLast && state?.running !== undefined } : undefined;
}

function statusOf({ status }: Pod, container: string): ContainerStatus | undefined {
  return [
    status?.initContainerStatuses,
    status?.containerStatuses,
    status?.ephemeralContainerStatuses,
  ]
    .flatMap((statuses) => statuses ?? [])
    .find(({ name }) => name === container);
}
