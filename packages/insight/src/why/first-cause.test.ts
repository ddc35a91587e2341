/** Failures whose most visible symptom is not their cause, with the messages of Kubernetes' kubelet. */
import { EVENTS, type KubeObject, NODES, PODS, SECRETS } from "@sagong/api";
import { describe, expect, it } from "vitest";
import { groupIncidents } from "../status/incidents.ts";
import { firstCause } from "./answer.ts";
import { explainAll } from "./explain-all.ts";
import { CRASHING, NODE, object } from "./testing/given-objects.ts";
import { service, shop, type ShopChanges, WEB_SPEC, workload } from "./testing/given-shop.ts";
import { judgeCluster, NOW } from "./testing/why-of.ts";

function incidentsOf(objects: readonly KubeObject[], more: ShopChanges = {}) {
  // Only Sagong's nodes report listeners.
  const { listeners: _listeners, ...cluster } = shop({ objects, ...more });
  return groupIncidents(judgeCluster(cluster, (facts) => explainAll(facts, "default")));
}

const causesOf = (objects: readonly KubeObject[], log: readonly string[] = []) =>
  incidentsOf(objects, { log }).map(({ cause }) => firstCause(cause));
const web = (container: object, status: object = CRASHING) =>
  workload("web", { containers: [{ name: "main", ...container }] }, status);
const event = (reason: string, message: string) => ({
  ...object(EVENTS, reason),
  involvedObject: { name: "web-1-x" },
  reason,
  message,
});
const waiting = (reason: string, message = "") => ({
  containerStatuses: [{ name: "main", state: { waiting: { reason, message } } }],
});

describe("a pod without a node", () => {
  const role = "node-role.kubernetes.io/control-plane";
  const controlPlane = object(NODES, "0", {
    ...NODE,
    metadata: { labels: { [role]: "" } },
    spec: {
      unschedulable: true,
      taints: [{ key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" }],
    },
  });
  const tainted = { ...NODE, spec: { taints: [{ key: "gpu", effect: "NoSchedule" }] } };
  const pending = (spec: object) => object(PODS, "new", { spec: { containers: [], ...spec } });

  it("does not blame a closed control plane node", () => {
    const [incident] = incidentsOf([controlPlane, tainted, pending({})]);
    expect(incident?.cause.about).toBe("node/a");
    expect(incident?.help.join()).not.toContain("uncordon");
  });

  it("blames that node if the pod selects it", () => {
    const [incident] = incidentsOf([controlPlane, pending({ nodeSelector: { [role]: "" } })]);
    expect(incident?.cause).toMatchObject({ about: "node/0", text: "is cordoned" });
    expect(incident?.cause.causes).toBeUndefined();
  });
});

describe("a container that does not start", () => {
  it("finds the registry's error during the back-off", () => {
    const pod = web(
      { image: "r/web" },
      waiting("ImagePullBackOff", 'Back-off pulling image "r/web"'),
    );
    const [cause] = causesOf([
      ...pod,
      event("Failed", 'Failed to pull image "r/web": no such host'),
    ]);
    expect(cause?.text).toContain("its registry cannot be reached");
  });

  it("blames the memory limit for a killed sandbox", () => {
    const pod = web({ resources: { limits: { memory: "64m" } } }, waiting("ContainerCreating"));
    const [cause] = causesOf([...pod, event("FailedCreatePodSandBox", "init was OOM-killed")]);
    expect(cause?.text).toContain("memory limit of 64m");
  });

  it.each([
    [8080, 2, "livenessProbe.initialDelaySeconds"],
    [8080, 10, "livenessProbe"],
    [9999, 2, "livenessProbe"],
  ])("with a probe of port %i every %is, blames %s", (port, periodSeconds, field) => {
    const [cause] = causesOf([
      ...web({
        ports: [{ containerPort: 8080 }],
        livenessProbe: { tcpSocket: { port }, periodSeconds },
      }),
      event("Unhealthy", "Liveness probe failed: connection refused"),
      event("Killing", "Container main failed liveness probe"),
    ]);
    expect(cause?.field).toBe(`spec.containers[0].${field}`);
  });
});

describe("a crashing container", () => {
  const withSecret = (url: string) => [
    ...web({ envFrom: [{ secretRef: { name: "login" } }] }),
    { ...object(SECRETS, "login"), data: { DB_URL: btoa(url) } },
  ];

  it.each([
    ["main", "proxy"],
    ["proxy", "main"],
  ])("is an incident while its sidecar starts: %s, %s", (...names) => {
    const proxy = { name: "proxy", state: { running: { startedAt: NOW } } };
    const containerStatuses = [...(CRASHING.containerStatuses ?? []), proxy];
    const containers = names.map((name) => ({ name }));
    const [incident] = incidentsOf(workload("web", { containers }, { containerStatuses }));
    expect(incident?.cause.text).toContain("keeps crashing");
  });

  it("leaves out the last lines of Logback and npm", () => {
    const [cause] = causesOf(web({}), [
      "no licence",
      "\t... 3 common frames omitted",
      "npm notice",
    ]);
    expect(cause?.evidence).toEqual(["no licence"]);
  });

  it("does not take Istio's reference to the owner for an address", () => {
    const env = [{ name: "ISTIO_META_OWNER", value: "kubernetes://apis/apps/v1/deployments/web" }];
    expect(JSON.stringify(incidentsOf(web({ env })))).not.toContain("service/apis");
  });

  it("finds a wrong port in a secret", () => {
    expect(causesOf(withSecret("postgres://db:7777"))[0]?.text).toContain(
      "service/db has no such port",
    );
  });

  it.each(["db", "hidden", "db.hidden.svc"])(
    "shows no value of a secret with the host %s",
    (host) => {
      const incidents = incidentsOf(withSecret(`postgres://ann:hidden@${host}:7777/hidden`));
      expect(JSON.stringify(incidents)).not.toMatch(/hidden|7777/);
    },
  );

  it("blames the pod's name servers only after a failed lookup", () => {
    const dns = { dnsPolicy: "None", dnsConfig: { nameservers: ["192.0.2.53"] } };
    const pod = workload("web", { ...WEB_SPEC, ...dns }, CRASHING);
    expect(causesOf(pod, ["getaddrinfo EAI_AGAIN db"])[0]?.field).toBe("spec.dnsPolicy");
    expect(causesOf(pod, ["db: connection reset"])[0]?.field).not.toBe("spec.dnsPolicy");
  });

  it("gives one incident for all clients of a full database", () => {
    const clients = ["web", "worker"].flatMap((name) => workload(name, WEB_SPEC, CRASHING));
    expect(causesOf(clients, ["FATAL: sorry, too many clients already"])).toMatchObject([
      { about: "service/db" },
    ]);
  });
});

describe("a service with ready pods", () => {
  const db = workload("db", { containers: [{ name: "main", ports: [{ containerPort: 5432 }] }] });
  const refusals = (address: string) => [1, 2].map(() => `connect ECONNREFUSED ${address}`);

  it("has a wrong target port only if a client cannot connect", () => {
    const objects = [...db, service("db", 5432, { clusterIP: "10.0.0.7" })];
    expect(causesOf(objects, refusals("10.0.0.70:5432"))).toEqual([]);
    expect(causesOf(objects, refusals("10.0.0.7:5432"))).toMatchObject([
      { about: "service/db", field: "spec.ports[0].targetPort" },
    ]);
  });
});
