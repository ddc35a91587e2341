/**
 * Converts `volumes`, `tmpfs`, `configs` and `secrets` of a service. Folders and files of this
 * machine are replaced by suitable objects. Configuration becomes a config map or secret, data
 * becomes a claim, and mounted source code is omitted if the image is built from it. Only other
 * paths remain paths of the node.
 */
import type { Volume } from "@sagong/api/gen/core-v1";
import { dataKey, dataSetOf, readDataFiles } from "../source/data-files.js";
import { Fields, memberPath, unexpected } from "../source/fields.js";
import { dnsLabel } from "../source/object-names.js";
import { sizeQuantity } from "../source/quantities.js";
import { entryOf, isSourceMap } from "../source/source-tree.js";
import type { DataSet, Mount, Storage } from "../workload.js";
import { entriesOf } from "./canonical-service.js";
import type { ComposeContext } from "./compose-context.js";
import { buildContextOf } from "./service-build.js";

/** Default size of a claim, because compose files contain no sizes. */
const CLAIM_SIZE = "1Gi";
const SECRETS_FOLDER = "/run/secrets";

export function mountsOf(service: Fields, context: ComposeContext): readonly Mount[] {
  const built = buildContextOf(service);
  const volumes = entriesOf(service, "volumes").map((volume) =>
    volumeMount(volume, built, context),
  );
  const left = volumes.flatMap((one) => (typeof one === "string" ? [one] : []));
  const kept = volumes
    .filter((one) => typeof one !== "string")
    // An anonymous volume that protects a folder of the image (node_modules) is not needed without
    // the surrounding mount.
    .filter(({ path, storage }) => !(isAnonymous(storage) && left.some((at) => isBelow(path, at))));
  return [
    ...kept,
    ...service.texts("tmpfs").map((text) => tmpfsMount(text)),
    ...memoryMount(service),
    ...entriesOf(service, "configs").flatMap((one) => dataMount(one, "configs", context)),
    ...entriesOf(service, "secrets").flatMap((one) => dataMount(one, "secrets", context)),
  ];
}

const isAnonymous = (storage: Storage): boolean =>
  storage.kind === "direct" && storage.volume.emptyDir !== undefined;

const isBelow = (path: string, folder: string): boolean =>
  path === folder || path.startsWith(folder.endsWith("/") ? folder : `${folder}/`);

/** Converts a volume to a mount. Returns only the target path if the mount is omitted. */
function volumeMount(
  volume: Fields,
  built: string | undefined,
  context: ComposeContext,
): Mount | string {
  const path = volume.text("target") ?? "";
  const source = volume.text("source");
  const type = volume.text("type") ?? "volume";
  const isReadOnly = volume.flag("read_only") ?? false;
  const subPath = volume.fields("volume").text("subpath") ?? volume.fields("image").text("subpath");
  const size = volume.fields("tmpfs").text("size");
  const isOfProject = volume.flag("in_project") ?? false;
  volume.pass("bind", "consistency");
  volume.loseRest();
  const mount = { path, isReadOnly, ...(subPath === undefined ? {} : { subPath }) };
  if (type === "tmpfs")
    return { ...mount, storage: scratchStorage(path, { isMemory: true, size }) };
  if (source === undefined) return { ...mount, storage: scratchStorage(path, {}) };
  if (type === "bind") {
    const found = boundStorage(source, {
      ...context,
      at: volume.path,
      isReadOnly,
      isOfProject,
      built,
    });
    return found ? { ...mount, ...found } : path;
  }
  if (type === "volume") return { ...mount, storage: namedStorage(source, context) };
  const image: Omit<Volume, "name"> = { image: { reference: source } };
  if (type === "image")
    return { ...mount, storage: { kind: "direct", name: "image", volume: image } };
  context.remarks.lose(volume.path, `is a volume of type ${type}, which has no equivalent`);
  return path;
}

function scratchStorage(
  path: string,
  { isMemory = false, size }: { readonly isMemory?: boolean; readonly size?: string | undefined },
): Storage {
  const sizeLimit = size === undefined ? undefined : sizeQuantity(size);
  return {
    kind: "direct",
    name: dnsLabel(dataKey(path), "scratch"),
    volume: {
      emptyDir: {
        ...(isMemory ? { medium: "Memory" } : {}),
        ...(sizeLimit === undefined ? {} : { sizeLimit }),
      },
    },
  };
}

