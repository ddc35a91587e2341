/**
 * Gives new volumes the files of a container's image, as Docker does. Owns a folder:
 *
 *   views/N/      see image-view.ts
 *   records/      see volume-records.ts
 */
import { createHash } from "node:crypto";
import { mkdirSync, realpathSync, statSync } from "node:fs";
import { hostname } from "node:os";
import { join, posix } from "node:path";
import { type Clock, errorText, KeyMutex } from "@sagong/base";
import { diskPath } from "../../../../images/tar/file-name.ts";
import { openAnonymousVolume } from "../../anonymous-volume.ts";
import type { ContainerConfig, Mount } from "../../model/container-config.ts";
import { type FolderCopy, RuntimeError } from "../../runtime.ts";
import type { PreparedImage } from "../images/oci-images.ts";
import { copyMetadata, copyTree, listNames, withFolder } from "./copy-tree.ts";
import { fillVolume, readVolumeState } from "./fill-volume.ts";
import { type FindImageFolder, withImageView } from "./image-view.ts";
import { type EmptyVolume, VolumeRecords } from "./volume-records.ts";

type Image = Pick<PreparedImage, "config" | "layers">;

/** Pods created up to this long after a volume's first use count as part of the same deployment. */
const DEPLOYMENT_MS = 10_000;
/** Maximum number of volumes that an image may declare. Each one may need a copy. */
const IMAGE_VOLUMES_MAX = 64;

export class VolumePopulator {
  readonly #dir: string;
  readonly #nodeMark: string;
  readonly #records: VolumeRecords;
  readonly #clock: Clock;
  readonly #signal: AbortSignal;
  readonly #fillVolume: typeof fillVolume;
  /** Containers that share a volume must not start before its copy is complete. */
  readonly #mutex = new KeyMutex();
  /** Numbers of the folders in `views` that are in use. */
  readonly #views = new Set<number>();

  constructor(
    dir: string,
    { clock, signal }: { readonly clock: Clock; readonly signal: AbortSignal },
    fill: typeof fillVolume = fillVolume,
  ) {
    this.#fillVolume = fill;
    this.#dir = dir;
    this.#nodeMark = shortHash(`${hostname()} ${dir}`);
    this.#records = new VolumeRecords(join(dir, "records"));
    this.#clock = clock;
    this.#signal = signal;
  }

