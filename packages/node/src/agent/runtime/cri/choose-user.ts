/**
 * Chooses a container's user if the pod sets none. Uses the image's user, and passes it to the
 * runtime the same way as the kubelet.
 */
import type { ImageService, RuntimeImage } from "../image-service.ts";
import type { ContainerConfig, ContainerUser, UserNames } from "../model/container-config.ts";
import { RuntimeError } from "../runtime.ts";

export interface ChosenUser {
  readonly user: ContainerUser | undefined;
  /** The user name. Set if only the image knows the numeric id. */
  readonly userName: string | undefined;
}

/** Rejects with `RuntimeError` if runAsNonRoot forbids the image's user, or a group has no id. */
export async function chooseUser(
  { user, image, imageId = image }: ContainerConfig,
  images: Pick<ImageService, "imageStatus">,
): Promise<ChosenUser> {
  if (user?.names) return { user, userName: resolveUserName(user.names, user.nonRoot) };
  const isSettled = !user || user.uid !== undefined || (user.gid === undefined && !user.nonRoot);
  if (isSettled) return { user, userName: undefined };
  const own = (await images.imageStatus(imageId))?.user ?? ROOT;
  if (user.nonRoot) checkNonRoot(own);
  return "uid" in own
    ? { user: { ...user, uid: own.uid }, userName: undefined }
    : { user, userName: own.name };
}

/** Returns the user's name. The CRI accepts no group names, and cannot resolve a name to an id. */
function resolveUserName({ user, group, groups }: UserNames, nonRoot: boolean): string | undefined {
  const named = group ?? groups[0];
  if (named === undefined && !nonRoot) return user;
  throw new RuntimeError(
    "CreateContainerConfigError",
    named === undefined
      ? `container has runAsNonRoot and non-numeric user (${user}), cannot verify user is non-root`
      : `group "${named}" is a name, which this node's container runtime cannot look up: expected its id`,
  );
}

const ROOT: NonNullable<RuntimeImage["user"]> = { uid: 0 };

/** The kubelet's messages (pkg/kubelet/kuberuntime/security_context.go). */
function checkNonRoot(own: NonNullable<RuntimeImage["user"]>): void {
  const reason = "CreateContainerConfigError";
  if ("name" in own) {
    throw new RuntimeError(
      reason,
      `container has runAsNonRoot and image has non-numeric user (${own.name}), cannot verify user is non-root`,
    );
  }
  if (own.uid === 0) {
    throw new RuntimeError(reason, "container has runAsNonRoot and image will run as root");
  }
}
