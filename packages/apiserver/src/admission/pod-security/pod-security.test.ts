import {
  DEPLOYMENTS,
  type KubeObject,
  NAMESPACES,
  PODS,
  type Resource,
  RUNTIME_CLASSES,
} from "@sagong/api";
import { HOST_PROCESS_CHECK } from "@sagong/api/extensions";
import { asStored } from "@sagong/api/testing";
import { silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { type MemoryCluster, openMemoryCluster } from "@sagong/insight/fork";
import { afterEach, describe, expect, it } from "vitest";
import { createAdmission } from "../create-admission.ts";
import { WarningsAndAnnotations } from "../warnings-and-audit-annotations.ts";
import { SERVER_CONTEXT, type WriteContext } from "../write-context.ts";
import { existingPodWarnings } from "./existing-pods.ts";

let opened: MemoryCluster | undefined;
afterEach(() => opened?.close());

async function openCluster(configuration?: unknown) {
  const configurations = new Map([["PodSecurity", configuration]]);
  const admission = createAdmission({ configurations }, { logger: silentLogger });
  opened = await openMemoryCluster({ clock: realClock(), admission });
  const { client, registry } = opened;
  /** Creates the object and returns the warnings. */
  const create = async (
    resource: Resource,
    object: KubeObject,
    context?: Partial<WriteContext>,
  ): Promise<readonly string[]> => {
    const notes = new WarningsAndAnnotations();
    const kind = registry.catalogue.find(resource);
    if (!kind || !("storage" in kind)) throw new Error("there is no such kind");
    await registry.create(kind, object, { ...SERVER_CONTEXT, ...context, notes });
    return notes.warnings;
  };
  const namespace = (name: string, labels: Record<string, string>) =>
    client.create(NAMESPACES, { metadata: { name, labels } });
  return { client, create, namespace };
}

const POD = { containers: [{ name: "a", image: "a", securityContext: { privileged: true } }] };
const pod = (namespace: string) => ({ metadata: { namespace, name: "p" }, spec: POD });
const WHY = 'privileged (container "a" must not set securityContext.privileged=true)';

describe("PodSecurity", () => {
  it("rejects a pod that violates its namespace's level, and warns about such a deployment", async () => {
    const { create, namespace } = await openCluster();
    await namespace("strict", { "pod-security.kubernetes.io/enforce": "baseline" });
    await expect(create(PODS, pod("strict"))).rejects.toThrow(
      `pods "p" is forbidden: violates PodSecurity "baseline:latest": ${WHY}`,
    );
    const labels = { app: "a" };
    const template = { metadata: { labels }, spec: POD };
    const spec = { selector: { matchLabels: labels }, template };
    const deployment = { metadata: { namespace: "strict", name: "d" }, spec };
    expect(await create(DEPLOYMENTS, deployment as KubeObject)).toEqual([
      `would violate PodSecurity "baseline:latest": ${WHY}`,
    ]);
    expect(await create(PODS, pod("default"))).toEqual([]);
  });

  it("takes defaults and exemptions from the configuration", async () => {
    const { create, namespace } = await openCluster({
      defaults: { enforce: "baseline", "enforce-version": "v1.30" },
      exemptions: { namespaces: ["free"] },
    });
    await namespace("free", {});
    await expect(create(PODS, pod("default"))).rejects.toThrow('PodSecurity "baseline:v1.30"');
    await create(PODS, pod("free"));
    expect(() =>
      createAdmission(
        { configurations: new Map([["PodSecurity", { defaults: { warn: "none" } }]]) },
        { logger: silentLogger },
      ),
    ).toThrow('PodSecurity: defaults.warn: Invalid value: "none": must be one of privileged');
  });

  it("rejects an invalid label", async () => {
    const { namespace } = await openCluster();
    await expect(namespace("odd", { "pod-security.kubernetes.io/warn": "x" })).rejects.toThrow(
      'metadata.labels[pod-security.kubernetes.io/warn]: Invalid value: "x": must be one of privileged, baseline, restricted',
    );
  });
});

describe("PodSecurity and host processes", () => {
  const BASELINE = { "pod-security.kubernetes.io/enforce": "baseline" };
  const plain = { name: "a", image: "a" };
  const host = { name: "h", image: "host:1" };
  const metadata = { namespace: "strict", name: "p" };
  const HOST = 'host processes (container "h" must not use the image "host"';

  it("rejects every way to request host processes, in all versions", async () => {
    const { client, create, namespace } = await openCluster();
    await namespace("strict", {
      ...BASELINE,
      "pod-security.kubernetes.io/enforce-version": "v1.0",
    });
    await client.create(RUNTIME_CLASSES, { metadata: { name: "bare" }, handler: "process" });
    const createPod = (spec: object) =>
      create(PODS, { metadata, spec: { containers: [plain], ...spec } } as KubeObject);
    await expect(createPod({ containers: [host] })).rejects.toThrow(HOST);
    await expect(createPod({ initContainers: [host] })).rejects.toThrow(HOST);
    await expect(createPod({ runtimeClassName: "bare" })).rejects.toThrow(
      'host processes (pod must not use runtime class "bare"',
    );
    await createPod({});
    const patchPod = (spec: object, subresource?: string) =>
      client.patch(PODS, metadata, { spec }, { type: "strategic-merge", subresource });
    await expect(patchPod({ containers: [{ name: "a", image: "host" }] })).rejects.toThrow(
      "host processes",
    );
    await expect(patchPod({ ephemeralContainers: [host] }, "ephemeralcontainers")).rejects.toThrow(
      HOST,
    );
    const labels = { app: "a" };
    const template = { metadata: { labels }, spec: { containers: [host] } };
    const deployment = { metadata, spec: { selector: { matchLabels: labels }, template } };
    expect(await create(DEPLOYMENTS, deployment as KubeObject)).toEqual([
      expect.stringContaining(HOST),
    ]);
  });

  it("answers the host process dry run only for nodes, and applies the cluster's default level", async () => {
    const name = "system:node:a";
    const { create, namespace } = await openCluster({
      defaults: { enforce: "restricted" },
      exemptions: { namespaces: ["free"], usernames: [name] },
    });
    for (const one of ["free", "strict"]) await namespace(one, {});
    const user = { name, groups: ["system:nodes"] };
    const check = (where: string, context: Partial<WriteContext>) => {
      const spec = { hostPID: true, priorityClassName: "missing", containers: [plain] };
      const object = { metadata: { namespace: where, generateName: HOST_PROCESS_CHECK }, spec };
      return create(PODS, object as KubeObject, context);
    };
    await expect(check("strict", { user, dryRun: true })).rejects.toThrow(
      'PodSecurity "restricted:',
    );
    expect(await check("free", { user, dryRun: true })).toEqual([]);
    // Other plug-ins still see real writes, and dry runs of other users.
    await expect(check("free", { user })).rejects.toThrow("can only create mirror pods");
    await expect(check("free", { dryRun: true })).rejects.toThrow("no PriorityClass");
  });

  it("warns that a stricter level will stop pods that run as host processes", () => {
    const containerStatuses = [
      { ...plain, imageID: "", ready: true, restartCount: 0, containerID: "process://1" },
    ];
    const running = asStored({
      metadata,
      spec: { containers: [plain] },
      status: { containerStatuses },
    });
    const enforce = { level: "baseline", version: "latest" } as const;
    expect(existingPodWarnings([running], { namespace: "strict", enforce })).toEqual([
      "nodes will stop the pods that run as host processes: p",
    ]);
  });
});
