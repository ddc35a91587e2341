/**
 * Converts a service's `volumes`, `volumes_from` and `tmpfs`. Local folders and files are replaced
 * by suitable objects. Configuration becomes a config map or secret, and data becomes a claim.
 * Mounted source code is omitted if the image is built from it. All other paths remain host paths
 * on the node.
 */
import { IMAGE_VOLUMES } from "@sagong/addons/annotations";
import type { Volume } from "@sagong/api/gen/core-v1";
import { dataKey, dataSetOf, readDataFiles } from "../source/data-files.ts";
import { type Fields, unexpectedValueError } from "../source/fields.ts";
import { ImportError } from "../source/import-error.ts";
import { dnsLabel } from "../source/object-names.ts";
import { sizeQuantity } from "../source/quantities.ts";
import { isEnvFileName } from "../source/secret-values.ts";
import type { Mount, Storage } from "../workload.ts";
import { entriesOf } from "./canonical-service.ts";
import type { ComposeContext, NamedService } from "./compose-context.ts";
import { isReleasedClaim } from "./kept-volumes.ts";
import { CLAIM_SIZE, namedStorage, scratchStorage, VOLUME_LABELS } from "./project-volumes.ts";
import { fileMounts } from "./service-files.ts";
import { isVolumeSource, volumeSourcesOf } from "./volumes-from.ts";

type Service = Pick<NamedService, "name" | "service">;

export function mountsOf(named: Service, context: ComposeContext): readonly Mount[] {
  const { service } = named;
  const mounts = [
    ...volumeMounts(named, context, []),
    ...service.texts("tmpfs").map((text) => tmpfsMount(text, service)),
    ...sharedMemoryMount(service),
  ];
  if (mounts.some(({ copiesImage }) => copiesImage)) {
    context.remarks.addPortabilityNote(
      "volumes",
      "new volumes begin with the image's files on Sagong, and are empty on other clusters",
    );
  }
  // Like in Compose, a volume has priority over a config or secret with the same target.
  const isFree = ({ path }: Mount): boolean => !mounts.some((one) => one.path === path);
  return [...mounts, ...fileMounts(service, context).filter(isFree)];
}

/** A mounted folder of the project must not hide a `VOLUME` of the image, such as node_modules. */
export function mountAnnotations(
  mounts: readonly Mount[],
  { live }: ComposeContext,
): Readonly<Record<string, string>> {
  const hasFolder = mounts.some(
    ({ storage, copiesImage }) =>
      !copiesImage &&
      storage.kind === "direct" &&
      storage.volume.hostPath?.type === "DirectoryOrCreate",
  );
  return live && hasFolder ? { [IMAGE_VOLUMES]: "true" } : {};
}

/** `borrowers` are the services whose `volumes_from` has led to this one. */
function volumeMounts(
  named: Service,
  context: ComposeContext,
  borrowers: readonly string[],
): readonly Mount[] {
  const volumes = entriesOf(named.service, "volumes").map((one) =>
    volumeMount(one, named, context),
  );
  const left = volumes.filter((one) => typeof one === "string");
  const own = volumes
    .filter((one) => typeof one !== "string")
    // An anonymous volume can shield an image folder (node_modules) from a surrounding mount.
    // Without that mount, the volume is not needed.
    .filter(({ path, storage }) => !(isScratch(storage) && left.some((at) => isBelow(path, at))));
  const chain = [...borrowers, named.name];
  const borrowed = volumeSourcesOf(named.service, context, chain).flatMap((lender) =>
    volumeMounts(lender, context, chain)
      .filter(({ storage }) => !isScratch(storage))
      .map((mount) => ({
        ...mount,
        isReadOnly: mount.isReadOnly || lender.isReadOnly,
        copiesImage: false,
      })),
  );
  return [...new Map([...borrowed, ...own].map((mount) => [mount.path, mount])).values()];
}

const isScratch = (storage: Storage): boolean =>
  storage.kind === "direct" && storage.volume.emptyDir !== undefined;

const isBelow = (path: string, folder: string): boolean =>
  path === folder || path.startsWith(folder.endsWith("/") ? folder : `${folder}/`);

