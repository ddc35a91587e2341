/**
 * Uses containers that fail now to predict failures of new pods. A fork runs no programs and pulls
 * no images, so it cannot detect such failures itself. Pure.
 */
import { CONFIGURATION_DIGEST } from "@sagong/addons/annotations";
import type { Stored } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { Container, ContainerStatus, Pod } from "@sagong/api/gen/core-v1";
import { type Answer, nameOf, problemAnswer } from "../why/answer.ts";

interface Failure {
  /** Name of the pod, for example `pod/web-1`. */
  readonly pod: string;
  readonly container: Container;
  /** `pull`: all containers with the same image fail. `crash`: only identical containers fail. */
  readonly kind: "pull" | "crash";
  readonly reason: string;
  /** Digest of the configuration with which the pod was restarted, if it was. */
  readonly digest: string | undefined;
}

const PULL_REASONS: ReadonlySet<string> = new Set([
  "ErrImagePull",
  "ImagePullBackOff",
  "InvalidImageName",
  "ErrImageNeverPull",
]);
const CRASH_REASONS: ReadonlySet<string> = new Set([
  "CrashLoopBackOff",
  "RunContainerError",
  "CreateContainerError",
  "CommandRequired",
]);

export class FailingContainers {
  readonly #failures: readonly Failure[];

  /** `pods`: the pods of the original cluster. */
  constructor(pods: readonly Stored<Pod>[]) {
    const failing = pods.filter(({ status }) => status?.containerStatuses?.some(failureOf));
    const works =
      failing.length === 0
        ? []
        : pods.flatMap((pod) => containersOf(pod, (status) => status?.ready === true));
    this.#failures = failing.flatMap((pod) =>
      containersOf(pod, (status) => failureOf(status) !== undefined).flatMap((one) => {
        const { container, status } = one;
        const failure = failureOf(status);
        const isMixed = works.some((other) => isAlike(other.container, container));
        return failure && !isMixed
          ? { pod: nameOf("pod", pod), container, digest: digestOf(pod), ...failure }
          : [];
      }),
    );
  }

  /** The reason why a new pod would not start. Undefined if there is none. */
  explainFailure(pod: Stored<Pod>): Answer | undefined {
    for (const [i, container] of (pod.spec?.containers ?? []).entries()) {
      const known = this.#failures.find((one) =>
        one.kind === "pull"
          ? one.container.image === container.image
          : isAlike(one.container, container) && one.digest === digestOf(pod),
      );
      if (!known) continue;
      const isPull = known.kind === "pull";
      const what = isPull ? `its image ${container.image}` : `its container ${container.name}`;
      const text = `would not become ready: ${what} already fails in ${known.pod} (${known.reason})`;
      const field = `spec.containers[${i}]${isPull ? ".image" : ""}`;
      return problemAnswer(nameOf("pod", pod), text, {
        field,
        help: [`sagong why ${known.pod} -n ${pod.metadata.namespace}`],
      });
    }
    return undefined;
  }
}

function digestOf({ metadata }: Pod): string | undefined {
  return metadata.annotations?.[CONFIGURATION_DIGEST];
}

interface ContainerWithStatus {
  readonly container: Container;
  readonly status: ContainerStatus | undefined;
}

function containersOf(
  { spec, status }: Pod,
  isMeant: (status: ContainerStatus | undefined) => boolean,
): readonly ContainerWithStatus[] {
  return (spec?.containers ?? [])
    .map((container) => ({
      container,
      status: status?.containerStatuses?.find(({ name }) => name === container.name),
    }))
    .filter((one) => isMeant(one.status));
}

function failureOf(
  status: ContainerStatus | undefined,
): Pick<Failure, "kind" | "reason"> | undefined {
  const { reason = "" } = status?.state?.waiting ?? {};
  if (PULL_REASONS.has(reason)) return { kind: "pull", reason };
  return CRASH_REASONS.has(reason) ? { kind: "crash", reason } : undefined;
}

/**
 * Whether two containers are equal. Ignores the mount of the token, whose name is different in each
 * pod.
 */
function isAlike(a: Container, b: Container): boolean {
  return equalTrees(withoutTokenMount(a), withoutTokenMount(b));
}

function withoutTokenMount({ volumeMounts = [], ...container }: Container): object {
  const own = volumeMounts.filter(({ mountPath }) => !mountPath.startsWith(TOKEN_FOLDER));
  return { ...container, volumeMounts: own };
}

const TOKEN_FOLDER = "/var/run/secrets/kubernetes.io/serviceaccount";
