import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { asStored } from "@sagong/api/testing";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { PodSandboxConfig } from "../runtime/model/pod-sandbox.ts";
import type { ContainerRuntime, RuntimeFeatures } from "../runtime/runtime.ts";
import type { HostProcessVerdict } from "./node-context.ts";
import type { PodEvent } from "./pod-event.ts";
import { startPodSandbox } from "./start-pod-sandbox.ts";
import { UserRanges } from "./user-ranges.ts";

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

describe("startPodSandbox() on a node that prefers host processes", () => {
  const pod: Stored<Pod> = {
    metadata: POD.metadata,
    spec: { containers: [{ name: "c", image: "node:1", command: ["/bin/sh"] }] },
  };
  const oci = { features: { unpacksImages: true, scheme: "oci", securityFields: [] } };
  const chosen = async (more: Parameters<typeof startSandbox>[1]) => {
    const node = { pod, handlers: new Map([["oci", oci]]), ...more };
    const { made } = await startSandbox({ unpacksImages: false }, node);
    return made.map(({ runtimeHandler }) => runtimeHandler);
  };

  it("chooses no runtime until it knows whether host processes are allowed", async () => {
    const verdict = { kind: "unknown", message: "no answer" } as const;
    await expect(chosen({ verdict })).rejects.toThrow("no answer");
  });

  it("uses images if host processes are forbidden", async () => {
    expect(await chosen({ verdict: { kind: "forbidden", message: "No" } })).toEqual(["oci"]);
    expect(await chosen({})).toEqual([undefined]);
  });

  it("keeps a pod's runtime when its sandbox is recreated", async () => {
    expect(await chosen({ handlerBefore: "oci" })).toEqual(["oci"]);
  });
});