  /**
   * Fills the container's new volumes. Resolves with the container's mounts, plus mounts for the
   * image's own volumes, which are in `anonymousVolumesFolder` or else in `podFolder`. `podSignal`
   * aborts the copy. Rejects with `RuntimeError`, or with the signal's reason.
   */
  async prepare(
    config: ContainerConfig,
    image: Image,
    podFolder: string,
    podSignal?: AbortSignal,
  ): Promise<readonly Mount[]> {
    const signal = podSignal ? AbortSignal.any([this.#signal, podSignal]) : this.#signal;
    const mounts = [...config.mounts];
    try {
      const { hidden, unmounted } = findImageVolumes(image, config);
      mounts.push(...unmounted.map((path) => makeVolume(config, podFolder, path)));
      if (hidden.length === 0 && !mounts.some((mount) => this.#needsImageFiles(mount, config)))
        return mounts;
      await this.#withImageView(image, async (findFolder) => {
        for (const path of hidden) {
          const source = findFolder(path);
          // An empty folder is meant for data, and data is safer in the enclosing mount.
          if (source !== undefined && listNames(source).length > 0)
            mounts.push(makeVolume(config, podFolder, path));
        }
        for (const mount of mounts) {
          if (!this.#needsImageFiles(mount, config)) continue;
          await this.#withLock(mount.hostPath, signal, async () => {
            if (this.#needsImageFiles(mount, config))
              await this.#fill(mount, findFolder(mount.containerPath), { config, signal });
          });
        }
      });
      return mounts;
    } catch (cause) {
      signal.throwIfAborted();
      const message = `cannot copy the image's files into a new volume: ${errorText(cause)}`;
      throw new RuntimeError("CreateContainerError", message, { cause });
    }
  }

  /** Copies a folder as a container with these layers and mounts saw it. Mounts below it are left out. */
  async copyFolder(
    layers: readonly string[],
    mounts: readonly Mount[],
    { path, target, signal }: FolderCopy,
  ): Promise<void> {
    const copy = async (source: string | undefined): Promise<void> => {
      if (source === undefined) return;
      await withFolder(target, async (folder) => {
        await copyTree(source, folder, { signal, dropsSetuid: false });
        copyMetadata(statSync(diskPath(source)), folder);
      });
    };
    const around = findMountAround(withSlash(path), mounts);
    if (!around) return this.#withImageView({ layers }, (findFolder) => copy(findFolder(path)));
    if (withSlash(around.containerPath) === withSlash(path)) return copy(around.hostPath);
    throw new Error(
      `${path} is inside the mount ${around.containerPath}, expected a whole mount or none`,
    );
  }

  async #withImageView(
    image: Pick<Image, "layers">,
    work: (find: FindImageFolder) => Promise<void>,
  ): Promise<void> {
    let number = 0;
    while (this.#views.has(number)) number++;
    this.#views.add(number);
    try {
      await withImageView(image.layers, join(this.#dir, "views", String(number)), work);
    } finally {
      this.#views.delete(number);
    }
  }

  /** Runs `work` once no other work is using the volume. `signal` aborts the wait. */
  #withLock(volume: string, signal: AbortSignal, work: () => Promise<void>): Promise<void> {
    signal.throwIfAborted();
    const { dev, ino } = statSync(volume, { bigint: true });
    return new Promise((resolve, reject) => {
      const giveUp = (): void => reject(signal.reason);
      signal.addEventListener("abort", giveUp, { once: true });
      const begin = (): Promise<void> => {
        signal.removeEventListener("abort", giveUp);
        signal.throwIfAborted();
        return work();
      };
      this.#mutex.run(`${dev}:${ino}`, begin).then(resolve, reject);
    });
  }

  #needsImageFiles({ hostPath, copyFromImage }: Mount, config: ContainerConfig): boolean {
    if (copyFromImage === undefined || !statSync(hostPath).isDirectory()) return false;
    const state = readVolumeState(hostPath, this.#nodeMark);
    if (state === "interrupted") return true;
    if (copyFromImage === "if-empty") return state === "empty" && config.attempt === 0;
    const record = this.#records.read(hostPath);
    return record !== "filled" && (state === "empty" || isNewForPod(record, config));
  }

  async #fill(
    mount: Mount,
    source: string | undefined,
    { config, signal }: { readonly config: ContainerConfig; readonly signal: AbortSignal },
  ): Promise<void> {
    const { hostPath } = mount;
    const isDurable = mount.copyFromImage === "once";
    const isEmpty = readVolumeState(hostPath, this.#nodeMark) === "empty";
    const record = this.#records.read(hostPath);
    if (isDurable && isEmpty && record === undefined)
      this.#records.write(hostPath, { emptyAtMs: this.#clock.wallMs() });
    const options = {
      nodeMark: this.#nodeMark,
      signal,
      isDurable,
      isNew: record !== "filled" && isNewForPod(record, config),
      dropsSetuid: config.security?.noNewPrivileges === true,
    };
    const isFilled = await withFolder(realpathSync(hostPath), (volume) =>
      this.#fillVolume(volume, source, options),
    );
    if (isFilled && isDurable) this.#records.write(hostPath, "filled");
  }
}

/**
 * Docker fills the volumes of all containers before it starts the first container. A volume
 * therefore counts as new for all pods in the same deployment, even if one pod has already written
 * to it.
 */
function isNewForPod(
  record: EmptyVolume | undefined,
  { podCreatedAtMs }: ContainerConfig,
): boolean {
  if (record === undefined || podCreatedAtMs === undefined) return false;
  return podCreatedAtMs <= record.emptyAtMs + DEPLOYMENT_MS;
}

/**
 * Returns the paths of the image's volumes that may need a mount. A `hidden` volume is below a mount
 * that lacks the image's files. An `unmounted` volume is outside of all mounts.
 */
function findImageVolumes(
  image: Image,
  { mounts, keepsImageVolumes, anonymousVolumesFolder }: ContainerConfig,
): { readonly hidden: readonly string[]; readonly unmounted: readonly string[] } {
  const [hidden, unmounted]: [string[], string[]] = [[], []];
  const hasFolder = anonymousVolumesFolder !== undefined;
  const paths =
    keepsImageVolumes || hasFolder ? Object.keys(image.config.config?.Volumes ?? {}) : [];
  if (paths.length > IMAGE_VOLUMES_MAX)
    throw new Error(`the image has ${paths.length} volumes, expected at most ${IMAGE_VOLUMES_MAX}`);
  for (const path of new Set(paths.map(withSlash))) {
    const around = findMountAround(path, mounts);
    if (!around && hasFolder && path !== "/") unmounted.push(path.slice(0, -1));
    const isHidden = around && !around.copyFromImage && withSlash(around.containerPath) !== path;
    if (isHidden && keepsImageVolumes) hidden.push(path.slice(0, -1));
  }
  return { hidden, unmounted };
}

function findMountAround(path: string, mounts: readonly Mount[]): Mount | undefined {
  return mounts
    .filter(({ containerPath }) => path.startsWith(withSlash(containerPath)))
    .toSorted((one, other) => one.containerPath.length - other.containerPath.length)
    .at(-1);
}

const withSlash = (path: string): string => posix.join("/", path, "/");

function makeVolume(
  { anonymousVolumesFolder }: ContainerConfig,
  podFolder: string,
  containerPath: string,
): Mount {
  if (anonymousVolumesFolder !== undefined) {
    const hostPath = openAnonymousVolume(anonymousVolumesFolder, containerPath);
    return { containerPath, hostPath, readOnly: false, copyFromImage: "once" };
  }
  const name = shortHash(containerPath);
  const folder = join(podFolder, "image-volumes");
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  mkdirSync(join(folder, name), { recursive: true });
  return {
    containerPath,
    hostPath: join(folder, name),
    readOnly: false,
    copyFromImage: "if-empty",
  };
}

function shortHash(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, 16);
}