/** Parses `/run` or `/run:size=64m,mode=755`. */
function tmpfsMount(text: string): Mount {
  const [path = "", options = ""] = text.split(":", 2);
  const size = /(?:^|,)size=([^,]+)/.exec(options)?.[1];
  return { path, isReadOnly: false, storage: scratchStorage(path, { isMemory: true, size }) };
}

function memoryMount(service: Fields): readonly Mount[] {
  const size = service.text("shm_size");
  if (size === undefined) return [];
  const path = "/dev/shm";
  return [{ path, isReadOnly: false, storage: scratchStorage(path, { isMemory: true, size }) }];
}

function namedStorage(source: string, context: ComposeContext): Storage {
  const { project, remarks, claims } = context;
  const at = memberPath("volumes", source);
  const volume = new Fields(entryOf(project.volumes, source), at, remarks);
  const external = externalName(volume);
  const name = volume.text("name") ?? source;
  const options = volume.fields("driver_opts");
  const [device, kind = "", how = ""] = ["device", "type", "o"].map(
    (key) => options.text(key) || undefined,
  );
  const driver = volume.text("driver") ?? "local";
  volume.pass("labels");
  volume.loseRest();
  if (device !== undefined && /(?:^|,)r?bind\b/.test(how)) {
    return { kind: "direct", name: dnsLabel(name), volume: { hostPath: { path: device } } };
  }
  if (device !== undefined && kind.startsWith("nfs")) {
    const server = /(?:^|,)addr=([^,]+)/.exec(how)?.[1] ?? device.split(":", 1)[0] ?? "";
    const path = device.replace(/^[^:/]*:/, "");
    return { kind: "direct", name: dnsLabel(name), volume: { nfs: { server, path } } };
  }
  if (kind === "tmpfs") return scratchStorage(source, { isMemory: true });
  if (context.live) {
    const path = `${context.live.volumesFolder}/${dnsLabel(external || name, "data")}`;
    const hostPath = { path, type: "DirectoryOrCreate" };
    return { kind: "direct", name: dnsLabel(name), volume: { hostPath } };
  }
  if (driver !== "local") {
    remarks.lose(
      volume.at("driver"),
      `${driver} is a driver of Docker: the claim uses the default storage class`,
    );
  }
  const isExternal = external !== undefined;
  const claim = claims.take(dnsLabel(external || source, "data"), at);
  if (isExternal) remarks.note(at, `the PersistentVolumeClaim ${claim} must exist in the cluster`);
  return { kind: "claim", name: claim, size: CLAIM_SIZE, isExternal };
}

/**
 * The name in `external: true` or in the older `external: {name: …}`; undefined if the project
 * creates the object itself.
 */
function externalName(fields: Fields): string | undefined {
  const own = fields.text("name") ?? "";
  if (isSourceMap(fields.tree("external"))) return fields.fields("external").text("name") ?? own;
  return fields.flag("external") ? own : undefined;
}

interface Binding extends ComposeContext {
  readonly at: string;
  readonly isReadOnly: boolean;
  /** Whether the compose file uses a relative path. */
  readonly isOfProject: boolean;
  /** The build context of the service's image. */
  readonly built: string | undefined;
}

