import type { AccessAttributes, User } from "@sagong/api";
import type { PolicyRule, Subject } from "@sagong/api/gen/rbac-v1";
import { describe, expect, it } from "vitest";
import { resourceRule, nonResourceRule } from "../defaults/rules.ts";
import { RbacPolicy } from "./rbac-policy.ts";

const apiGroup = "rbac.authorization.k8s.io";
const ADA: User = { name: "ada", groups: ["staff", "system:authenticated"] };
const WEB: User = {
  name: "system:serviceaccount:shop:web",
  groups: ["system:serviceaccounts", "system:serviceaccounts:shop", "system:authenticated"],
};

interface PolicyOptions {
  readonly rules: readonly PolicyRule[];
  readonly to: readonly Subject[];
  /** Namespace of the binding. Default: the whole cluster. */
  readonly namespace?: string;
}

function policyOf({ rules, to, namespace }: PolicyOptions): RbacPolicy {
  const policy = new RbacPolicy();
  policy.setRole({ name: "r" }, { metadata: { name: "r" }, rules });
  policy.setBinding(
    { name: "b", namespace },
    {
      metadata: { name: "b", namespace },
      roleRef: { apiGroup, kind: "ClusterRole", name: "r" },
      subjects: to,
    },
  );
  return policy;
}

/** Parses `get pods/log web in shop`, `list deployments.apps` or `get /metrics`. */
function parseAccessAttributes(text: string): AccessAttributes {
  const [verb = "", what = "", ...rest] = text.split(" ");
  if (what.startsWith("/")) return { verb, group: "", resource: "", path: what };
  const [name, namespace] = rest[0] === "in" ? [undefined, rest[1]] : [rest[0], rest[2]];
  const [, resource = "", group = "", sub = ""] =
    /^([^./]+)(?:\.([^/]+))?(\/.+)?$/.exec(what) ?? [];
  return { verb, group, resource: resource + sub, name, namespace };
}

const TO_ADA: readonly Subject[] = [{ apiGroup, kind: "User", name: "ada" }];

