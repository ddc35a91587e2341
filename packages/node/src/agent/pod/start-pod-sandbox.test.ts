import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { asStored } from "@sagong/api/testing";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { ImageService } from "../runtime/image-service.js";
import type { PodSandboxConfig } from "../runtime/model/pod-sandbox.js";
import type { ContainerRuntime, RuntimeFeatures, RuntimeHandler } from "../runtime/runtime.js";
import type { HostProcessVerdict } from "./node-context.js";
import type { PodEvent } from "./pod-event.js";
import { startPodSandbox } from "./start-pod-sandbox.js";
import { UserRanges } from "./user-ranges.js";

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "sagong-sandbox-"));
});
afterEach(() => rmSync(dir, { recursive: true }));

const POD: Stored<Pod> = asStored({
  metadata: { name: "p", namespace: "n", uid: "u" },
  spec: { hostUsers: false, containers: [{ name: "c", image: "i", command: ["sh"] }] },
});
const NODE = {
  hostIp: "127.0.0.1",
  hostname: "machine",
  names: { servers: [], domain: "cluster.local" },
  allocatable: {},
  hostEnv: {},
  apiServer: undefined,
  closedFolder: undefined,
};

/**
 * Starts a sandbox with these runtime features. Returns the requested configurations and the pod's
 * events.
 */
async function startSandbox(
  features: Partial<RuntimeFeatures>,
  {
    pod = POD,
    handlerBefore,
    verdict = { kind: "allowed" },
    ...more
  }: Partial<ContainerRuntime> & {
    readonly pod?: Stored<Pod>;
    readonly handlerBefore?: string;
    readonly verdict?: HostProcessVerdict;
  } = {},
): Promise<{ readonly made: readonly PodSandboxConfig[]; readonly events: readonly PodEvent[] }> {
  const made: PodSandboxConfig[] = [];
  const events: PodEvent[] = [];
  const runtime: Pick<ContainerRuntime, "features" | "listPodSandboxes" | "runPodSandbox"> = {
    features: { unpacksImages: true, scheme: "x", securityFields: [], ...features },
    listPodSandboxes: async () => [],
    runPodSandbox: async (config) => {
      made.push(config);
      return "s";
    },
    ...more,
  };
  await startPodSandbox(
    pod,
    {
      podDir: dir,
      logDir: join(dir, "logs"),
      node: NODE,
      sources: {
        runtimeHandler: async () => "",
        secret: async () => undefined,
        judgeHostProcesses: async () => verdict,
      },
      handlerBefore,
      users: new UserRanges(runtime),
    },
    { runtime: runtime as ContainerRuntime, event: (event) => events.push(event) },
  );
  return { made, events };
}

it.each([true, false])(
  "sets the sandbox's privileged flag from a container with privileged: %s",
  async (privileged) => {
    const initContainers = [{ name: "setup", securityContext: { privileged } }];
    const pod = { ...POD, spec: { initContainers, containers: [{ name: "web" }] } };
    const { made } = await startSandbox({}, { pod });
    expect(made).toMatchObject([{ isPrivileged: privileged }]);
  },
);

describe("startPodSandbox() of a pod with hostUsers: false", () => {
  it("gives the pod its own user namespace", async () => {
    const { made, events } = await startSandbox({ hasUserNamespaces: true, hasOwnNames: true });
    expect(made).toMatchObject([{ userNamespace: { length: 65_536 } }]);
    expect(events).toEqual([]);
  });

  it("fails if its images would run in the host's user namespace", async () => {
    await expect(startSandbox({})).rejects.toThrow(
      "can't set `spec.hostUsers: false`, runtime does not support user namespaces",
    );
  });

  it("warns if the pod runs as host processes", async () => {
    const { made, events } = await startSandbox({ unpacksImages: false });
    expect(made[0]?.userNamespace).toBeUndefined();
    expect(events).toContainEqual({
      type: "Warning",
      reason: "SecurityContextNotApplied",
      message: "This node does not apply spec.hostUsers",
    });
  });
});

