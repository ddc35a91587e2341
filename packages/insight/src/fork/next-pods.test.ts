import {
  CRON_JOBS,
  DEPLOYMENTS,
  type KubeObject,
  LIMIT_RANGES,
  NAMESPACES,
  RESOURCE_QUOTAS,
} from "@sagong/api";
import {
  VALIDATING_ADMISSION_POLICY,
  VALIDATING_ADMISSION_POLICY_BINDING,
} from "@sagong/api/kinds";
import { describe, expect, it } from "vitest";
import { chainChanges, put } from "./changes.ts";
import type { Change } from "./predict-change.ts";
import {
  clusterWith,
  CONTAINERS,
  deployment,
  namesOf,
  objectOf,
  outcomeOf,
} from "./testing/small-cluster.ts";

const quota = (hard: object): Change => put(RESOURCE_QUOTAS, objectOf("most", { spec: { hard } }));
const limits = (limit: object): Change =>
  put(LIMIT_RANGES, objectOf("each", { spec: { limits: [{ type: "Container", ...limit }] } }));
const RULE = { apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] };
const POLICY = chainChanges([
  put(VALIDATING_ADMISSION_POLICY, {
    metadata: { name: "never" },
    spec: { matchConstraints: { resourceRules: [RULE] }, validations: [{ expression: "false" }] },
  } as KubeObject),
  put(VALIDATING_ADMISSION_POLICY_BINDING, {
    metadata: { name: "never" },
    spec: { policyName: "never", validationActions: ["Deny"] },
  } as KubeObject),
]);
const RESTRICTED = put(NAMESPACES, {
  metadata: { name: "default", labels: { "pod-security.kubernetes.io/enforce": "restricted" } },
});

describe("predictChange() with new rules for pods", () => {
  it.each([
    ["a quota needs limits", quota({ "limits.memory": "1Gi" }), "must specify limits.memory"],
    ["a quota is below the usage", quota({ pods: "1" }), "exceeded quota"],
    ["a limit range is too narrow", limits({ max: { cpu: "500m" } }), "cpu"],
    ["Pod Security gets stricter", RESTRICTED, "violates PodSecurity"],
    ["a policy denies pods", POLICY, "ValidatingAdmissionPolicy 'never'"],
  ])("names a workload that cannot replace its pods when %s", async (_title, change, reason) => {
    const { breaks } = await outcomeOf(await clusterWith([DEPLOYMENTS, deployment(2)]), change);
    expect(namesOf(breaks)).toEqual(["deployment/web"]);
    expect(breaks[0]?.text).toMatch(/^could not create its next pod: /);
    expect(breaks[0]?.text).toContain(reason);
  });

  it.each([
    ["a quota is just full", [quota({ pods: "2" })]],
    [
      "a limit range supplies the limits",
      [limits({ default: { memory: "64Mi" } }), quota({ "limits.memory": "1Gi" })],
    ],
  ])("names nothing when %s", async (_title, changes) => {
    const { breaks } = await outcomeOf(await clusterWith([DEPLOYMENTS, deployment(2)]), ...changes);
    expect(breaks).toEqual([]);
  });

  it("names a cron job, but not if its pods are refused already", async () => {
    const template = { spec: { containers: CONTAINERS, restartPolicy: "Never" } };
    const spec = { schedule: "0 5 1 6 *", jobTemplate: { spec: { template } } };
    const job = [CRON_JOBS, objectOf("report", { spec })] as const;
    const change = quota({ "limits.memory": "2Gi" });
    const { breaks } = await outcomeOf(await clusterWith(job), change);
    expect(namesOf(breaks)).toEqual(["cronjob/report"]);
    const old = objectOf("most", { spec: { hard: { "limits.memory": "1Gi" } } });
    const limited = await clusterWith(job, [RESOURCE_QUOTAS, old]);
    expect((await outcomeOf(limited, change)).breaks).toEqual([]);
  });
});
