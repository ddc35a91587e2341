/** The input for preparing a pod's volumes, and the errors that the preparation can throw. */
import type { Stored } from "@sagong/api";
import type { EventDetails } from "@sagong/api/extensions";
import type { ImageVolumeSource, Pod } from "@sagong/api/gen/core-v1";
import type { CsiVolume } from "@sagong/api/types";
import type { SecretCredentials } from "../images/image-pull-secrets.ts";
import type { NodeContext, PodSources } from "../node-context.ts";
import type { GroupPolicy } from "./fs-group.ts";

export interface VolumeContext {
  readonly pod: Stored<Pod>;
  /** The pod's folder, which contains its volumes. */
  readonly podDir: string;
  readonly podIp: string;
  /** Addresses of the pod, one per IP family. Default: only `podIp`. */
  readonly podIps?: readonly string[] | undefined;
  /** See `PodSandbox.group`. */
  readonly podGroup: number | undefined;
  /** Whether the containers only see their volumes and not the machine's files. */
  readonly isIsolated?: boolean;
  /**
   * Whether containers run as a different user than the agent, and rely on their group to read the
   * agent's files.
   */
  readonly hasPodUser?: boolean | undefined;
  /** Whether a container of the pod is running. */
  readonly isRunning?: boolean | undefined;
  /** Whether the runtime supports recursive read-only mounts. */
  readonly supportsRecursiveReadOnly?: boolean | undefined;
  readonly node: NodeContext;
  readonly sources: PodSources;
}

/** A volume cannot be set up (yet). `message` is the text of the FailedMount event. */
export class VolumeError extends Error {
  override readonly name: string = "VolumeError";
  /** Name of the volume in the pod's spec, if known. */
  readonly volume: string | undefined;
  readonly details: EventDetails | undefined;

  constructor(message: string, { volume, details, ...options }: VolumeErrorOptions = {}) {
    super(message, options);
    this.volume = volume;
    this.details = details;
  }
}

interface VolumeErrorOptions extends ErrorOptions {
  readonly volume?: string;
  readonly details?: EventDetails | undefined;
}

/** The pod's devices are not available (yet). `message` and `reason` are used for the event. */
export class DeviceError extends VolumeError {
  override readonly name: string = "DeviceError";
  readonly reason: string;

  constructor(
    message: string,
    { reason = "FailedPrepareDynamicResources", ...options }: DeviceErrorOptions = {},
  ) {
    super(message, options);
    this.reason = reason;
  }

  /** Message in the kubelet's format. */
  get told(): string {
    const isOfClaims = this.reason === "FailedPrepareDynamicResources";
    return isOfClaims ? `Failed to prepare dynamic resources: ${this.message}` : this.message;
  }
}

interface DeviceErrorOptions extends ErrorOptions {
  readonly reason?: string;
}

export interface PublishRequest {
  readonly pod: Stored<Pod>;
  readonly podDir: string;
  readonly volume: CsiVolume;
  readonly isReadOnly: boolean;
  /** Group that will own the files. */
  readonly group: GroupPolicy | undefined;
}

/** Asks for the file system of a local volume that is a block device. */
export interface DeviceRequest extends Pick<PublishRequest, "pod" | "isReadOnly" | "group"> {
  /** Name of the PersistentVolume. */
  readonly volumeName: string;
  readonly device: string;
  /** Default: ext4. */
  readonly fsType: string | undefined;
  /** The volume's `mountOptions`. */
  readonly options: readonly string[];
  /** Mount point in the pod's folder. */
  readonly target: string;
}

export interface UnpackRequest {
  readonly source: ImageVolumeSource;
  /** This folder must not exist yet. */
  readonly folder: string;
  /** Reads the credentials that match the image. Rejects with `RuntimeError`. */
  readonly credentials: () => Promise<readonly SecretCredentials[]>;
}
