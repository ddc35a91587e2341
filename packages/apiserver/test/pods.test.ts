import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Answer, at, openServer, type ServerFixture, textAt, type Tree } from "./fixture.ts";
import { DEPLOYMENTS, deployment, pod, PODS } from "./objects.ts";

let server: ServerFixture;
beforeAll(async () => {
  server = await openServer();
});
afterAll(() => server.close());

const send = (method: string, path: string, body?: unknown): Promise<Answer> =>
  server.send({ method, path, body });

const MAIN = { name: "main", image: "busybox" };
let pods = 0;

async function createPod(spec: object, name = `pod-${++pods}`): Promise<Tree> {
  const answer = await send("POST", PODS, { ...pod(name), spec: { containers: [MAIN], ...spec } });
  expect(answer.status).toBe(201);
  return answer.json();
}

const bind = (name: string, more: object = {}): Promise<Answer> =>
  send("POST", `${PODS}/${name}/binding`, {
    metadata: { name },
    target: { kind: "Node", name: "node-1" },
    ...more,
  });

function patch(path: string, body: object): Promise<Answer> {
  const headers = { "content-type": "application/merge-patch+json" };
  return server.send({ method: "PATCH", path, headers, body: JSON.stringify(body) });
}

describe("a new pod", () => {
  it("is Guaranteed if its requests equal its limits in another notation", async () => {
    const limits = { cpu: "1", memory: "1Gi" };
    const requests = { cpu: "1000m", memory: "1024Mi" };
    const made = await createPod({ containers: [{ ...MAIN, resources: { limits, requests } }] });
    expect(at(made, "status.qosClass")).toBe("Guaranteed");
    expect(at(made, "spec.containers.0.resources.requests")).toEqual(limits);
  });

  it("gets the defaults of every nested type", async () => {
    const fieldRef = { fieldPath: "metadata.name" };
    const resourceFieldRef = { containerName: "main", resource: "limits.cpu" };
    const made = await createPod({
      containers: [
        {
          ...MAIN,
          lifecycle: { preStop: { httpGet: { port: 80 } } },
          livenessProbe: { grpc: { port: 81 } },
          env: [{ name: "CPU", valueFrom: { resourceFieldRef } }],
        },
      ],
      volumes: [
        { name: "a", downwardAPI: { items: [{ path: "name", fieldRef }] } },
        { name: "b", projected: { sources: [{ serviceAccountToken: { path: "token" } }] } },
      ],
    });
    expect(at(made, "spec.containers.0")).toMatchObject({
      lifecycle: { preStop: { httpGet: { port: 80, path: "/", scheme: "HTTP" } } },
      livenessProbe: { grpc: { port: 81, service: "" }, timeoutSeconds: 1 },
      env: [{ valueFrom: { resourceFieldRef: { ...resourceFieldRef, divisor: "0" } } }],
    });
    expect(at(made, "spec.volumes")).toMatchObject([
      { downwardAPI: { items: [{ fieldRef: { ...fieldRef, apiVersion: "v1" } }] } },
      { projected: { sources: [{ serviceAccountToken: { expirationSeconds: 3600 } }] } },
      { name: expect.stringMatching(/^kube-api-access-[a-z0-9]{5}$/) },
    ]);
  });

  it("gets no injected fields and may not have a service account if it is a mirror pod", async () => {
    const mirror = (spec: object) => {
      const { metadata, ...rest } = pod("mirror") as { metadata: object; spec: object };
      const annotations = { "kubernetes.io/config.mirror": "1" };
      return { ...rest, metadata: { ...metadata, annotations }, spec: { ...rest.spec, ...spec } };
    };
    const refused = await send("POST", PODS, mirror({ serviceAccountName: "default" }));
    expect(textAt(refused.json(), "message")).toBe(
      'pods "mirror" is forbidden: a mirror pod may not reference service accounts',
    );
    const made = (await send("POST", PODS, mirror({}))).json();
    expect([at(made, "spec.volumes"), at(made, "spec.serviceAccountName")]).toEqual([
      undefined,
      undefined,
    ]);
  });

  it("pulls its images with the secrets of its service account", async () => {
    const path = "/api/v1/namespaces/default/serviceaccounts";
    const imagePullSecrets = [{ name: "registry" }];
    await send("POST", path, { metadata: { name: "puller" }, imagePullSecrets });
    const made = await createPod({ serviceAccountName: "puller" });
    expect(at(made, "spec.imagePullSecrets")).toEqual(imagePullSecrets);
    const own = [{ name: "mine" }];
    const other = await createPod({ serviceAccountName: "puller", imagePullSecrets: own });
    expect(at(other, "spec.imagePullSecrets")).toEqual(own);
  });

  it("reports SchedulingGated and cannot be bound if it has scheduling gates, with any scheduler", async () => {
    const gates = { schedulingGates: [{ name: "example.com/wait" }], schedulerName: "other" };
    const made = await createPod(gates, "gated");
    expect(at(made, "status.conditions.0")).toMatchObject({
      type: "PodScheduled",
      status: "False",
      reason: "SchedulingGated",
    });
    expect(textAt((await bind("gated")).json(), "message")).toBe(
      'Operation cannot be fulfilled on pods/binding "gated": pod gated has non-empty .spec.schedulingGates',
    );
  });

  it("is accepted with a warning if its name is an unusual host name", async () => {
    const answer = await send("POST", PODS, pod("web.v1"));
    expect(answer.status).toBe(201);
    expect(answer.headers["warning"]).toContain("used in the Pod's hostname");
  });
});

