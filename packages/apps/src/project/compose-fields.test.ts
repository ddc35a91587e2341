import { expect, it } from "vitest";
import { useComposeFieldNames, useServiceNames } from "./compose-fields.ts";

it.each([
  ["[spec.containers[0].command]", "[services.db.command]"],
  ["in spec.containers[0].args: containers", "in services.db.command: containers"],
  ["[spec.containers[0].env[3].valueFrom]", "[services.db.environment]"],
  ["[spec.containers[0].resources.limits.memory]", "[services.db.mem_limit]"],
  ["[spec.containers[0].resources.requests.cpu]", "[spec.containers[0].resources.requests.cpu]"],
  ["spec.template.spec.containers[db].args[1]: a → b", "services.db.command: a → b"],
  ["[spec.nodeName]", "[spec.nodeName]"],
])("useComposeFieldNames(%j) uses the Compose attribute's name", (text, expected) => {
  expect(useComposeFieldNames(text, { name: "db", hasEntrypoint: false })).toBe(expected);
});

it("useComposeFieldNames() distinguishes a service's entrypoint from its command", () => {
  const text = "in spec.containers[0].command or spec.containers[0].args";
  expect(useComposeFieldNames(text, { name: "db", hasEntrypoint: true })).toBe(
    "in services.db.entrypoint or services.db.command",
  );
});

it.each([
  ["pod/my-api-6c9d5-x has ended", "my_api has ended"],
  ["  job/migrate has failed, and pod/other waits", "  migrate has failed, and pod/other waits"],
  [
    "  kubectl logs pod/my-api-6c9d5-x -n shop -c my-api --previous, for more",
    "  sagong dev logs my_api, for more",
  ],
  ["kubectl exec pod/my-api-6c9d5-x -c my-api -- sh -c ls", "sagong dev exec my_api sh -c ls"],
  ["  sagong undo deployment/my-api", "  sagong undo deployment/my-api"],
])("useServiceNames(%j) names services instead of Kubernetes objects", (text, expected) => {
  const services = new Map([
    ["my-api", "my_api"],
    ["my-api-6c9d5-x", "my_api"],
    ["migrate", "migrate"],
  ]);
  expect(useServiceNames(text, services)).toBe(expected);
});
