/** Converts the top-level `volumes` of a project to claims, or to folders of this machine. */
import { dataKey } from "../source/data-files.ts";
import { Fields, memberPath } from "../source/fields.ts";
import { dnsLabel } from "../source/object-names.ts";
import { sizeQuantity } from "../source/quantities.ts";
import { entryOf, isSourceMap } from "../source/source-tree.ts";
import type { Storage } from "../workload.ts";
import type { ComposeContext } from "./compose-context.ts";

/** Default size of a claim, because compose files contain no sizes. */
export const CLAIM_SIZE = "1Gi";
export const VOLUME_LABELS = "are ignored: the volume gets no labels";

export function namedStorage(source: string, context: ComposeContext): Storage {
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
  volume.reportUnreadFields({ labels: VOLUME_LABELS });
  if (device !== undefined && /(?:^|,)r?bind\b/.test(how)) {
    return { kind: "direct", name: dnsLabel(name), volume: { hostPath: { path: device } } };
  }
  if (device !== undefined && kind.startsWith("nfs")) {
    const server = /(?:^|,)addr=([^,]+)/.exec(how)?.[1] ?? device.split(":", 1)[0] ?? "";
    const path = device.replace(/^[^:/]*:/, "");
    if (how.split(",").some((option) => !/^(?:|rw|addr=.*)$/.test(option)))
      remarks.addWarning(
        options.at("o"),
        "only gives the server: the node chooses the other options",
      );
    return { kind: "direct", name: dnsLabel(name), volume: { nfs: { server, path } } };
  }
  if (kind === "tmpfs") {
    remarks.addWarning(options.path, "give each pod its own tmpfs with default options");
    return scratchStorage(source, { isMemory: true });
  }
  if (options.keys.length > 0)
    remarks.addWarning(options.path, "are ignored, except for bind, nfs and tmpfs");
  if (driver !== "local")
    remarks.addWarning(
      volume.at("driver"),
      `${driver} is a driver of Docker: the default storage is used`,
    );
  if (context.live) {
    const { volumesFolder, volumeName = (plain) => plain, findVolume } = context.live;
    const label = dnsLabel(external || name, "data");
    const isShared = volume.text("name") !== undefined;
    const folder =
      external === undefined ? volumeName(label, isShared) : findVolume?.(external || name);
    const path = `${volumesFolder}/${folder ?? label}`;
    if (external !== undefined && context.files.kindOf(path) === undefined)
      remarks.addWarning(at, `is external, but ${path} does not exist: it is created`);
    const hostPath = { path, type: "DirectoryOrCreate" };
    return { kind: "direct", name: dnsLabel(name), volume: { hostPath } };
  }
  const isExternal = external !== undefined;
  const claim = claims.take(dnsLabel(external || source, "data"), at);
  if (isExternal)
    remarks.addNote(at, `the PersistentVolumeClaim ${claim} must exist in the cluster`);
  else if (name !== source)
    remarks.addWarning(volume.at("name"), `the claim is named after ${source}, in its namespace`);
  return { kind: "claim", name: claim, size: CLAIM_SIZE, isExternal };
}

/**
 * Returns the external name, from `external: true` or the older `external: {name: …}`. Undefined if
 * the project creates the object itself.
 */
export function externalName(fields: Fields): string | undefined {
  const own = fields.text("name") ?? "";
  if (!isSourceMap(fields.tree("external"))) return fields.flag("external") ? own : undefined;
  const external = fields.fields("external");
  const name = external.text("name") ?? own;
  external.reportUnreadFields();
  return name;
}

export function scratchStorage(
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