describe("a binding", () => {
  it("copies its labels and annotations to the pod", async () => {
    await createPod({}, "marked");
    const metadata = { name: "marked", labels: { zone: "a" }, annotations: { by: "me" } };
    expect((await bind("marked", { metadata })).status).toBe(201);
    expect(at((await send("GET", `${PODS}/marked`)).json(), "metadata")).toMatchObject({
      labels: { zone: "a" },
      annotations: { by: "me" },
    });
  });

  it("is rejected if its target is not a node", async () => {
    await createPod({}, "astray");
    const refused = await bind("astray", { target: { kind: "Foo", name: "x" } });
    expect(textAt(refused.json(), "message")).toContain('target.kind: Unsupported value: "Foo"');
  });
});

describe("a template", () => {
  it("does not get the defaults that apply only to pods", async () => {
    const ports = [{ containerPort: 80 }];
    const spec = { hostNetwork: true, containers: [{ ...MAIN, ports }] };
    const template = { metadata: { labels: { app: "host" } }, spec };
    const made = (await send("POST", DEPLOYMENTS, deployment("host", { template }))).json();
    expect(at(made, "spec.template.spec.enableServiceLinks")).toBeUndefined();
    expect(at(made, "spec.template.spec.containers.0.ports.0.hostPort")).toBeUndefined();
    const alone = await createPod(spec);
    expect(at(alone, "spec.enableServiceLinks")).toBe(true);
    expect(at(alone, "spec.containers.0.ports.0.hostPort")).toBe(80);
  });
});

describe("a status", () => {
  it("update can change labels and annotations, but not the spec", async () => {
    await send("POST", "/api/v1/nodes", { metadata: { name: "node-1" } });
    const marked = await patch("/api/v1/nodes/node-1/status", {
      metadata: { annotations: { a: "b" } },
      spec: { unschedulable: true },
    });
    expect(at(marked.json(), "metadata.annotations")).toEqual({ a: "b" });
    expect(at(marked.json(), "spec.unschedulable")).toBeUndefined();
  });

  it("with invalid values is rejected", async () => {
    await send("POST", DEPLOYMENTS, deployment("counted"));
    const path = `${DEPLOYMENTS}/counted/status`;
    const refused = await patch(path, { status: { replicas: -1 } });
    expect(textAt(refused.json(), "message")).toContain(
      "status.replicas: Invalid value: -1: must be greater than or equal to 0",
    );
    const ready = await patch(path, { status: { replicas: 1, readyReplicas: 2 } });
    expect(textAt(ready.json(), "message")).toContain("cannot be greater than status.replicas");
  });
});

describe("metadata.generation", () => {
  it("increases when a deployment's annotations change, unless a status write changes them", async () => {
    await send("POST", DEPLOYMENTS, deployment("noted"));
    const path = `${DEPLOYMENTS}/noted`;
    const annotations = { metadata: { annotations: { a: "b" } } };
    expect(at((await patch(path, annotations)).json(), "metadata.generation")).toBe(2);
    const noted = { metadata: { annotations: { revision: "1" } } };
    expect(at((await patch(`${path}/status`, noted)).json(), "metadata.generation")).toBe(2);
  });

  it("increases when the content of an endpoint slice changes", async () => {
    const path = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices";
    const slice = { metadata: { name: "s" }, addressType: "IPv4", endpoints: [], ports: [{}] };
    const made = (await send("POST", path, slice)).json();
    expect(at(made, "metadata.generation")).toBe(1);
    expect(at(made, "ports")).toEqual([{ name: "", protocol: "TCP" }]);
    const ports = [{ port: 80 }];
    expect(at((await patch(`${path}/s`, { ports })).json(), "metadata.generation")).toBe(2);
  });
});

