import { WAIT_FOR } from "@sagong/addons/annotations";
import { API_SERVER_ADD_ONS } from "@sagong/addons/apiserver";
import {
  CONFIG_MAPS,
  EVENTS,
  type KubeObject,
  NAMESPACES,
  NODES,
  PERSISTENT_VOLUME_CLAIMS,
  PODS,
  type Resource,
  RUNTIME_CLASSES,
  SERVICES,
} from "@sagong/api";
import type { Pod, PodSpec } from "@sagong/api/gen/core-v1";
import { silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { type MemoryCluster, openMemoryCluster } from "@sagong/insight/fork";
import { afterEach, describe, expect, it } from "vitest";
import type { AdmissionSettings } from "./admission-settings.ts";
import { createAdmission } from "./create-admission.ts";

let opened: MemoryCluster | undefined;
afterEach(() => opened?.close());

async function openCluster(settings: AdmissionSettings = {}) {
  const admission = createAdmission(
    { ...settings, addOns: API_SERVER_ADD_ONS },
    { logger: silentLogger },
  );
  opened = await openMemoryCluster({ clock: realClock(), admission });
  const { client } = opened;
  const create = <T extends KubeObject>(resource: Resource<T>, object: object): Promise<T> =>
    client.create(resource, object as T);
  const pod = (spec: Partial<PodSpec>, namespace = "default"): Promise<Pod> =>
    create(PODS, {
      metadata: { namespace, generateName: "p-" },
      spec: { containers: [{ name: "a", image: "a" }], ...spec },
    });
  return { client, create, pod };
}

/** Settings that enable a plug-in that is off by default, with its configuration. */
const settingsEnabling = (name: string, configuration?: unknown): AdmissionSettings => ({
  enabled: [name],
  configurations: new Map([[name, configuration]]),
});

describe("default plug-ins", () => {
  it("RuntimeClass adds the class's overhead and scheduling rules to a pod", async () => {
    const { create, pod } = await openCluster();
    const scheduling = {
      nodeSelector: { vm: "yes" },
      tolerations: [{ key: "vm", operator: "Exists" }],
    };
    const overhead = { podFixed: { memory: "64Mi" } };
    await create(RUNTIME_CLASSES, {
      metadata: { name: "vm" },
      handler: "vm",
      overhead,
      scheduling,
    });
    const { spec } = await pod({ runtimeClassName: "vm" });
    expect(spec).toMatchObject({ overhead: { memory: "64Mi" }, nodeSelector: { vm: "yes" } });
    expect(spec?.tolerations).toContainEqual({ key: "vm", operator: "Exists" });
    await expect(pod({ runtimeClassName: "none" })).rejects.toThrow(
      'pod rejected: RuntimeClass "none" not found',
    );
    await expect(pod({ runtimeClassName: "vm", nodeSelector: { vm: "no" } })).rejects.toThrow(
      "conflict: runtimeClass.scheduling.nodeSelector[vm] = yes; pod.spec.nodeSelector[vm] = no",
    );
  });

  it("DefaultTolerationSeconds restores default tolerations that an update omits", async () => {
    const { client, pod } = await openCluster();
    const tolerations = [{ key: "a", operator: "Exists" }];
    const made = await pod({ tolerations });
    expect(made.spec?.tolerations).toHaveLength(3);
    const sent = { ...made, spec: { ...made.spec!, tolerations } };
    expect(await client.update(PODS, sent)).toEqual(made);
  });

  it("StorageObjectInUseProtection protects a claim that is in use", async () => {
    const { create } = await openCluster();
    const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
    const claim = await create(PERSISTENT_VOLUME_CLAIMS, {
      metadata: { namespace: "default", name: "c" },
      spec,
    });
    expect(claim.metadata.finalizers).toEqual(["kubernetes.io/pvc-protection"]);
  });

  it("PodTopologyLabels copies the node's zone to the pod", async () => {
    const { client, create, pod } = await openCluster();
    const labels = { "topology.kubernetes.io/zone": "a", other: "b" };
    await create(NODES, { metadata: { name: "n", labels } });
    await client.list(NODES, { resourceVersion: "0" });
    const { metadata } = await pod({ nodeName: "n" });
    expect(metadata.labels).toEqual({ "topology.kubernetes.io/zone": "a" });
  });

  it("StartOrder gates a pod that waits for other workloads, and reports a typo", async () => {
    const { create } = await openCluster();
    const pod = (text: string): Promise<Pod> =>
      create(PODS, {
        metadata: { namespace: "default", name: "p", annotations: { [WAIT_FOR]: text } },
        spec: { containers: [{ name: "a", image: "a" }] },
      });
    await expect(pod("db=redy")).rejects.toThrow(
      'metadata.annotations[sagong.dev/wait-for]: "db=redy" is invalid, expected NAME or NAME=CONDITION',
    );
    expect((await pod("db, migrate=complete")).spec?.schedulingGates).toEqual([{ name: WAIT_FOR }]);
  });

  it("can be disabled", async () => {
    const { pod } = await openCluster({ disabled: ["RuntimeClass"] });
    expect((await pod({ runtimeClassName: "none" })).spec?.runtimeClassName).toBe("none");
  });
});

describe("optional plug-ins", () => {
  it("AlwaysPullImages", async () => {
    const { pod } = await openCluster(settingsEnabling("AlwaysPullImages"));
    expect((await pod({})).spec?.containers[0]?.imagePullPolicy).toBe("Always");
  });

  it("NamespaceAutoProvision creates a missing namespace on a write", async () => {
    const { client, create } = await openCluster(settingsEnabling("NamespaceAutoProvision"));
    await create(CONFIG_MAPS, { metadata: { namespace: "new", name: "a" } });
    expect((await client.get(NAMESPACES, { name: "new" })).metadata.name).toBe("new");
  });

  it("PodNodeSelector keeps the pods of a namespace on its nodes", async () => {
    const { create, pod } = await openCluster(
      settingsEnabling("PodNodeSelector", {
        podNodeSelectorPluginConfig: { clusterDefaultNodeSelector: "a=b" },
      }),
    );
    const annotations = { "scheduler.alpha.kubernetes.io/node-selector": "team=red" };
    await create(NAMESPACES, { metadata: { name: "red", annotations } });
    expect((await pod({})).spec?.nodeSelector).toEqual({ a: "b" });
    expect((await pod({}, "red")).spec?.nodeSelector).toEqual({ team: "red" });
    await expect(pod({ nodeSelector: { team: "blue" } }, "red")).rejects.toThrow(
      "pod node label selector conflicts with its namespace node label selector",
    );
  });

  it("PodTolerationRestriction limits pods to the tolerations that their namespace allows", async () => {
    const allowed = [
      { operator: "Exists", effect: "NoExecute" },
      { key: "a", operator: "Exists" },
    ];
    const { pod } = await openCluster(
      settingsEnabling("PodTolerationRestriction", {
        default: [{ key: "a", operator: "Exists" }],
        whitelist: allowed,
      }),
    );
    expect((await pod({})).spec?.tolerations).toContainEqual({ key: "a", operator: "Exists" });
    await expect(pod({ tolerations: [{ key: "b", operator: "Exists" }] })).rejects.toThrow(
      "conflict with its cluster whitelist",
    );
  });

  it("EventRateLimit rejects events above the limit", async () => {
    const limits = [{ type: "Namespace", qps: 1, burst: 2 }];
    const { create } = await openCluster(settingsEnabling("EventRateLimit", { limits }));
    const involvedObject = { kind: "Pod", namespace: "default", name: "p" };
    const event = (name: string) =>
      create(EVENTS, { metadata: { namespace: "default", name }, involvedObject });
    await event("a");
    await event("b");
    await expect(event("c")).rejects.toMatchObject({
      code: 429,
      message: "limit reached on type Namespace for key default",
    });
    expect(() =>
      createAdmission({ enabled: ["EventRateLimit"] }, { logger: silentLogger }),
    ).toThrow("EventRateLimit: limits: expected at least one");
  });

  it("DenyServiceExternalIPs rejects new external IPs (CVE-2020-8554)", async () => {
    const { create } = await openCluster(settingsEnabling("DenyServiceExternalIPs"));
    const spec = { ports: [{ port: 80 }], externalIPs: ["192.0.2.1"] };
    await expect(
      create(SERVICES, { metadata: { namespace: "default", name: "s" }, spec }),
    ).rejects.toThrow("Use of external IPs is denied by admission control");
  });

  it("an unknown plug-in is rejected by name", () => {
    const create = (name: string) => () =>
      createAdmission({ enabled: [name] }, { logger: silentLogger });
    expect(create("ImagePolicyWebhook")).toThrow('plugin "ImagePolicyWebhook" is not in Sagong');
    expect(create("Nothing")).toThrow('enable-admission-plugins plugin "Nothing" is unknown');
  });
});