describe("RbacPolicy.decide()", () => {
  // Rules with allowed and denied requests, as decided by kube-apiserver.
  it.each<[PolicyRule, readonly string[], readonly string[]]>([
    [
      resourceRule("get list", "pods"),
      ["get pods web in shop", "list pods in shop", "list pods"],
      ["watch pods", "get pods/log web in shop", "get pods.metrics.k8s.io web", "get /pods"],
    ],
    [
      resourceRule("get", "pods/log"),
      ["get pods/log web in shop"],
      ["get pods web in shop", "get pods/exec web in shop"],
    ],
    [
      resourceRule("get", "*/scale", "*"),
      ["get deployments.apps/scale web in shop", "get replicationcontrollers/scale web"],
      ["get deployments.apps web in shop", "get deployments.apps/status web", "get scale web"],
    ],
    [
      resourceRule("*", "*", "apps"),
      [
        "delete deployments.apps web in shop",
        "get deployments.apps/scale web",
        "eat daemonsets.apps",
      ],
      ["get pods web", "get /apis/apps"],
    ],
    [
      resourceRule("get update", "configmaps", "core", "settings"),
      ["get configmaps settings in shop", "update configmaps settings in shop"],
      ["get configmaps other in shop", "list configmaps in shop", "create configmaps in shop"],
    ],
    [
      resourceRule("get", "pods", "*"),
      ["get pods web", "get pods.metrics.k8s.io web"],
      ["get nodes a"],
    ],
    [
      nonResourceRule("get", "/metrics /healthz/* /api*"),
      ["get /metrics", "get /healthz/ping", "get /api", "get /apis/apps"],
      ["post /metrics", "get /metrics/", "get /healthz", "get pods web"],
    ],
    [nonResourceRule("*", "*"), ["get /", "delete /anything"], ["get pods web"]],
    [{ verbs: ["get"] }, [], ["get pods web", "get /"]],
    [resourceRule("GET", "pods"), [], ["get pods web"]],
  ])("%j", (rule, allowed, refused) => {
    const policy = policyOf({ rules: [rule], to: TO_ADA });
    const allows = (text: string) =>
      policy.decide(ADA, parseAccessAttributes(text)).verdict === "allow";
    expect(allowed.filter((text) => !allows(text))).toEqual([]);
    expect(refused.filter(allows)).toEqual([]);
  });

  it.each<[Subject, User, boolean]>([
    [{ kind: "User", name: "ada" }, ADA, true],
    [{ kind: "User", name: "Ada" }, ADA, false],
    [{ kind: "User", name: "staff" }, ADA, false],
    [{ kind: "Group", name: "staff" }, ADA, true],
    [{ kind: "Group", name: "ada" }, ADA, false],
    [{ kind: "ServiceAccount", name: "web", namespace: "shop" }, WEB, true],
    [{ kind: "ServiceAccount", name: "web" }, WEB, true],
    [{ kind: "ServiceAccount", name: "web", namespace: "other" }, WEB, false],
    [{ kind: "ServiceAccount", name: "ada", namespace: "shop" }, ADA, false],
    [{ kind: "Group", name: "system:serviceaccounts:shop" }, WEB, true],
    [{ kind: "User", name: "system:serviceaccount:shop:web" }, WEB, true],
  ])("a binding in the namespace shop for %j applies to %j: %s", (subject, user, isFor) => {
    const policy = policyOf({
      rules: [resourceRule("get", "pods")],
      to: [subject],
      namespace: "shop",
    });
    const decide = (text: string) => policy.decide(user, parseAccessAttributes(text)).verdict;
    expect(decide("get pods a in shop")).toBe(isFor ? "allow" : "none");
    expect(decide("get pods a in other")).toBe("none");
    expect(decide("get pods a")).toBe("none");
  });

  it("names the binding that allows a request, and any missing roles", () => {
    const rules = [resourceRule("get", "pods")];
    const ofCluster = policyOf({ rules, to: [{ kind: "Group", name: "x" }, ...TO_ADA] });
    expect(ofCluster.decide(ADA, parseAccessAttributes("get pods a")).reason).toBe(
      'RBAC: allowed by ClusterRoleBinding "b" of ClusterRole "r" to User "ada"',
    );
    const to = [{ kind: "ServiceAccount", name: "web" }];
    const ofNamespace = policyOf({ rules, to, namespace: "shop" });
    expect(ofNamespace.decide(WEB, parseAccessAttributes("get pods a in shop")).reason).toBe(
      'RBAC: allowed by RoleBinding "b/shop" of ClusterRole "r" to ServiceAccount "web/shop"',
    );
    ofCluster.setRole({ name: "r" }, undefined);
    expect(ofCluster.decide(ADA, parseAccessAttributes("get pods a"))).toEqual({
      verdict: "none",
      reason: 'RBAC: clusterrole.rbac.authorization.k8s.io "r" not found',
    });
  });

  it("distinguishes roles that have the same name in different namespaces", () => {
    const policy = new RbacPolicy();
    const roleRef = { apiGroup, kind: "Role", name: "r" };
    const rules = [resourceRule("get", "pods")];
    policy.setRole({ namespace: "a", name: "r" }, { metadata: { name: "r" }, rules });
    for (const namespace of ["a", "b"]) {
      const binding = { metadata: { name: "b", namespace }, roleRef, subjects: TO_ADA };
      policy.setBinding({ name: "b", namespace }, binding);
    }
    expect(policy.decide(ADA, parseAccessAttributes("get pods x in a")).verdict).toBe("allow");
    expect(policy.decide(ADA, parseAccessAttributes("get pods x in b")).verdict).toBe("none");
  });

  it("stops applying a binding to subjects that were removed from it", () => {
    const policy = policyOf({ rules: [resourceRule("get", "pods")], to: TO_ADA });
    const decide = () => policy.decide(ADA, parseAccessAttributes("get pods a")).verdict;
    const roleRef = { apiGroup, kind: "ClusterRole", name: "r" };
    const subjects = [{ kind: "User", name: "bob" }];
    policy.setBinding({ name: "b" }, { metadata: { name: "b" }, roleRef, subjects });
    expect(decide()).toBe("none");
    policy.setBinding({ name: "b" }, { metadata: { name: "b" }, roleRef, subjects: TO_ADA });
    expect(decide()).toBe("allow");
    policy.setBinding({ name: "b" }, undefined);
    expect(decide()).toBe("none");
  });
});

describe("RbacPolicy.rulesOf()", () => {
  it("returns the rules of all the user's bindings in a namespace", () => {
    const rules = [resourceRule("get", "pods", "core", "a"), nonResourceRule("get", "/metrics")];
    const policy = policyOf({ rules, to: TO_ADA, namespace: "shop" });
    const none = { resourceRules: [], nonResourceRules: [], incomplete: false };
    expect(policy.rulesOf(ADA, "other")).toEqual(none);
    expect(policy.rulesOf(ADA, "shop")).toEqual({
      resourceRules: [
        { verbs: ["get"], apiGroups: [""], resources: ["pods"], resourceNames: ["a"] },
      ],
      nonResourceRules: [{ verbs: ["get"], nonResourceURLs: ["/metrics"] }],
      incomplete: false,
    });
  });
});
