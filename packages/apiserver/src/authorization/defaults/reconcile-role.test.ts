import type { ClusterRole, ClusterRoleBinding, PolicyRule } from "@sagong/api/gen/rbac-v1";
import { expect, it } from "vitest";
import { AUTO_UPDATE, completeBinding, completeRole } from "./reconcile-role.js";

const READ: PolicyRule = { apiGroups: [""], resources: ["pods"], verbs: ["get", "list"] };
const OWN: PolicyRule = { apiGroups: ["example.com"], resources: ["boats"], verbs: ["*"] };
const role = (rules: PolicyRule[], annotations: Record<string, string> = {}): ClusterRole => ({
  metadata: { name: "view", labels: { own: "1" }, annotations },
  rules,
});

it("completeRole() adds missing default rules, and keeps rules that admins added", () => {
  const wanted = role([READ], { [AUTO_UPDATE]: "true" });
  const older = role([{ ...READ, verbs: ["get"] }, OWN]);
  const completed = completeRole(older, wanted);
  expect(completed?.rules?.slice(0, 2)).toEqual(older.rules);
  expect(completed?.rules?.slice(2)).toEqual([{ ...READ, verbs: ["list"] }]);
  expect(completed?.metadata.annotations).toEqual({ [AUTO_UPDATE]: "true" });
  // The completed role needs no further changes.
  expect(completeRole(completed ?? older, wanted)).toBeUndefined();
});

it("completeRole() skips a role that has opted out of updates", () => {
  const kept = role([], { [AUTO_UPDATE]: "false" });
  expect(completeRole(kept, role([READ]))).toBeUndefined();
});

it("completeBinding() adds subjects, and reports a different role", () => {
  const binding = (name: string, ...users: string[]): ClusterRoleBinding => ({
    metadata: { name: "a" },
    roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name },
    subjects: users.map((user) => ({ kind: "User", name: user })),
  });
  const completed = completeBinding(binding("view", "jane"), binding("view", "eve"));
  expect(completed).toMatchObject({ subjects: [{ name: "jane" }, { name: "eve" }] });
  expect(completeBinding(binding("edit"), binding("view"))).toBe("other-role");
});
