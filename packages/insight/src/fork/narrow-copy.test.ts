import {
  CONFIG_MAPS,
  DEPLOYMENTS,
  type KubeObject,
  PRIORITY_CLASSES,
  RESOURCE_QUOTAS,
  SECRETS,
  SERVICES,
} from "@sagong/api";
import { beforeAll, describe, expect, it } from "vitest";
import { put, remove, scale } from "./changes.ts";
import { type ClusterCopy, copiedItems, findCopied } from "./copy-cluster.ts";
import { narrowCopy } from "./narrow-copy.ts";
import {
  clusterWith,
  DEFAULT,
  deployment,
  namesOf,
  objectOf,
  outcomeOf,
  place,
  service,
  settings,
} from "./testing/small-cluster.ts";

/** A deployment with two pods and a secret of its name. */
function app(name: string, cpu: string, ...sources: readonly object[]): KubeObject {
  const envFrom = [{ secretRef: { name } }, ...sources];
  const containers = [{ name: "main", image: "none:1", envFrom, resources: { requests: { cpu } } }];
  const template = { metadata: { labels: { app: name } }, spec: { containers } };
  return objectOf(name, {
    spec: { replicas: 2, selector: { matchLabels: { app: name } }, template },
  });
}

describe("predictChange() with apps that are set aside", () => {
  let cluster: ClusterCopy;
  const secretsRead = new Set<string>();
  beforeAll(async () => {
    const whole = await clusterWith(
      ...["batch", "web", "client"].map((name) => [SECRETS, objectOf(name, {})] as const),
      [CONFIG_MAPS, settings({ URL: "http://web" })],
      [DEPLOYMENTS, app("batch", "3")],
      [DEPLOYMENTS, app("web", "1m")],
      [DEPLOYMENTS, app("client", "1m", { configMapRef: { name: "settings" } })],
      [SERVICES, service("web")],
      [PRIORITY_CLASSES, { metadata: { name: "urgent" }, value: 10 } as KubeObject],
    );
    cluster = {
      ...whole,
      objects: whole.objects.filter(({ resource }) => resource.kind !== "Secret"),
      read: async (question) => {
        if (question.kind !== "object" || question.resource !== SECRETS)
          return whole.read(question);
        secretsRead.add(question.key.name);
        return { kind: "objects", items: [findCopied(whole, SECRETS, question.key) ?? []].flat() };
      },
    };
  });

  it("keeps the clients of a service, and reads only the secrets of affected apps", async () => {
    secretsRead.clear();
    const change = remove(SERVICES, place);
    const { aside } = await narrowCopy(cluster, change.targets);
    expect(copiedItems(aside, DEPLOYMENTS)).toMatchObject([{ metadata: { name: "batch" } }]);
    expect(namesOf((await outcomeOf(cluster, change)).breaks)).toEqual(["deployment/client"]);
    expect(secretsRead).toEqual(new Set(["client", "web"]));
  });

  it("does not find a deleted secret on the server", async () => {
    const { breaks } = await outcomeOf(cluster, remove(SECRETS, { ...DEFAULT, name: "batch" }));
    expect(namesOf(breaks)).toEqual(["deployment/batch"]);
  });

  it.each([
    ["a deleted secret", remove(SECRETS, { ...DEFAULT, name: "batch" })],
    ["a deleted config map", remove(CONFIG_MAPS, { ...DEFAULT, name: "settings" })],
    ["a new app without its secret", put(DEPLOYMENTS, app("notes", "1m"))],
  ])("leaves nothing unchecked for %s", async (_title, change) => {
    const outcome = JSON.stringify(await outcomeOf(cluster, change));
    expect(outcome).toContain('"missing":');
    expect(outcome).not.toContain("could not be copied");
  });

  it("counts their pods on the nodes", async () => {
    const { waiting, nodes } = await outcomeOf(
      cluster,
      put(DEPLOYMENTS, deployment(1, { cpu: "2" })),
    );
    expect(waiting[0]?.causes?.[0]?.text).toMatch(/^does not have enough cpu/);
    expect(nodes[0]?.after["cpu"]).toBeGreaterThanOrEqual(3_000);
  });

  it("preempts their pods", async () => {
    const urgent = deployment(1, { cpu: "2", spec: { priorityClassName: "urgent" } });
    expect((await outcomeOf(cluster, put(DEPLOYMENTS, urgent))).workloads).toMatchObject([
      { about: "deployment/batch", ready: { after: 1 } },
      { about: "deployment/web", created: [{}], ready: { after: 1 } },
    ]);
  });

  it("counts their pods in a quota", async () => {
    const limited = await clusterWith(
      [RESOURCE_QUOTAS, objectOf("small", { spec: { hard: { pods: "4" } } })],
      [DEPLOYMENTS, app("batch", "1m")],
      [DEPLOYMENTS, deployment(1)],
    );
    const { workloads } = await outcomeOf(limited, scale(DEPLOYMENTS, place, 4));
    expect(workloads).toMatchObject([{ pods: { after: 2 } }]);
  });
});