/** Converts a volume to a mount. Returns only the target path if the mount is omitted. */
function volumeMount(volume: Fields, named: Service, context: ComposeContext): Mount | string {
  const path = volume.text("target") ?? "";
  const source = volume.text("source") || undefined;
  const type = volume.text("type") ?? "volume";
  const isReadOnly = volume.flag("read_only") ?? false;
  const [options, bind] = [volume.fields("volume"), volume.fields("bind")];
  const subPath = options.text("subpath") || volume.fields("image").text("subpath") || undefined;
  const copiesImage = !options.flag("nocopy") && path.startsWith("/");
  const size = volume.fields("tmpfs").text("size");
  const isOfProject = volume.flag("in_project") ?? false;
  const bindOptions = readBindOptions(bind, named.service);
  const mayCreate = bind.flag("create_host_path") ?? true;
  // Docker ignores `consistency` on Linux.
  volume.markRead("consistency");
  options.reportUnreadFields({ labels: VOLUME_LABELS });
  for (const fields of [volume, volume.fields("image")]) fields.reportUnreadFields();
  volume.fields("tmpfs").reportUnreadFields({ mode: "is ignored: the mode is always 0777" });
  bind.reportUnreadFields({
    recursive: "is ignored: mounts are always recursive",
    selinux: "is ignored: the files keep their labels",
  });
  if (subPath !== undefined && /^\/|(?:^|\/)\.\.(?:$|\/)/.test(subPath))
    throw unexpectedValueError(
      volume.fields(type).at("subpath"),
      subPath,
      "a relative path without ..",
    );
  const mount = { path, isReadOnly, ...(subPath === undefined ? {} : { subPath }) };
  if (type === "tmpfs")
    return { ...mount, storage: scratchStorage(path, { isMemory: true, size }) };
  if (source === undefined) {
    // Only a named volume can be shared with other pods.
    const storage = isVolumeSource(named.name, context)
      ? namedStorage(`${named.name}${path.replaceAll("/", "-")}`, context)
      : scratchStorage(path, {});
    return { ...mount, storage, copiesImage };
  }
  if (type === "bind") {
    if (context.live && !mayCreate && context.files.kindOf(source) === undefined)
      throw unexpectedValueError(
        volume.at("source"),
        source,
        "an existing path: create_host_path is false",
      );
    const built = named.service.fields("build").text("context");
    const binding = {
      ...context,
      at: volume.path,
      isReadOnly,
      isOfProject,
      built,
      service: named.name,
    };
    const found = storageForBind(source, binding);
    return found ? { ...mount, ...bindOptions, ...found } : path;
  }
  if (type === "volume") return { ...mount, storage: namedStorage(source, context), copiesImage };
  const image: Omit<Volume, "name"> = { image: { reference: source } };
  if (type === "image")
    return { ...mount, storage: { kind: "direct", name: "image", volume: image } };
  context.remarks.addWarning(volume.path, `is a volume of type ${type}, which has no equivalent`);
  return path;
}

function readBindOptions(bind: Fields, service: Fields): Pick<Mount, "propagation"> {
  const propagation = bind.text("propagation") ?? "private";
  if (/^r?private$/.test(propagation)) return {};
  if (!/^r?(?:slave|shared)$/.test(propagation))
    throw unexpectedValueError(bind.at("propagation"), propagation, "rprivate, rslave or rshared");
  if (propagation.endsWith("slave")) return { propagation: "HostToContainer" };
  if (service.flag("privileged")) return { propagation: "Bidirectional" };
  bind.remarks.addWarning(bind.at("propagation"), "works as rslave: rshared needs privileged");
  return { propagation: "HostToContainer" };
}

/** Parses `/run` or `/run:size=64m,mode=755`. */
function tmpfsMount(text: string, service: Fields): Mount {
  const [path = "", list = ""] = text.split(":", 2);
  const options = list.split(",");
  const sizeOf = (option: string): string | undefined =>
    option.startsWith("size=") ? sizeQuantity(option.slice("size=".length)) : undefined;
  const ignored = options.filter((one) => !sizeOf(one) && !TMPFS_OPTION.test(one));
  if (ignored.length > 0) {
    const why = `${ignored.join(",")} is ignored: every user can write and run files in ${path}`;
    service.remarks.addWarning(service.at("tmpfs"), why);
  }
  const size = options.map(sizeOf).findLast(Boolean)?.replace(/i$/, "");
  const storage = scratchStorage(path, { isMemory: true, size });
  return { path, isReadOnly: options.includes("ro"), storage };
}

/** Options, other than the size, that are already in effect for a pod's tmpfs. */
const TMPFS_OPTION = /^(?:|ro|rw|exec|suid|dev|mode=0?1?777)$/;

