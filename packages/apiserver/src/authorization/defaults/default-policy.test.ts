import type { User } from "@sagong/api";
import { controllerUser } from "@sagong/api/access";
import { describe, expect, it } from "vitest";
import { RbacPolicy } from "../rbac/rbac-policy.ts";
import { addDefaults } from "./add-defaults.ts";

const policy = new RbacPolicy();
addDefaults(policy);
for (const name of ["admin", "edit", "view"])
  policy.setBinding(
    { namespace: "shop", name },
    {
      metadata: { namespace: "shop", name },
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name },
      subjects: [{ kind: "User", name }],
    },
  );

const userOf = (name: string): User => ({ name, groups: ["system:authenticated"] });
const may = (user: User, verb: string, resource: string, group = "", namespace = "shop") =>
  policy.decide(user, { verb, group, resource, namespace }).verdict === "allow";

describe("defaultPolicy()", () => {
  it("hides secrets from viewers, and RBAC objects from editors", () => {
    expect(may(userOf("view"), "list", "pods")).toBe(true);
    expect(may(userOf("view"), "get", "secrets")).toBe(false);
    expect(may(userOf("edit"), "get", "secrets")).toBe(true);
    expect(may(userOf("edit"), "create", "rolebindings", "rbac.authorization.k8s.io")).toBe(false);
    expect(may(userOf("admin"), "create", "rolebindings", "rbac.authorization.k8s.io")).toBe(true);
    expect(may(userOf("admin"), "list", "pods", "", "other")).toBe(false);
  });

  it("lets nobody point a service at pods of other namespaces (CVE-2021-25740)", () => {
    for (const verb of ["create", "update", "patch"]) {
      expect(may(userOf("edit"), verb, "endpoints")).toBe(false);
      expect(may(userOf("admin"), verb, "endpointslices", "discovery.k8s.io")).toBe(false);
    }
  });

  it("lets nobody claim an address through a service's status (CVE-2020-8554)", () => {
    for (const verb of ["update", "patch"])
      for (const name of ["admin", "edit"])
        expect(may(userOf(name), verb, "services/status")).toBe(false);
  });

  it("lets the controller manager impersonate its controllers, but denies it their permissions", () => {
    const manager = userOf("system:kube-controller-manager");
    const account = (name: string, namespace = "kube-system") =>
      policy.decide(manager, {
        verb: "impersonate",
        group: "",
        resource: "serviceaccounts",
        namespace,
        name,
      }).verdict;
    expect(["job-controller", "kube-dns", "default"].map((name) => account(name))).toEqual([
      "allow",
      "none",
      "none",
    ]);
    expect(account("job-controller", "shop")).toBe("none");
    expect(may(manager, "impersonate", "users")).toBe(false);
    expect(may(manager, "list", "pods")).toBe(true);
    for (const verb of ["create", "delete", "patch"])
      expect(may(manager, verb, "pods")).toBe(false);
    const jobs = controllerUser("job-controller");
    expect(may(jobs, "create", "pods")).toBe(true);
    expect(may(jobs, "create", "jobs", "batch")).toBe(false);
    expect(may(jobs, "get", "secrets")).toBe(false);
  });

  it("lets anonymous users read health and version, but not the API (CVE-2019-11253)", () => {
    const stranger = { name: "system:anonymous", groups: ["system:unauthenticated"] };
    const get = (path: string) =>
      policy.decide(stranger, { verb: "get", group: "", resource: "", path }).verdict;
    expect(["/healthz", "/version", "/api", "/openapi/v2", "/metrics"].map(get)).toEqual([
      "allow",
      "allow",
      "none",
      "none",
      "none",
    ]);
    expect(may(stranger, "create", "selfsubjectaccessreviews", "authorization.k8s.io")).toBe(false);
  });
});