describe("startPodSandbox() when images are preferred", () => {
  const processes: RuntimeHandler = {
    features: { unpacksImages: false, scheme: "process", securityFields: [] },
  };
  const pod: Stored<Pod> = {
    metadata: POD.metadata,
    spec: { containers: [{ name: "c", image: "node:1", command: ["/bin/sh"] }] },
  };
  const missing = "Cannot reach https://registry.example";
  const images = (here: readonly string[], isRefusal: boolean): ImageService => {
    const service: Partial<ImageService> = {
      imageStatus: async (name) =>
        here.includes(name) ? { id: name, tags: [], digests: [], sizeBytes: 1 } : undefined,
      findPullObstacle: async () => ({ message: missing, isRefusal }),
    };
    return service as ImageService;
  };
  const more = (here: readonly string[] = [], isRefusal = false) => ({
    pod,
    images: images(here, isRefusal),
    handlers: new Map([["process", processes]]),
    fallbackHandler: "process",
  });

  it("runs the machine's command if the image is not available, and reports it", async () => {
    const { made, events } = await startSandbox({ hasOwnNames: true }, more());
    expect(made[0]?.runtimeHandler).toBe("process");
    expect(events).toEqual([
      {
        type: "Warning",
        reason: "ImageNotAvailable",
        message: `The pod runs as a process of its machine, because its image "node:1" is not available: ${missing}. To forbid this, start the node with --container-runtime=oci`,
      },
    ]);
  });

  it("chooses images for a Compose service, whichever runtime the node prefers", async () => {
    const annotations = { "sagong.dev/revision": "1" };
    const service = { ...pod, metadata: { ...pod.metadata, annotations } };
    const waiting = await startSandbox({ hasOwnNames: true }, { ...more(), pod: service });
    expect(waiting).toMatchObject({ made: [{ runtimeHandler: undefined }], events: [] });
    const oci = { features: { ...processes.features, unpacksImages: true } };
    const node = { pod: service, handlers: new Map([["oci", oci]]) };
    const { made } = await startSandbox({ unpacksImages: false }, node);
    expect(made).toMatchObject([{ runtimeHandler: "oci" }]);
  });

  it("waits for the image if host processes are forbidden, and reports it", async () => {
    const verdict = { kind: "forbidden", message: "No" } as const;
    const { made, events } = await startSandbox({ hasOwnNames: true }, { ...more(), verdict });
    expect(made[0]?.runtimeHandler).toBeUndefined();
    expect(events).toEqual([
      { type: "Warning", reason: "HostProcessForbidden", message: "No. It waits for its images" },
    ]);
  });

  it("chooses no runtime until it knows whether host processes are allowed", async () => {
    const verdict = { kind: "unknown", message: "no answer" } as const;
    await expect(startSandbox({}, { ...more(), verdict })).rejects.toThrow("no answer");
    expect((await startSandbox({}, { ...more(["node:1"]), verdict })).made).toHaveLength(1);
  });

  it("uses images if host processes are forbidden, even on a node that prefers host processes", async () => {
    const oci = { features: { ...processes.features, unpacksImages: true } };
    const node = { pod, handlers: new Map([["oci", oci]]) };
    const verdict = { kind: "forbidden", message: "No" } as const;
    const { made } = await startSandbox({ unpacksImages: false }, { ...node, verdict });
    expect(made[0]?.runtimeHandler).toBe("oci");
    expect(
      (await startSandbox({ unpacksImages: false }, node)).made[0]?.runtimeHandler,
    ).toBeUndefined();
  });

  it("waits for the image if its registry denies the pull", async () => {
    const { made, events } = await startSandbox({ hasOwnNames: true }, more([], true));
    expect(made[0]?.runtimeHandler).toBeUndefined();
    expect(events).toEqual([]);
  });

  it('runs the machine\'s command if only one of the images is "host"', async () => {
    const containers = [
      { name: "c", image: "host", command: ["/bin/sh"] },
      { name: "d", image: "node:1", command: ["/bin/sh"] },
    ];
    const mixed = { ...more(["node:1"], true), pod: { ...pod, spec: { containers } } };
    expect((await startSandbox({ hasOwnNames: true }, mixed)).made[0]?.runtimeHandler).toBe(
      "process",
    );
  });

  it("chooses the image runtime for a local image, even if the image must be pulled again", async () => {
    const { made } = await startSandbox({ hasOwnNames: true }, more(["node:1"]));
    expect(made[0]?.runtimeHandler).toBeUndefined();
    const [container] = pod.spec?.containers ?? [];
    const containers = [{ ...container, name: "c", imagePullPolicy: "Always" }];
    const always = { ...more(["node:1"]), pod: { ...pod, spec: { containers } } };
    expect(
      (await startSandbox({ hasOwnNames: true }, always)).made[0]?.runtimeHandler,
    ).toBeUndefined();
  });

  it("keeps a pod's runtime when its sandbox is recreated", async () => {
    const { made } = await startSandbox(
      { hasOwnNames: true },
      { ...more(["node:1"]), handlerBefore: "process" },
    );
    expect(made[0]?.runtimeHandler).toBe("process");
  });
});