function sharedMemoryMount(service: Fields): readonly Mount[] {
  const size = service.text("shm_size") ?? "";
  // Zero means Docker's default size, which is also a pod's default.
  if (/^(?:|0[a-z]*)$/i.test(size)) return [];
  if (sizeQuantity(size) === undefined)
    throw unexpectedValueError(service.at("shm_size"), size, "a size such as 512m or 2g");
  const path = "/dev/shm";
  return [{ path, isReadOnly: false, storage: scratchStorage(path, { isMemory: true, size }) }];
}

/** Files that only keep an empty folder in Git. */
const PLACEHOLDER = /^\.(?:gitkeep|gitignore|keep)$/;

interface BindOptions extends ComposeContext {
  readonly service: string;
  readonly at: string;
  readonly isReadOnly: boolean;
  /** Whether the compose file uses a relative path. */
  readonly isOfProject: boolean;
  /** The build context of the service's image. */
  readonly built: string | undefined;
}

/** The replacement for a path of this machine; undefined if none is needed. */
function storageForBind(
  source: string,
  { at, isReadOnly, isOfProject, built, service, ...context }: BindOptions,
): Pick<Mount, "storage" | "subPath"> | undefined {
  const { files, remarks, configMaps, secrets, claims, live, production } = context;
  const kind = files.kindOf(source);
  const host = (type?: string): Storage => ({
    kind: "direct",
    name: dnsLabel(dataKey(source), "host"),
    volume: { hostPath: { path: source, ...(type === undefined ? {} : { type }) } },
  });
  // Like Docker, the agent creates a missing folder.
  if (live)
    return { storage: host((kind ?? "folder") === "folder" ? "DirectoryOrCreate" : undefined) };
  if (!isOfProject) return { storage: host() };
  const claim = (): Storage => {
    const name = claims.take(dnsLabel(dataKey(source), "data"), source);
    return { kind: "claim", name, size: CLAIM_SIZE, isExternal: false };
  };
  if (isReleasedClaim(source, context)) return { storage: claim() };
  const names = kind === "folder" ? files.namesIn(source) : undefined;
  // A claim would hide what a running copy has written there.
  const isNew = production !== undefined && !production.running?.includes(dnsLabel(service));
  const isForData = isNew && !isReadOnly && names?.every((name) => PLACEHOLDER.test(name));
  if (isForData) return { storage: claim() };
  if (kind === undefined || names?.length === 0) {
    if (isReadOnly || /\.\w+$/.test(source)) {
      if (production) throw new ImportError(`${at} is ${source}, expected a path that has files`);
      remarks.addWarning(at, `${source} does not exist here: it must exist on each node`);
      return { storage: host() };
    }
    return { storage: claim() };
  }
  if (built !== undefined && kind === "folder" && isBelow(source, built)) {
    remarks.addWarning(
      at,
      `not converted: the image is built from this folder, and contains its files${isReadOnly || !production ? "" : ". If the service writes data there, use a named volume"}`,
    );
    return undefined;
  }
  const found = readDataFiles(source, files);
  if (!found && production) {
    throw new ImportError(
      `${at} is ${source}, expected at most 260 kB in 200 files, which are copied to the servers: use a named volume for data, or put the files into the image`,
    );
  }
  if (!found) {
    remarks.addWarning(
      at,
      `${source} is too large for a ConfigMap, so pods use it from this machine: they see later edits, and other nodes need it at the same path`,
    );
    return { storage: host() };
  }
  const isSecret = production !== undefined && Object.keys(found.entries).some(isEnvFileName);
  const set = dataSetOf(source, found, { names: isSecret ? secrets : configMaps, isSecret });
  if (!production) {
    remarks.addNote(
      at,
      `${source} is copied into the ConfigMap ${set.name}, which pods cannot change: import again after an edit`,
    );
  } else if (kind === "folder" && !isReadOnly) {
    remarks.addWarning(at, `${source} becomes a read-only copy: add :ro, or use a named volume`);
  } else remarks.addNote(at, `${source} is copied to the servers with each release`);
  const subPath = kind === "file" ? { subPath: dataKey(source) } : {};
  // The file begins with "#!", so it is a program.
  const isProgram = Object.values(found.entries).some(
    ([first, second]) => first === 0x23 && second === 0x21,
  );
  return { storage: { kind: "data", set, mode: isProgram ? 0o755 : undefined }, ...subPath };
}
