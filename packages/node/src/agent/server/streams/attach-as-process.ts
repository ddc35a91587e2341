/** Presents the streams of a container's main process like those of a command, for `kubectl attach`. */
import type { Container } from "@sagong/api/gen/core-v1";
import type { Clock } from "@sagong/base";
import type { RemoteProcess } from "../../runtime/model/container-streams.ts";
import type { ContainerRuntime } from "../../runtime/runtime.ts";

export interface Attachment {
  readonly id: string;
  /** The container in the pod's spec. */
  readonly container: Pick<Container, "stdinOnce" | "tty"> | undefined;
  /** Whether the client sends input. */
  readonly stdin: boolean;
}

/** Time for the container's answer to the last input, before the client is detached. */
const LAST_OUTPUT_MS = 1_000;

/**
 * The end of the client's input either closes the container's input (`stdinOnce` without a
 * terminal), or detaches the client. containerd and Docker have the same rule.
 *
 * The exit code is always 0, because an attached client treats any container exit as a success. The
 * real exit code is in the pod's status.
 */
export async function attachAsProcess(
  { id, container, stdin }: Attachment,
  { runtime, clock }: { readonly runtime: ContainerRuntime; readonly clock: Clock },
): Promise<RemoteProcess> {
  const streams = await runtime.attach(id, { stdin });
  const exited = new Promise<number>((resolve) => {
    streams.stdout.once("close", () => resolve(0));
  });
  const closesInput = container?.stdinOnce === true && container.tty !== true;
  if (!closesInput) {
    streams.stdin?.once("finish", () => {
      const timer = clock.schedule(LAST_OUTPUT_MS, () => streams.close());
      void exited.then(() => timer.cancel());
    });
  }
  return { ...streams, exited };
}
