import type { ClusterRole, ClusterRoleBinding, PolicyRule } from "@sagong/api/gen/rbac-v1";
import { expect, it } from "vitest";
import { AUTO_UPDATE, reconcileBinding, reconcileClusterRole } from "./reconcile-role.ts";

const READ: PolicyRule = { apiGroups: [""], resources: ["pods"], verbs: ["get", "list"] };
const OWN: PolicyRule = { apiGroups: ["example.com"], resources: ["boats"], verbs: ["*"] };
const role = (rules: PolicyRule[], annotations: Record<string, string> = {}): ClusterRole => ({
  metadata: { name: "view", labels: { own: "1" }, annotations },
  rules,
});

it("reconcileClusterRole() adds missing default rules, and keeps rules that admins added", () => {
  const wanted = role([READ], { [AUTO_UPDATE]: "true" });
  const older = role([{ ...READ, verbs: ["get"] }, OWN]);
  const completed = reconcileClusterRole(older, wanted);
  expect(completed?.rules?.slice(0, 2)).toEqual(older.rules);
  expect(completed?.rules?.slice(2)).toEqual([{ ...READ, verbs: ["list"] }]);
  expect(completed?.metadata.annotations).toEqual({ [AUTO_UPDATE]: "true" });
  // The completed role needs no further changes.
  expect(reconcileClusterRole(completed ?? older, wanted)).toBeUndefined();
});

it("reconcileClusterRole() skips a role that has opted out of updates", () => {
  const kept = role([], { [AUTO_UPDATE]: "false" });
  expect(reconcileClusterRole(kept, role([READ]))).toBeUndefined();
});

it("applyBindingDefaults() adds missing subjects, and reports a binding to a different role", () => {
  const binding = (name: string, ...users: string[]): ClusterRoleBinding => ({
    metadata: { name: "a" },
    roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name },
    subjects: users.map((user) => ({ kind: "User", name: user })),
  });
  const completed = reconcileBinding(binding("view", "jane"), binding("view", "eve"));
  expect(completed).toMatchObject({ subjects: [{ name: "jane" }, { name: "eve" }] });
  expect(reconcileBinding(binding("edit"), binding("view"))).toBe("other-role");
});
