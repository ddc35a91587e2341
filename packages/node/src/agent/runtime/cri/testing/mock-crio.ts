/**
 * A mock container runtime that imitates how CRI-O 1.30 and later differs from containerd. It runs
 * no containers: the test sets its state.
 */
import {
  CgroupDriver,
  type Container,
  type ContainerEvent,
  ContainerPhase,
  ContainerReference,
  ContainerStats,
  ContainerStatus,
  Image,
  ImageService,
  type KeyValue,
  type PodSandbox,
  PodSandboxState,
  PodSandboxStatus,
  RuntimeService,
  SandboxReference,
} from "@sagong/api/gen/grpc/cri";
import { createServer, implement, Outbox, RpcError, type RpcServer, StatusCode } from "@sagong/rpc";

/** Go's zero time in nanoseconds, which means that an event has not happened. */
const NEVER = -6_795_364_578_871_345_152;

export class MockCrio {
  readonly path: string;
  readonly containers: Map<string, Container> = new Map();
  readonly sandboxes: Map<string, PodSandbox> = new Map();
  images: readonly Image[] = [];
  /** Exit code of ended containers. Undefined: not written yet. */
  exitCode: number | undefined;
  /** Error message for pulls. */
  refusal: string | undefined;
  /** Number of event requests. CRI-O supports no events by default. */
  eventCalls = 0;
  readonly #server: RpcServer;

  constructor(path: string) {
    this.path = path;
    this.#server = createServer({ services: [this.#runtimeService(), this.#imageService()] });
  }

  async serve(): Promise<void> {
    await this.#server.listen({ host: "", port: 0, path: this.path });
  }

  async close(): Promise<void> {
    await this.#server.close(0);
  }

  setPhase(id: string, state: Container["state"]): void {
    const container = this.containers.get(id);
    if (container) this.containers.set(id, { ...container, state });
  }