describe("a resize", () => {
  const specWithCpu = (cpu: string): object => ({
    containers: [{ ...MAIN, resources: { requests: { cpu } } }],
  });
  const resize = async (name: string, cpu: string): Promise<Answer> => {
    const now = (await send("GET", `${PODS}/${name}`)).json();
    const containers = [{ ...(at(now, "spec.containers.0") as object), ...sizeOf(cpu) }]; // A container is an object.
    return patch(`${PODS}/${name}/resize`, { spec: { containers, nodeName: "elsewhere" } });
  };
  const sizeOf = (cpu: string): object => ({ resources: { requests: { cpu } } });

  it("allows any size for an unscheduled pod", async () => {
    await createPod(specWithCpu("1"), "waiting");
    const resized = (await resize("waiting", "3")).json();
    expect(at(resized, "spec.containers.0.resources.requests.cpu")).toBe("3");
    expect(at(resized, "spec.nodeName")).toBeUndefined();
    expect(at(resized, "metadata.generation")).toBe(2);
  });

  it("sets the desired resources of a running pod, and leaves the actual resize to its node", async () => {
    const status = { allocatable: { cpu: "4", memory: "1Gi" } };
    await send("POST", "/api/v1/nodes", { metadata: { name: "large" }, status });
    await createPod(specWithCpu("2"), "running");
    await bind("running", { target: { kind: "Node", name: "large" } });
    for (const cpu of ["1", "3"]) {
      const resized = (await resize("running", cpu)).json();
      expect(at(resized, "spec.containers.0.resources.requests.cpu")).toBe(cpu);
    }
    expect(textAt((await resize("running", "5")).json(), "message")).toBe(
      `pods "running" is forbidden: node didn't have enough allocatable resources: cpu, requested: 5000, allocatable: 4000`,
    );
    const whole = await patch(`${PODS}/running/resize`, {
      spec: { resources: { requests: { cpu: "3" } } },
    });
    expect(textAt(whole.json(), "message")).toContain(
      'pod update requires features InPlacePodLevelResourcesVerticalScaling which are not available on node "large"',
    );
  });

  it("is rejected if it removes a resource request or limit", async () => {
    await createPod(
      { containers: [{ ...MAIN, resources: { requests: { cpu: "1", memory: "1Gi" } } }] },
      "less",
    );
    const refused = (await resize("less", "1")).json();
    expect(textAt(refused, "message")).toContain("resource requests cannot be removed");
  });

  it("also applies to init containers", async () => {
    const init = { name: "init", image: "busybox:1" };
    await createPod({ initContainers: [{ ...init, ...sizeOf("1") }] }, "init");
    const initContainers = [{ ...init, ...sizeOf("2") }];
    const resized = (await patch(`${PODS}/init/resize`, { spec: { initContainers } })).json();
    expect(at(resized, "spec.initContainers.0.resources.requests.cpu")).toBe("2");
  });

  it("is refused if it changes other resources or containers", async () => {
    await createPod({}, "whole");
    const resizeErrorOf = async (spec: object): Promise<string> =>
      textAt((await patch(`${PODS}/whole/resize`, { spec })).json(), "message");
    expect(await resizeErrorOf({ resources: { limits: { "example.com/gpu": "2" } } })).toContain(
      "spec.resources: Forbidden: only cpu and memory resources are mutable",
    );
    expect(await resizeErrorOf({ containers: [{ ...MAIN, name: "other" }] })).toContain(
      "spec.containers: Forbidden: containers may not be added, removed or renamed on resize",
    );
  });
});

describe("ephemeral containers", () => {
  const extend = (name: string, ephemeralContainers: readonly object[]): Promise<Answer> =>
    server.send({
      method: "PATCH",
      path: `${PODS}/${name}/ephemeralcontainers`,
      headers: { "content-type": "application/merge-patch+json" },
      body: JSON.stringify({ spec: { nodeName: "elsewhere", ephemeralContainers } }),
    });
  const debug = { name: "debug", image: "busybox", targetContainerName: "main" };

  it("are added to a pod without changing anything else", async () => {
    await createPod({}, "looked-at");
    const pod = (await extend("looked-at", [debug])).json();
    expect(at(pod, "spec.ephemeralContainers.0")).toMatchObject({
      ...debug,
      terminationMessagePolicy: "File",
    });
    expect(at(pod, "spec.nodeName")).toBeUndefined();
    expect(at(pod, "metadata.generation")).toBe(2);
    expect((await extend("looked-at", [debug, { ...debug, name: "more" }])).status).toBe(200);
  });

  it("cannot be changed or removed", async () => {
    await createPod({}, "kept");
    await extend("kept", [debug]);
    const changed = await extend("kept", [{ ...debug, image: "other" }]);
    expect(changed.status).toBe(422);
    expect(textAt(changed.json(), "message")).toContain(
      'spec.ephemeralContainers: Forbidden: existing ephemeral containers "debug" may not be changed',
    );
    const removed = (await extend("kept", [])).json();
    expect(textAt(removed, "message")).toContain('"debug" may not be removed');
  });
});

it("a new node accepts no pods before it is ready", async () => {
  const made = await send("POST", "/api/v1/nodes", { metadata: { name: "new" } });
  expect(at(made.json(), "spec.taints")).toEqual([
    { key: "node.kubernetes.io/not-ready", effect: "NoSchedule" },
  ]);
});

it("a request for endpoints gets a deprecation warning that names the replacement", async () => {
  const answer = await send("GET", "/api/v1/namespaces/default/endpoints");
  expect(answer.headers["warning"]).toContain("use discovery.k8s.io/v1 EndpointSlice");
});
