/** Volume mounts of containers (k8s.io/kubernetes ValidateVolumeMounts). */
import type { Container, Volume, VolumeDevice, VolumeMount } from "../gen/core-v1.ts";
import { findBy } from "../list-search.ts";
import { parentSegmentErrors, relativePathErrors } from "../meta/formats.ts";
import { checkFormat, oneOf } from "../validation/checks.ts";
import type { FieldErrors } from "../validation/field-errors.ts";

const PROPAGATIONS = oneOf("Bidirectional", "HostToContainer", "None");
const RECURSIONS = oneOf("Disabled", "Enabled", "IfPossible");
const PATH = checkFormat(relativePathErrors);

export interface MountContext {
  readonly errors: FieldErrors;
  /** The valid volumes, by name. A mount of any other volume is reported as not found. */
  readonly volumes: ReadonlyMap<string, Volume>;
}

/** Checks the mounts. `at` is the path of the container. */
export function checkMounts(
  container: Container,
  at: string,
  { errors, volumes }: MountContext,
): void {
  const { volumeMounts = [], volumeDevices = [] } = container;
  const paths = new Set<string>();
  for (const [i, mount] of volumeMounts.entries()) {
    const field = `${at}.volumeMounts[${i}]`;
    const { name, mountPath: path } = mount;
    if (!name) errors.required(`${field}.name`);
    if (!volumes.has(name)) errors.notFound(`${field}.name`, name);
    if (!path) errors.required(`${field}.mountPath`);
    if (paths.has(path)) errors.invalid(`${field}.mountPath`, path, "must be unique");
    paths.add(path);
    if (findBy(volumeDevices, "name", name))
      errors.invalid(`${field}.name`, name, "must not already exist in volumeDevices");
    if (findBy(volumeDevices, "devicePath", path)) {
      const why = "must not already exist as a path in volumeDevices";
      errors.invalid(`${field}.mountPath`, path, why);
    }
    if (mount.subPath && mount.subPathExpr) {
      const why = "subPathExpr and subPath are mutually exclusive";
      errors.invalid(`${field}.subPathExpr`, mount.subPathExpr, why);
    }
    checkMountOptions(mount, { at: `${at}.volumeMounts`, errors, container });
  }
  checkDevices(container, at, { errors, volumes });
}

interface MountCheckContext {
  /** The path of the list. Kubernetes reports the following errors there. */
  readonly at: string;
  readonly errors: FieldErrors;
  readonly container: Container;
}

function checkMountOptions(mount: VolumeMount, { at, errors, container }: MountCheckContext): void {
  const { subPath, subPathExpr, mountPropagation: propagation, recursiveReadOnly } = mount;
  if (subPath) PATH(subPath, `${at}.subPath`, errors);
  if (subPathExpr) PATH(subPathExpr, `${at}.subPathExpr`, errors);
  if (propagation !== undefined) {
    PROPAGATIONS(propagation, `${at}.mountPropagation`, errors);
    if (propagation === "Bidirectional" && !container.securityContext?.privileged) {
      const why = "Bidirectional mount propagation is available only to privileged containers";
      errors.forbidden(`${at}.mountPropagation`, why);
    }
  }
  if (recursiveReadOnly === undefined || recursiveReadOnly === "Disabled") return;
  const field = `${at}.recursiveReadOnly`;
  RECURSIONS(recursiveReadOnly, field, errors);
  if (!mount.readOnly) errors.forbidden(field, "may only be specified when readOnly is true");
  if (propagation !== undefined && propagation !== "None") {
    const why = "may only be specified when mountPropagation is None or not specified";
    errors.forbidden(field, why);
  }
}

/** Checks block devices: volumes without a file system. */
function checkDevices(
  { volumeDevices = [], volumeMounts = [] }: Container,
  at: string,
  { errors, volumes }: MountContext,
): void {
  const [names, paths] = [new Set<string>(), new Set<string>()];
  for (const [i, { name, devicePath: path }] of volumeDevices.entries()) {
    const field = `${at}.volumeDevices[${i}]`;
    const refuse = (part: keyof VolumeDevice, why: string): void =>
      errors.invalid(`${field}.${part}`, part === "name" ? name : path, why);
    if (!name) errors.required(`${field}.name`);
    if (names.has(name)) refuse("name", "must be unique");
    names.add(name);
    const volume = volumes.get(name);
    if (!volume) errors.notFound(`${field}.name`, name);
    else if (!volume.persistentVolumeClaim && !volume.ephemeral) {
      const why =
        "can only use volume source type of PersistentVolumeClaim or Ephemeral for block mode";
      refuse("name", why);
    }
    if (!path) errors.required(`${field}.devicePath`);
    if (paths.has(path)) refuse("devicePath", "must be unique");
    if (path && parentSegmentErrors(path).length > 0)
      refuse("devicePath", "can not contain backsteps ('..')");
    paths.add(path);
    if (findBy(volumeMounts, "name", name))
      refuse("name", "must not already exist in volumeMounts");
    if (findBy(volumeMounts, "mountPath", path))
      refuse("devicePath", "must not already exist as a path in volumeMounts");
  }
}