  #container(id: string): Container {
    const found = this.containers.get(id);
    if (found) return found;
    throw new RpcError(StatusCode.notFound, `could not find container "${id}": no such id`);
  }

  #runtimeService(): ReturnType<typeof implement> {
    return implement(RuntimeService, {
      version: () => ({
        version: "0.1.0",
        runtimeName: "cri-o",
        runtimeVersion: "1.32.1",
        runtimeApiVersion: "v1",
      }),
      status: () => ({
        status: {
          conditions: [
            { type: "RuntimeReady", status: true, reason: "", message: "" },
            { type: "NetworkReady", status: true, reason: "", message: "" },
          ],
        },
        info: [{ key: "config", value: '{"sandboxImage":"registry.k8s.io/pause:3.10"}' }],
        runtimeHandlers: ["runc", "crun", ""].map((name) => ({
          name,
          features: { recursiveReadOnlyMounts: true, userNamespaces: true },
        })),
      }),
      runtimeConfig: () => ({ linux: { cgroupDriver: CgroupDriver.SYSTEMD } }),
      getContainerEvents: () => {
        this.eventCalls++;
        const outbox = new Outbox<ContainerEvent>();
        outbox.end();
        return outbox;
      },
      runPodSandbox: ({ config }) => {
        const parent = config?.linux?.cgroupParent ?? "";
        if (!config?.metadata || !parent.endsWith(".slice")) {
          throw plainRpcError(`did not receive slice as parent: ${parent}`);
        }
        const id = `sandbox-${this.sandboxes.size}`;
        this.sandboxes.set(id, {
          id,
          metadata: config.metadata,
          state: PodSandboxState.SANDBOX_READY,
          createdAt: 1e9,
          labels: [...config.labels, { key: "io.kubernetes.container.name", value: "POD" }],
          annotations: config.annotations,
          runtimeHandler: "",
        });
        return SandboxReference.create({ podSandboxId: id });
      },
      stopPodSandbox: () => ({}),
      removePodSandbox: ({ podSandboxId }) => {
        this.sandboxes.delete(podSandboxId);
        return {};
      },
      podSandboxStatus: ({ podSandboxId }) => ({
        status: PodSandboxStatus.create({
          id: podSandboxId,
          network: { ip: "10.85.0.7", additionalIps: [{ ip: "1100:200::7" }] },
        }),
        info: [],
      }),
      listPodSandbox: ({ filter }) => ({
        items: filterByLabels(this.sandboxes, filter?.labelSelector),
      }),
      createContainer: ({ podSandboxId, config }) => {
        const { image, metadata } = config ?? {};
        if (!image?.userSpecifiedImage) {
          throw plainRpcError("user specified image not specified, cannot verify image signature");
        }
        const id = `container-${this.containers.size}`;
        this.containers.set(id, {
          id,
          podSandboxId,
          metadata,
          image,
          imageRef: image.image,
          state: ContainerPhase.CONTAINER_CREATED,
          createdAt: 1e9,
          labels: config?.labels ?? [],
          annotations: config?.annotations ?? [],
        });
        return ContainerReference.create({ containerId: id });
      },
      stopContainer: () => ({}),
      removeContainer: ({ containerId }) => {
        this.containers.delete(this.#container(containerId).id);
        return {};
      },
      listContainers: ({ filter }) => ({
        containers: filterByLabels(this.containers, filter?.labelSelector),
      }),
      containerStatus: ({ containerId }) => {
        const { state, metadata, imageRef } = this.#container(containerId);
        const hasEnded = state === ContainerPhase.CONTAINER_EXITED;
        const { exitCode = -1 } = this;
        const status = ContainerStatus.create({
          id: containerId,
          metadata,
          imageRef,
          state,
          createdAt: 1e9,
          ...(hasEnded ? { startedAt: NEVER, finishedAt: 2e9, exitCode } : {}),
          reason: hasEnded ? (exitCode === 0 ? "Completed" : "Error") : "",
        });
        return { status, info: [] };
      },
      // Returns all containers and ignores the selector.
      listContainerStats: () => ({
        stats: [...this.containers.keys(), "of-another-agent"].map((id) =>
          ContainerStats.create({
            attributes: { id },
            cpu: { timestamp: 1, usageCoreNanoSeconds: { value: 2e9 } },
            memory: { timestamp: 1, workingSetBytes: { value: 4096 } },
          }),
        ),
      }),
      // The container's monitor reports the timeout of the command.
      execSync: () => ({
        stdout: new Uint8Array(),
        stderr: Buffer.from("command timed out"),
        exitCode: -1,
      }),
    });
  }

  #imageService(): ReturnType<typeof implement> {
    return implement(ImageService, {
      listImages: () => ({ images: this.images }),
      imageStatus: ({ image }) => {
        const name = image?.image ?? "";
        const names = ({ id, repoTags, repoDigests }: Image) => [id, ...repoTags, ...repoDigests];
        return { image: this.images.find((one) => names(one).includes(name)) };
      },
      pullImage: () => {
        if (this.refusal !== undefined) throw plainRpcError(this.refusal);
        return { imageRef: this.images[0]?.repoDigests[0] ?? "" };
      },
    });
  }
}

/** An error without a specific status, like plain errors in Go. */
function plainRpcError(message: string): RpcError {
  return new RpcError(StatusCode.unknown, message);
}

function filterByLabels<T extends { readonly labels: readonly KeyValue[] }>(
  all: ReadonlyMap<string, T>,
  selector: readonly KeyValue[] = [],
): readonly T[] {
  return [...all.values()].filter(({ labels }) =>
    selector.every(({ key, value }) =>
      labels.some((label) => label.key === key && label.value === value),
    ),
  );
}

/** Returns an image with an id that has no `sha256:` prefix. */
export function crioImage(name: string, more: Partial<Image> = {}): Image {
  return Image.create({
    id: Buffer.from(name).toString("hex").padEnd(64, "0"),
    repoTags: [`${name}:1`],
    repoDigests: [`${name}@sha256:${"1".repeat(64)}`],
    size: 1,
    ...more,
  });
}
