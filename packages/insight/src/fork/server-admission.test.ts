import {
  ApiError,
  DEPLOYMENTS,
  type KubeObject,
  LIMIT_RANGES,
  PODS,
  RESOURCE_QUOTAS,
  SERVICE_ACCOUNTS,
} from "@sagong/api";
import type { Pod, PodAffinityTerm } from "@sagong/api/gen/core-v1";
import {
  MUTATING_WEBHOOK_CONFIGURATION,
  VALIDATING_WEBHOOK_CONFIGURATION as WEBHOOKS,
} from "@sagong/api/kinds";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { put, remove, scale } from "./changes.ts";
import { ClusterFork } from "./cluster-fork.ts";
import type { ClusterCopy } from "./copy-cluster.ts";
import { isComplete } from "./predict-change.ts";
import {
  clusterWith,
  CONTAINERS,
  deployment,
  objectOf,
  outcomeOf,
  place,
} from "./testing/small-cluster.ts";
import { advanceUntilSettled } from "./virtual-time.ts";

const webhookFor = (app: string) => ({
  name: `${app}.example.com`,
  clientConfig: { url: "https://127.0.0.1/" },
  rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] }],
  objectSelector: { matchLabels: { app } },
  sideEffects: "None",
  admissionReviewVersions: ["v1"],
});
const GUARD = {
  metadata: { name: "guard" },
  webhooks: ["web", "db"].map(webhookFor),
} as KubeObject;
const DENIAL = 'admission webhook "web.example.com" denied the request';
const UNKNOWN = "what the webhook web.example.com does with new pods";
const web = put(DEPLOYMENTS, deployment(3));

const pin = async (pod: Pod): Promise<Pod> => ({
  ...pod,
  spec: { containers: [], ...pod.spec, nodeSelector: { disk: "ssd" } },
});

describe("predictChange() with the server's dry run", () => {
  let cluster: ClusterCopy;
  beforeAll(async () => {
    cluster = await clusterWith([WEBHOOKS, GUARD]);
  });

  it("schedules the pods as the server changes them, and asks once for all replicas", async () => {
    const dryRun = vi.fn<typeof pin>(pin);
    const { waiting, unpredicted } = await outcomeOf({ ...cluster, dryRun }, web);
    expect(waiting).toMatchObject([{ text: "waits for a node: none of 2 nodes accepts it" }]);
    expect(unpredicted).not.toContain(UNKNOWN);
    expect(dryRun).toHaveBeenCalledOnce();
  });

  it("ignores the server's pod if the change alters the defaults", async () => {
    const limits = put(LIMIT_RANGES, objectOf("limits", { spec: { limits: [] } }));
    const outcome = await outcomeOf({ ...cluster, dryRun: pin }, limits, web);
    expect(outcome.waiting).toEqual([]);
    expect(outcome.unpredicted).toContain(UNKNOWN);
  });

  const account = put(SERVICE_ACCOUNTS, objectOf("web", {}));
  it.each([
    [DENIAL, [account], false, []],
    [DENIAL, [remove(WEBHOOKS, { name: "guard" })], true, []],
    ["violates PodSecurity", [account], false, []],
    ['serviceaccount "web" not found', [account], true, [UNKNOWN]],
    ['User "ann" cannot create resource "pods"', [], true, [UNKNOWN]],
    ["exceeded quota: small", [], true, [UNKNOWN]],
  ])("decides whether a refusal would last: %s (%#)", async (text, more, completes, unknown) => {
    const dryRun = async () => new ApiError("Forbidden", text);
    const outcome = await outcomeOf({ ...cluster, dryRun }, ...more, web);
    expect(isComplete(outcome)).toBe(completes);
    expect(outcome.unpredicted?.filter((one) => one.endsWith("new pods"))).toEqual(unknown);
  });

  it("rejects if the connection fails", async () => {
    const dryRun = vi.fn<typeof pin>(pin).mockRejectedValue(new Error("reset"));
    await expect(outcomeOf({ ...cluster, dryRun }, web)).rejects.toThrow("reset");
  });
});

const OWN = { key: "app", operator: "Exists" };
const KEYED = {
  topologyKey: "kubernetes.io/hostname",
  labelSelector: { matchExpressions: [{ key: "tier", operator: "DoesNotExist" }] },
  matchLabelKeys: ["app", "absent"],
};
const MISMATCHED = {
  ...KEYED,
  labelSelector: { matchExpressions: [OWN] },
  matchLabelKeys: [],
  mismatchLabelKeys: ["app"],
};
const preferring = (...terms: readonly PodAffinityTerm[]) => ({
  preferredDuringSchedulingIgnoredDuringExecution: terms.map((podAffinityTerm) => ({
    weight: 1,
    podAffinityTerm,
  })),
});

describe.each([
  [
    "topology spread",
    { topologySpreadConstraints: [{ ...KEYED, maxSkew: 1, whenUnsatisfiable: "DoNotSchedule" }] },
  ],
  ["affinity", { affinity: { podAffinity: preferring(KEYED, MISMATCHED) } }],
  [
    "anti-affinity",
    {
      affinity: {
        podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [KEYED, MISMATCHED] },
      },
    },
  ],
])("predictChange() with label keys in %s, which the server's dry run merges", (_title, spec) => {
  let server: ClusterFork;
  let cluster: ClusterCopy;
  const dryRun = (pod: Pod): Promise<Pod> =>
    advanceUntilSettled(server.clock, server.client.create(PODS, pod, { dryRun: true }));
  beforeAll(async () => {
    server = await ClusterFork.open({ ...(await clusterWith()), canStart: async () => true });
    const objects = await clusterWith(
      [MUTATING_WEBHOOK_CONFIGURATION, GUARD],
      [DEPLOYMENTS, deployment(1, { spec })],
    );
    cluster = { ...objects, dryRun };
  });
  afterAll(() => server.close());

  it("scales a deployment", async () => {
    expect(isComplete(await outcomeOf(cluster, scale(DEPLOYMENTS, place, 2)))).toBe(true);
  });

  it("tries the next pod against a new quota", async () => {
    const quota = put(RESOURCE_QUOTAS, objectOf("most", { spec: { hard: { "limits.cpu": "1" } } }));
    const { breaks } = await outcomeOf(cluster, quota);
    expect(breaks).toMatchObject([{ text: expect.stringContaining("must specify limits.cpu") }]);
  });

  it("creates the pod of a manifest with the server's selectors", async () => {
    const metadata = { ...place, labels: { app: "alone" } };
    const pod = await dryRun({ metadata, spec: { containers: CONTAINERS, ...spec } });
    expect(await advanceUntilSettled(server.clock, put(PODS, pod)(server))).toEqual([]);
    expect((await server.client.get(PODS, place)).spec?.affinity).toEqual(pod.spec?.affinity);
  });
});
