/**
 * Gives pods access to the API server. Adds a volume with the service account token, the CA
 * certificate and the namespace. Mounts the volume in each container at the path that clients
 * expect. Pure.
 */
import { ACCOUNT_FOLDER, ROOT_CA_NAME } from "@sagong/api";
import type { Container, Pod, ServiceAccount, Volume } from "@sagong/api/gen/core-v1";
import type { ApiServerAddOns } from "./add-ons.ts";

const PREFIX = "kube-api-access-";
/**
 * Lifetime of the token: an hour and seven seconds. This unusual value tells the server that the
 * user did not choose the lifetime (KEP-1205).
 */
const TOKEN_SECONDS = 3_607;

/** Whether the pod gets a token. The pod's setting has priority over that of its account. */
export function wantsToken(
  pod: Pod,
  account: ServiceAccount | undefined,
  addOns?: ApiServerAddOns,
): boolean {
  return (
    pod.spec?.automountServiceAccountToken ??
    account?.automountServiceAccountToken ??
    !addOns?.declinesToken?.(pod)
  );
}

/** `newName` generates a volume name with the given prefix. A container's own mount at the same path is kept. */
export function withTokenVolume(
  spec: NonNullable<Pod["spec"]>,
  newName: (base: string) => string,
): NonNullable<Pod["spec"]> {
  const { volumes = [], initContainers, containers } = spec;
  if ([...(initContainers ?? []), ...containers].every(hasMount)) return spec;
  const known = volumes.find((volume) => volume.name.startsWith(PREFIX));
  const name = known?.name ?? newName(PREFIX);
  const withMount = (container: Container): Container => {
    if (hasMount(container)) return container;
    const mount = { name, readOnly: true, mountPath: ACCOUNT_FOLDER };
    return { ...container, volumeMounts: [...(container.volumeMounts ?? []), mount] };
  };
  return {
    ...spec,
    volumes: known ? volumes : [...volumes, tokenVolume(name)],
    ...(initContainers ? { initContainers: initContainers.map(withMount) } : {}),
    containers: containers.map(withMount),
  };
}

function hasMount({ volumeMounts = [] }: Container): boolean {
  return volumeMounts.some(({ mountPath }) => mountPath === ACCOUNT_FOLDER);
}

function tokenVolume(name: string): Volume {
  const fieldRef = { apiVersion: "v1", fieldPath: "metadata.namespace" };
  return {
    name,
    projected: {
      defaultMode: 0o644,
      sources: [
        { serviceAccountToken: { expirationSeconds: TOKEN_SECONDS, path: "token" } },
        { configMap: { name: ROOT_CA_NAME, items: [{ key: "ca.crt", path: "ca.crt" }] } },
        { downwardAPI: { items: [{ path: "namespace", fieldRef }] } },
      ],
    },
  };
}
