import type { Pod } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import { retryUntil } from "../../support/until.ts";
import { WAIT_MS } from "./api.ts";
import { podSpec } from "./pod-spec.ts";
import { testCluster } from "./test-cluster.ts";

interface ContainerResources {
  readonly requests?: Readonly<Record<string, string>>;
  readonly limits?: Readonly<Record<string, string>>;
}

/** Equal requests and limits, as in a guaranteed pod. */
function guaranteedResources(cpu: string, memory: string): ContainerResources {
  return { requests: { cpu, memory }, limits: { cpu, memory } };
}

const containersWith = (amounts: readonly ContainerResources[]): readonly object[] =>
  amounts.map((resources, i) => ({
    name: `c${i + 1}`,
    image: "none",
    command: ["sleep", "infinity"],
    resources,
  }));

describe.concurrent("pods that are resized", () => {
  const cluster = testCluster();

  /** Runs a pod with a container for each amount, and returns its path. */
  async function runPod(amounts: readonly ContainerResources[]): Promise<string> {
    const { path } = await cluster.api.namespace();
    const spec = podSpec([], { containers: containersWith(amounts) });
    await cluster.api.create(`${path}/pods`, { metadata: { name: "one" }, spec });
    await expectSize(`${path}/pods/one`, amounts);
    return `${path}/pods/one`;
  }

  /** Waits until the containers have these amounts, without a restart. */
  async function expectSize(path: string, amounts: readonly ContainerResources[]): Promise<void> {
    await cluster.api.waitUntil<Pod>(path, ({ spec, status }) => {
      expect(spec?.containers.map(({ resources }) => resources)).toEqual(amounts);
      expect(status?.containerStatuses).toMatchObject(
        amounts.map((resources) => ({
          restartCount: 0,
          state: { running: {} },
          resources,
          ...(resources.requests && { allocatedResources: resources.requests }),
        })),
      );
      const types = status?.conditions?.map(({ type }) => type);
      expect(types).not.toContain("PodResizeInProgress");
      expect(types).not.toContain("PodResizePending");
    });
  }

  /** Resizes a pod by a patch. */
  async function expectResize(
    before: readonly ContainerResources[],
    after: readonly ContainerResources[],
  ): Promise<void> {
    const path = await runPod(before);
    const containers = after.map((resources, i) => ({ name: `c${i + 1}`, resources }));
    const patch = { spec: { containers } };
    await cluster.api.patch(`${path}/resize`, patch, "strategic-merge-patch");
    await expectSize(path, after);
  }

  // Kubernetes: Pod InPlace Resize Container guaranteed pods with multiple containers 3 containers - increase: CPU (c1,c3), memory (c2, c3) ; decrease: CPU (c2) [MinimumKubeletVersion:1.34]
  it("each container of a guaranteed pod can shrink or grow independently", () =>
    expectResize(
      [
        guaranteedResources("20m", "20Mi"),
        guaranteedResources("22m", "22Mi"),
        guaranteedResources("24m", "24Mi"),
      ],
      [
        guaranteedResources("25m", "20Mi"),
        guaranteedResources("17m", "27Mi"),
        guaranteedResources("29m", "29Mi"),
      ],
    ));

  // Kubernetes: Pod InPlace Resize Container guaranteed pods with multiple containers 3 containers - increase cpu & mem on c1, c2, decrease cpu & mem on c3 - net increase [MinimumKubeletVersion:1.34]
  it("a guaranteed pod becomes larger while one of its containers becomes smaller", () =>
    expectResize(
      [
        guaranteedResources("20m", "20Mi"),
        guaranteedResources("22m", "22Mi"),
        guaranteedResources("24m", "24Mi"),
      ],
      [
        guaranteedResources("25m", "25Mi"),
        guaranteedResources("27m", "27Mi"),
        guaranteedResources("19m", "19Mi"),
      ],
    ));

  // Kubernetes: Pod InPlace Resize Container guaranteed pods with multiple containers 3 containers - increase cpu & mem on c1, decrease cpu & mem on c2, c3 - net decrease [MinimumKubeletVersion:1.34]
  it("a guaranteed pod becomes smaller while one of its containers becomes larger", () =>
    expectResize(
      [
        guaranteedResources("20m", "20Mi"),
        guaranteedResources("22m", "22Mi"),
        guaranteedResources("24m", "24Mi"),
      ],
      [
        guaranteedResources("25m", "25Mi"),
        guaranteedResources("17m", "17Mi"),
        guaranteedResources("19m", "19Mi"),
      ],
    ));

  // Kubernetes: Pod InPlace Resize Container burstable pods - extended 6 containers - various operations performed (including adding limits and requests) [MinimumKubeletVersion:1.34]
  it("containers of a burstable pod get new requests and limits", () =>
    expectResize(
      [
        {},
        { requests: { cpu: "20m" } },
        { requests: { memory: "20Mi" } },
        { requests: { cpu: "20m", memory: "20Mi" } },
        { requests: { cpu: "20m" }, limits: { cpu: "30m" } },
        guaranteedResources("20m", "20Mi"),
      ],
      [
        { requests: { cpu: "20m", memory: "20Mi" } },
        { requests: { cpu: "20m" }, limits: { cpu: "30m" } },
        { requests: { memory: "20Mi" }, limits: { memory: "30Mi" } },
        { requests: { cpu: "25m", memory: "25Mi" }, limits: { cpu: "35m", memory: "35Mi" } },
        { requests: { cpu: "15m" }, limits: { cpu: "25m" } },
        guaranteedResources("25m", "25Mi"),
      ],
    ));

  // Kubernetes: Pod InPlace Resize Container burstable pods - extended resize with equivalents [MinimumKubeletVersion:1.34]
  it("CPU amounts below the kernel's resolution are accepted unchanged", () =>
    expectResize(
      [{ requests: { cpu: "2m" }, limits: { cpu: "10m" } }],
      [{ requests: { cpu: "1m" }, limits: { cpu: "5m" } }],
    ));

  // Kubernetes: Pod InPlace Resize Container resize pod via the replace endpoint [MinimumKubeletVersion:1.34]
  it("a pod is resized by an update", async () => {
    const path = await runPod([guaranteedResources("20m", "20Mi")]);
    const larger = [guaranteedResources("25m", "25Mi")];
    await retryUntil("the pod is replaced", WAIT_MS, async () => {
      const pod = await cluster.api.get<Pod>(path);
      const containers = pod.spec?.containers.map((one, i) => ({ ...one, resources: larger[i] }));
      await cluster.api.replace(`${path}/resize`, { ...pod, spec: { ...pod.spec, containers } });
    });
    await expectSize(path, larger);
  });
});
