/** Converts `configs` and `secrets` of a service to files in its container. */
import { parseIdOrName } from "@sagong/addons/annotations";
import { dataKey, readDataFiles } from "../source/data-files.ts";
import { Fields, memberPath, unexpectedValueError } from "../source/fields.ts";
import { dnsLabel } from "../source/object-names.ts";
import { isEnvFileName } from "../source/secret-values.ts";
import type { FileAccess } from "../source/source-files.ts";
import { entryOf } from "../source/source-tree.ts";
import type { DataSet, Mount, Storage } from "../workload.ts";
import { variableOf } from "./interpolate.ts";
import { entriesOf } from "./canonical-service.ts";
import type { ComposeContext } from "./compose-context.ts";
import { externalName } from "./project-volumes.ts";

type Part = "configs" | "secrets";
type Access = Pick<Extract<Storage, { readonly kind: "data" }>, "mode" | "owner">;

const FOLDERS: Readonly<Record<Part, string>> = { configs: "", secrets: "/run/secrets" };
/** Mode of the files that Compose writes itself. */
const COMPOSE_MODE = 0o444;
const KUBERNETES_MODE = 0o644;
const PERMISSIONS = 0o777;
const READABLE_BY_ALL = 0o004;
const FOR_SWARM = "is ignored: only Docker Swarm uses it";
const UNSUPPORTED_FIELDS: Readonly<Record<string, string>> = {
  driver: FOR_SWARM,
  driver_opts: FOR_SWARM,
  labels: "are ignored: the object gets no labels",
  template_driver: FOR_SWARM,
};

export function fileMounts(service: Fields, context: ComposeContext): readonly Mount[] {
  return (["configs", "secrets"] as const).flatMap((part) =>
    entriesOf(service, part).map((reference) => fileMount(reference, part, context)),
  );
}

function fileMount(reference: Fields, part: Part, context: ComposeContext): Mount {
  const { project, files, remarks } = context;
  const source = reference.text("source") ?? "";
  const target = reference.text("target") || source;
  const path = target.startsWith("/") ? target : `${FOLDERS[part]}/${target}`;
  const data = new Fields(entryOf(project[part], source), memberPath(part, source), remarks);
  const set = projectData(source, data, part, context);
  const file = data.text("file");
  const wanted = wantedAccess(reference);
  const access =
    file === undefined
      ? wanted
      : accessOfFile(reference, set.entries ? files.accessOf?.(file) : undefined);
  reference.reportUnreadFields();
  if (access.owner) {
    const { uid, gid } = access.owner;
    remarks.addPortabilityNote(
      reference.path,
      `belongs to ${uid}:${gid} on Sagong, and to root on other clusters`,
    );
  }
  if (file !== undefined && !set.entries && files.kindOf(file) !== undefined) {
    const storage = {
      kind: "direct",
      name: set.name,
      volume: { hostPath: { path: file } },
    } as const;
    return { path, isReadOnly: true, storage };
  }
  const subPath = Object.keys(set.entries ?? {})[0] ?? dataKey(source);
  return { path, isReadOnly: true, subPath, storage: { kind: "data", set, ...access } };
}

/** Reads `uid`, `gid` and `mode`. */
function wantedAccess(reference: Fields): Access {
  const [uid = 0, gid = 0] = ["uid", "gid"].map((key) => {
    const text = reference.text(key) || "0";
    const id = parseIdOrName(text);
    if (typeof id === "number") return id;
    throw unexpectedValueError(reference.at(key), text, "a numeric id");
  });
  const mode = modeOf(reference) ?? COMPOSE_MODE;
  if (mode > PERMISSIONS)
    reference.remarks.addWarning(reference.at("mode"), "has setuid, setgid or sticky bits");
  return { mode: mode & PERMISSIONS, owner: uid + gid === 0 ? undefined : { uid, gid } };
}

/**
 * Compose mounts a `file` with the owner and mode that it has on this machine. If everybody can
 * read the file, the owner is omitted, so that the manifests do not depend on who imported them.
 */
function accessOfFile(reference: Fields, found: FileAccess | undefined): Access {
  const why = "is ignored for a file, as by Docker Compose: the file keeps its own owner and mode";
  for (const key of ["uid", "gid", "mode"])
    if (reference.text(key)) reference.remarks.addWarning(reference.at(key), why);
  if (!found) return {};
  const { uid, gid } = found;
  const mode = found.mode & PERMISSIONS;
  return {
    mode: mode === KUBERNETES_MODE ? undefined : mode,
    owner: mode & READABLE_BY_ALL || uid + gid === 0 ? undefined : { uid, gid },
  };
}

/** Parses octal digits such as `0440` or `0o440`, or a decimal number such as `288`. */
function modeOf(reference: Fields): number | undefined {
  const text = reference.text("mode");
  if (text === undefined) return undefined;
  if (/^[1-9]\d{0,2}$/.test(text) && /[89]/.test(text)) return Number(text);
  const [, digits] = /^(?:0o)?([0-7]{1,5})$/i.exec(text) ?? [];
  if (digits === undefined)
    throw unexpectedValueError(reference.at("mode"), text, "octal digits such as 0440");
  return Number.parseInt(digits, 8);
}

/** Whether the content of a config comes from variables or from an env file. */
function hasVariables(data: Fields, { substitutions }: ComposeContext["project"]): boolean {
  const content = data.text("content");
  if (content === undefined) return isEnvFileName(dataKey(data.text("file") ?? ""));
  return data.text("environment") !== undefined || substitutions.has("content", content);
}

function projectData(
  source: string,
  data: Fields,
  part: Part,
  { project, files, remarks, live, production, ...names }: ComposeContext,
): DataSet {
  const at = data.path;
  const external = externalName(data);
  const isSecretConfig =
    part === "configs" && production !== undefined && hasVariables(data, project);
  const isSecret = part === "secrets" || isSecretConfig;
  const registry = isSecret ? names.secrets : names.configMaps;
  const wanted = external || (data.text("name") ?? source);
  // The suffix leaves the name to an external secret, which cannot be renamed.
  const name = registry.take(dnsLabel(isSecretConfig ? `${wanted}-config` : wanted, "data"), at);
  const command = `kubectl create ${isSecret ? "secret generic" : "configmap"} ${name} --from-file=${dataKey(source)}=FILE`;
  const file = data.text("file");
  const variable = data.text("environment");
  const content =
    data.text("content") ??
    (variable === undefined ? undefined : variableOf(project.variables, variable));
  data.reportUnreadFields(UNSUPPORTED_FIELDS);
  if (content !== undefined) return { name, isSecret, entries: { [dataKey(source)]: content } };
  const kind = file === undefined ? undefined : files.kindOf(file);
  const read =
    file === undefined || kind !== "file" ? undefined : readDataFiles(file, files, { isSecret });
  const [bytes] = Object.values(read?.entries ?? {});
  if (bytes) return { name, isSecret, entries: { [dataKey(source)]: bytes } };
  if (kind !== undefined) {
    const why = `${file} does not fit into an object, so pods use it from this machine: other nodes need it at the same path`;
    if (!live) remarks.addWarning(at, why);
  } else if (external !== undefined) remarks.addNote(at, `must exist in the cluster: ${command}`);
  else {
    const why =
      variable === undefined ? `${file ?? "it"} does not exist` : `${variable} is not set`;
    remarks.addWarning(at, `${why}: ${command}`);
  }
  return { name, isSecret };
}
