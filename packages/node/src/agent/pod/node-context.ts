/** Settings of the node that apply to all of its pods. */
import type { Stored } from "@sagong/api";
import type {
  ClusterTrustBundleProjection,
  ConfigMap,
  Container,
  PersistentVolume,
  Pod,
  PodCertificateProjection,
  Secret,
  Service,
  ServiceAccountTokenProjection,
} from "@sagong/api/gen/core-v1";
import type { KeyPair } from "@sagong/client/pki";
import type { RegistryCredentials } from "../runtime/image-service.ts";
import type { ClusterDnsSettings } from "./names/pod-dns.ts";
import type { PodRules } from "./pod-rules.ts";
import type { DeviceRequest, PublishRequest, UnpackRequest } from "./volumes/volume-context.ts";

export interface NodeContext {
  /** The node's InternalIP. */
  readonly hostIp: string;
  /** Addresses of the node, one per IP family. Default: only `hostIp`. */
  readonly hostIps?: readonly string[] | undefined;
  /** Host name of the machine, which pods with hostNetwork share. */
  readonly hostname: string;
  /** DNS settings of the cluster. */
  readonly names: ClusterDnsSettings;
  /**
   * The allocatable resources from the Node's status. They are the default limits for containers
   * without their own.
   */
  readonly allocatable: Readonly<Record<string, string>>;
  /** Variables such as PATH. Under a container runtime, the image would provide them. */
  readonly hostEnv: Readonly<Record<string, string>>;
  /** Host and port of the API server for the pods' variables KUBERNETES_SERVICE_HOST and _PORT. */
  readonly apiServer: { readonly host: string; readonly port: number } | undefined;
  /** A parent of the pods' folders that other users may not enter. Undefined if there is none. */
  readonly closedFolder: string | undefined;
  /** See `NodeAgentOptions`. */
  readonly refusesImages?: boolean | undefined;
  /** Changes with each start of the machine. */
  readonly bootId?: string | undefined;
  /** Ids of the containers that were stopped by the node's last shutdown. */
  readonly stoppedContainers?: ReadonlySet<string> | undefined;
  /** Default: Kubernetes' rules alone. */
  readonly rules?: PodRules | undefined;
}

/**
 * Reads the objects that a pod's spec refers to, in the pod's namespace. Missing config maps and
 * secrets are undefined.
 */
export interface PodSources {
  configMap(name: string): Promise<ConfigMap | undefined>;
  secret(name: string): Promise<Secret | undefined>;
  /** Returns the machine's own credentials for an image. Default: none. */
  machineCredentials?(image: string): Promise<readonly RegistryCredentials[]>;
  /**
   * Makes a namespaced image ready for containers, with the help of other nodes.
   * Rejects with `RuntimeError`. Default: such images are not available.
   */
  fetchNamespacedImage?(name: string): Promise<void>;
  /** Returns a token of the pod's service account, renewed before it expires. Rejects with `ApiError`. */
  accountToken(pod: Pod, projection: ServiceAccountTokenProjection): Promise<string>;
  /** Returns the CA certificates of trust bundles in PEM format. Rejects with `VolumeError`. */
  trustAnchors(projection: ClusterTrustBundleProjection): Promise<string>;
  /**
   * Returns a key and its certificate, renewed before it expires. `place` identifies the source
   * within the pod. Rejects with `VolumeError`.
   */
  podCertificate(
    pod: Stored<Pod>,
    projection: PodCertificateProjection,
    place: string,
  ): Promise<KeyPair>;
  /**
   * Returns the volume that a claim is bound to. Rejects with `VolumeError` while the claim is
   * unbound.
   */
  volumeOfClaim(name: string): Promise<Stored<PersistentVolume>>;
  /** Mounts a storage driver's volume for the pod and returns the path. Rejects with `VolumeError`. */
  mountCsi(request: PublishRequest): Promise<string>;
  /** Mounts the block device of a local volume for the pod. Rejects with `VolumeError`. */
  mountDevice(request: DeviceRequest): Promise<void>;
  /** Gives a claim the size of its local folder, after an administrator has raised that size. */
  expandFolder(pod: Pod, claimName: string): Promise<void>;
  /** Unpacks the files of an image into a folder. Rejects with `VolumeError`. */
  unpackImage(request: UnpackRequest): Promise<void>;
  /** Rejects with `DeviceError` while the pod's devices are not ready. */
  requireDevices(pod: Stored<Pod>): Promise<void>;
  /** Returns the environment variables that describe a container's devices. */
  deviceVariables(
    pod: Stored<Pod>,
    container: Container,
  ): Promise<Readonly<Record<string, string>>>;
  /** Returns the runtime handler of a RuntimeClass. Rejects if the class does not exist. */
  runtimeHandler(className: string): Promise<string>;
  /** Decides whether the pod may run as processes of the machine. Never rejects. */
  judgeHostProcesses(pod: Pod): Promise<HostProcessVerdict>;
  /** Returns the services of all namespaces. Waits until they have been loaded once. */
  services(): Promise<readonly Stored<Service>[]>;
}

export type HostProcessVerdict =
  | { readonly kind: "allowed" }
  | { readonly kind: "forbidden" | "unknown"; readonly message: string };

/** Releases devices of pods. */
export interface PodDevices {
  holdsResourcesOf(pod: Pod): boolean;
  /** Releases devices and CSI volumes. Idempotent. Rejects if a driver does not respond. */
  release(podUid: string): Promise<void>;
}