/** The replacement for a path of this machine; undefined if none is needed. */
function boundStorage(
  source: string,
  { at, isReadOnly, isOfProject, built, ...context }: Binding,
): Pick<Mount, "storage" | "subPath"> | undefined {
  const { files, remarks, configMaps, claims, live } = context;
  const kind = files.kindOf(source);
  const host = (type?: string): Storage => ({
    kind: "direct",
    name: dnsLabel(dataKey(source), "host"),
    volume: { hostPath: { path: source, ...(type === undefined ? {} : { type }) } },
  });
  // Like Docker, the agent creates a missing folder.
  if (live) return { storage: host(kind === undefined ? "DirectoryOrCreate" : undefined) };
  if (!isOfProject) return { storage: host() };
  if (kind === undefined || (kind === "folder" && files.namesIn(source).length === 0)) {
    if (isReadOnly || /\.\w+$/.test(source)) {
      remarks.lose(at, `${source} does not exist here: it must exist on each node`);
      return { storage: host() };
    }
    const name = claims.take(dnsLabel(dataKey(source), "data"), source);
    return { storage: { kind: "claim", name, size: CLAIM_SIZE, isExternal: false } };
  }
  if (built !== undefined && kind === "folder" && isBelow(source, built)) {
    remarks.lose(at, "not converted: the image is built from this folder, and contains its files");
    return undefined;
  }
  const found = readDataFiles(source, files);
  if (!found) {
    remarks.lose(
      at,
      `${source} is too large for a ConfigMap, so pods use it from this machine: they see later edits, and other nodes need it at the same path`,
    );
    return { storage: host() };
  }
  const set = dataSetOf(source, found, { names: configMaps, isSecret: false });
  remarks.note(
    at,
    `${source} is copied into the ConfigMap ${set.name}, which pods cannot change: import again after an edit`,
  );
  const subPath = kind === "file" ? { subPath: dataKey(source) } : {};
  // The file begins with "#!", so it is a program.
  const isProgram = Object.values(found.entries).some(
    ([first, second]) => first === 0x23 && second === 0x21,
  );
  return { storage: { kind: "data", set, mode: isProgram ? 0o755 : undefined }, ...subPath };
}

/** Mounts a config or secret of the project as a file in the container. */
function dataMount(
  reference: Fields,
  part: "configs" | "secrets",
  context: ComposeContext,
): readonly Mount[] {
  const source = reference.text("source") ?? "";
  const target = reference.text("target") ?? (part === "secrets" ? source : `/${source}`);
  const mode = modeOf(reference);
  reference.pass("uid", "gid");
  reference.loseRest();
  const path = target.startsWith("/") ? target : `${SECRETS_FOLDER}/${target}`;
  const set = projectData(source, part, context);
  const subPath = Object.keys(set.entries ?? {})[0] ?? dataKey(source);
  return [{ path, isReadOnly: true, subPath, storage: { kind: "data", set, mode } }];
}

/** Parses octal digits such as `0440` or `0o440`. */
function modeOf(reference: Fields): number | undefined {
  const text = reference.text("mode");
  if (text === undefined) return undefined;
  const [, digits] = /^(?:0o)?([0-7]{1,5})$/i.exec(text) ?? [];
  if (digits === undefined)
    throw unexpected(reference.at("mode"), text, "octal digits such as 0440");
  return Number.parseInt(digits, 8);
}

function projectData(
  source: string,
  part: "configs" | "secrets",
  { project, files, remarks, ...names }: ComposeContext,
): DataSet {
  const at = memberPath(part, source);
  const data = new Fields(entryOf(project[part], source), at, remarks);
  const external = externalName(data);
  const isSecret = part === "secrets";
  const registry = isSecret ? names.secrets : names.configMaps;
  const name = registry.take(dnsLabel(external || (data.text("name") ?? source), "data"), at);
  const command = `kubectl create ${isSecret ? "secret generic" : "configmap"} ${name} --from-file=${dataKey(source)}=FILE`;
  const file = data.text("file");
  const variable = data.text("environment");
  const content =
    data.text("content") ?? (variable === undefined ? undefined : project.variables[variable]);
  data.pass("labels", "driver", "template_driver");
  data.loseRest();
  if (content !== undefined) return { name, isSecret, entries: { [dataKey(source)]: content } };
  const read = file === undefined ? undefined : readDataFiles(file, files);
  const [bytes] = Object.values(read?.entries ?? {});
  if (bytes) return { name, isSecret, entries: { [dataKey(source)]: bytes } };
  if (external !== undefined) remarks.note(at, `must exist in the cluster: ${command}`);
  else {
    const why =
      variable === undefined ? `${file ?? "it"} does not exist` : `${variable} is not set`;
    remarks.lose(at, `${why}: ${command}`);
  }
  return { name, isSecret };
}
