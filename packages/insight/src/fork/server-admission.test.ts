import {
  ApiError,
  DEPLOYMENTS,
  type KubeObject,
  LIMIT_RANGES,
  SERVICE_ACCOUNTS,
} from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { VALIDATING_WEBHOOK_CONFIGURATION as WEBHOOKS } from "@sagong/api/kinds";
import { beforeAll, describe, expect, it, vi } from "vitest";
import { put, remove } from "./changes.js";
import type { ClusterCopy } from "./copy-cluster.js";
import { isComplete } from "./predict-change.js";
import { clusterWith, deployment, objectOf, outcomeOf } from "./testing/small-cluster.js";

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
