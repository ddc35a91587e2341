/**
 * ServiceAccount: a new pod needs an existing service account. It gets a token of that account for
 * the API server, and the account's image pull secrets if it names none itself. May change
 * `spec.serviceAccountName`, `spec.serviceAccount`, `spec.imagePullSecrets`, `spec.volumes` and the
 * mounts of containers.
 *
 * Also refuses secrets that the account does not allow, in new pods and in ephemeral containers.
 */
import { SERVICE_ACCOUNTS } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { generateName } from "@sagong/api/meta";
import { MIRROR_ANNOTATION } from "@sagong/api/types";
import { podReferences } from "../authorization/node/pod-references.ts";
import type { AdmissionPlugin, AdmissionReader, AdmissionRequest } from "./admission.ts";
import { admissionForbidden } from "./admission-forbidden.ts";
import { wantsToken, withTokenVolume } from "./automount-token.ts";
import {
  ephemeralSecretError,
  enforcesMountableSecrets,
  secretError,
} from "./mountable-secrets.ts";

/**
 * A controller creates this account in every namespace. The first pods may be created before the
 * account exists.
 */
const DEFAULT_ACCOUNT = "default";

export const SERVICE_ACCOUNT: AdmissionPlugin = {
  name: "ServiceAccount",
  operations: ["create", "update"],
  resources: ["pods"],
  subresources: ["ephemeralcontainers"],
  admit: (request, reader) =>
    request.operation === "create" ? admitNewPod(request, reader) : request.object,
  validate: (request, reader) => {
    if (request.operation === "create")
      return checkSecrets(request, { reader, errorOf: secretError });
    if (request.context.subresource === undefined) return;
    return checkSecrets(request, { reader, errorOf: ephemeralSecretError });
  },
};

async function admitNewPod(request: AdmissionRequest, reader: AdmissionReader): Promise<Pod> {
  const pod = request.object as Pod; // The plug-in runs only for this resource.
  if (!pod.spec) return pod;
  if (isMirrorPod(pod)) return admitMirror(request, pod);
  const { serviceAccountName: name = DEFAULT_ACCOUNT, imagePullSecrets = [] } = pod.spec;
  const { namespace = "" } = pod.metadata;
  const account = await reader.read(SERVICE_ACCOUNTS, { namespace, name });
  if (!account && name !== DEFAULT_ACCOUNT) {
    const missing = `serviceaccount "${name}" not found`;
    throw admissionForbidden(
      request,
      `error looking up service account ${namespace}/${name}: ${missing}`,
    );
  }
  const newName = (base: string): string => generateName(base, reader.random);
  const asked = wantsToken(pod, account, request.addOns)
    ? withTokenVolume(pod.spec, newName)
    : pod.spec;
  const spec = { ...asked, serviceAccountName: name, serviceAccount: name };
  const secrets = imagePullSecrets.length > 0 ? imagePullSecrets : account?.imagePullSecrets;
  return { ...pod, spec: secrets ? { ...spec, imagePullSecrets: secrets } : spec };
}

/**
 * Whether the pod mirrors a static pod that the node runs from a file. A mirror pod must match that
 * file.
 */
function isMirrorPod({ metadata }: Pod): boolean {
  return metadata.annotations?.[MIRROR_ANNOTATION] !== undefined;
}

function admitMirror(request: AdmissionRequest, pod: Pod): Pod {
  if (pod.spec?.serviceAccountName)
    throw admissionForbidden(request, "a mirror pod may not reference service accounts");
  const { [MIRROR_ANNOTATION]: _mark, ...annotations } = pod.metadata.annotations ?? {};
  const used = podReferences(
    { ...pod, metadata: { ...pod.metadata, annotations } },
    request.addOns?.secretAnnotation,
  );
  if (used.some(({ resource }) => resource === "secrets"))
    throw admissionForbidden(request, "a mirror pod may not reference secrets");
  return pod;
}

/** Rejects if the pod uses secrets that its account does not allow. */
async function checkSecrets(
  request: AdmissionRequest,
  { reader, errorOf }: { readonly reader: AdmissionReader; readonly errorOf: typeof secretError },
): Promise<void> {
  const pod = request.object as Pod; // The plug-in runs only for pods.
  if (isMirrorPod(pod)) return;
  const { serviceAccountName: name = DEFAULT_ACCOUNT } = pod.spec ?? {};
  const key = { namespace: pod.metadata.namespace ?? "", name };
  const account = await reader.read(SERVICE_ACCOUNTS, key);
  const error = account && enforcesMountableSecrets(account) ? errorOf(pod, account) : undefined;
  if (error !== undefined) throw admissionForbidden(request, error);
}
