/**
 * Connects the error of a program with the setting of its container that causes it: a read-only
 * folder, a volume, the user, the image's processor, or a secret. Pure.
 */
import { NODES, SECRETS, type Stored } from "@sagong/api";
import { decodeBase64 } from "@sagong/api/codec";
import type { Container, ContainerStatus, Pod, Volume, VolumeMount } from "@sagong/api/gen/core-v1";
import { type Answer, nameOf, problemAnswer } from "../answer.ts";
import type { Facts } from "../facts.ts";
import { dataReferencesOf } from "./missing-references.ts";
import { isHostProcess, NOT_FOUND, pathsIn } from "./volume-help.ts";

export interface FailingContainer {
  readonly pod: Stored<Pod>;
  readonly container: Container;
  readonly place: string;
  readonly status: ContainerStatus | undefined;
}

interface MountedVolume {
  readonly mount: VolumeMount;
  readonly volume: Volume;
  readonly field: string;
}

const READ_ONLY = /read-only file system|\bEROFS\b/i;
const DENIED = /permission denied|\bEACCES\b/i;
const WRONG_FORMAT = /exec format error/i;
const LOGIN_REFUSED =
  /authenticat|unauthorized|access denied|WRONGPASS|invalid (?:password|token|credentials|header|api.?key)/i;
const LINE_FEED = 10;

/** `said` has the lines of the log, or the runtime's error. Undefined if no setting explains them. */
export function explainSetup(
  facts: Facts,
  failing: FailingContainer,
  said: readonly string[],
): Answer | undefined {
  // Host processes have the files of their machine.
  const lines = isHostProcess(failing.status) ? [] : said;
  return (
    explainReadOnly(failing, lines) ??
    explainDeniedVolume(failing, lines) ??
    explainHiddenFile(facts, failing, lines) ??
    explainWrongFormat(facts, failing, lines) ??
    explainLineBreak(facts, failing, said)
  );
}

function explainReadOnly(failing: FailingContainer, said: readonly string[]): Answer | undefined {
  const { pod, container, place } = failing;
  const line = said.findLast((one) => READ_ONLY.test(one));
  if (line === undefined) return undefined;
  const path = pathsIn(line).at(-1);
  const mounted = path === undefined ? undefined : findMount(failing, path);
  if (mounted) {
    const { mount, volume, field } = mounted;
    if (!mount.readOnly && !hasOnlyKeys(volume)) return undefined;
    const text = `writes to ${path}, but its volume ${volume.name} is read-only`;
    const help = [
      `mount a writable volume at ${mount.mountPath}, or give the program another folder`,
    ];
    return problemAnswer(nameOf("pod", pod), text, { field, help });
  }
  if (!container.securityContext?.readOnlyRootFilesystem) return undefined;
  const text = `writes to ${path ?? "a file"}, but its root file system is read-only`;
  return problemAnswer(nameOf("pod", pod), text, {
    field: `${place}.securityContext.readOnlyRootFilesystem`,
    help: ["mount an emptyDir volume at each folder that the program writes to"],
  });
}

function explainDeniedVolume(
  failing: FailingContainer,
  said: readonly string[],
): Answer | undefined {
  const { pod, container, status } = failing;
  const { fsGroup, runAsUser } = pod.spec?.securityContext ?? {};
  const user = container.securityContext?.runAsUser ?? runAsUser ?? status?.user?.linux?.uid;
  if (Number(user) === 0 || fsGroup !== undefined) return undefined;
  for (const path of said.filter((line) => DENIED.test(line)).flatMap(pathsIn)) {
    const { volume } = findMount(failing, path) ?? {};
    if (!volume?.persistentVolumeClaim && !volume?.ephemeral) continue;
    const who = user === undefined ? "the user of its image" : `user ${user}`;
    const text = `runs as ${who}, who has no access to ${path} in its volume ${volume.name}`;
    return problemAnswer(nameOf("pod", pod), text, {
      field: "spec.securityContext.fsGroup",
      help: [
        "set securityContext.fsGroup in the pod: the volume's files then belong to that group",
        "for hostPath and NFS volumes, which ignore fsGroup: change the owner of their folder",
      ],
    });
  }
  return undefined;
}

/** A volume replaces the whole folder at which it is mounted. */
function explainHiddenFile(
  facts: Facts,
  failing: FailingContainer,
  said: readonly string[],
): Answer | undefined {
  for (const path of said.filter((line) => NOT_FOUND.test(line)).flatMap(pathsIn)) {
    const mounted = findMount(failing, path);
    if (!mounted || mounted.mount.subPath || !lacksFile(facts, failing.pod, mounted, path))
      continue;
    const { mount, volume, field } = mounted;
    const text = `needs ${path}, but its volume ${volume.name} has no such file, and hides the image's files in ${mount.mountPath}`;
    return problemAnswer(nameOf("pod", failing.pod), text, {
      field,
      help: [
        "if the file is in the image: mount single files with subPath, or use another folder",
        "otherwise add the file to the volume",
      ],
    });
  }
  return undefined;
}

/** Whether a config map or secret certainly does not supply the path. */
function lacksFile(
  facts: Facts,
  pod: Pod,
  { mount, volume }: MountedVolume,
  path: string,
): boolean {
  const [file = ""] = path.slice(mount.mountPath.length).split("/").filter(Boolean);
  const source = volume.configMap ?? volume.secret;
  if (!source || file === "") return false;
  if (source.items?.length) return source.items.every((one) => one.path.split("/")[0] !== file);
  const field = `spec.volumes[${pod.spec?.volumes?.indexOf(volume)}]`;
  const reference = dataReferencesOf(pod).find((one) => one.field.startsWith(field));
  const { resource, namespace, name = "" } = reference ?? {};
  // Config maps have both fields, and secrets the first.
  const found = (resource && facts.get(resource, { namespace, name })) as
    | { readonly data?: object; readonly binaryData?: object }
    | undefined;
  return found !== undefined && !Object.hasOwn({ ...found.data, ...found.binaryData }, file);
}

function explainWrongFormat(
  facts: Facts,
  { pod, container, place }: FailingContainer,
  said: readonly string[],
): Answer | undefined {
  if (!said.some((line) => WRONG_FORMAT.test(line))) return undefined;
  const node = facts.get(NODES, { name: pod.spec?.nodeName ?? "" });
  const architecture = node?.status?.nodeInfo?.architecture;
  const named = architecture ? ` (${architecture})` : "";
  const text = `has a program in ${container.image} that is not made for its node's processor${named}, or a script without a #! line`;
  return problemAnswer(nameOf("pod", pod), text, {
    field: `${place}.image`,
    help: [
      architecture
        ? `build the image with --platform=linux/${architecture}`
        : "build the image for the node's platform",
      "if the command is a script: begin it with a line such as #!/bin/sh",
    ],
  });
}

/** `echo` without `-n` adds a line break to a password. The answer shows no part of the value. */
function explainLineBreak(
  facts: Facts,
  { pod, place }: FailingContainer,
  said: readonly string[],
): Answer | undefined {
  if (!said.some((line) => LOGIN_REFUSED.test(line))) return undefined;
  for (const { resource, namespace, name, keys, field } of dataReferencesOf(pod)) {
    if (resource !== SECRETS || !field.startsWith(`${place}.env`)) continue;
    const { data = {} } = facts.get(SECRETS, { namespace, name }) ?? {};
    const used = keys?.length ? keys : Object.keys(data);
    const key = used.find((one) => isOneBrokenLine(decodeBase64(data[one] ?? "")));
    if (key === undefined) continue;
    const text = `has a line break at the end of ${key}, which becomes part of the variable`;
    return problemAnswer(`secret/${name}`, text, {
      field: `data.${key}`,
      help: ["store the value again without the line break: echo -n, or --from-literal"],
    });
  }
  return undefined;
}

function isOneBrokenLine(value: Uint8Array): boolean {
  return value.length > 1 && value.indexOf(LINE_FEED) === value.length - 1;
}

function hasOnlyKeys({ configMap, secret, projected, downwardAPI }: Volume): boolean {
  return (configMap ?? secret ?? projected ?? downwardAPI) !== undefined;
}

/** The innermost volume that contains the path. */
function findMount(
  { pod, container, place }: FailingContainer,
  path: string,
): MountedVolume | undefined {
  return (container.volumeMounts ?? [])
    .flatMap((mount, i) => {
      const volume = pod.spec?.volumes?.find(({ name }) => name === mount.name);
      const isInside = `${path}/`.startsWith(mount.mountPath.replace(/\/?$/, "/"));
      return volume && isInside ? { mount, volume, field: `${place}.volumeMounts[${i}]` } : [];
    })
    .toSorted((a, b) => b.mount.mountPath.length - a.mount.mountPath.length)[0];
}
