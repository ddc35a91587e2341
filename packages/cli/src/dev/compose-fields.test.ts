import { expect, it } from "vitest";
import { withComposeFields } from "./compose-fields.js";

it.each([
  ["[spec.containers[0].command]", "[services.db.command]"],
  ["in spec.containers[0].args: containers", "in services.db.command: containers"],
  ["[spec.containers[0].env[3].valueFrom]", "[services.db.environment]"],
  ["[spec.containers[0].resources.limits.memory]", "[services.db.mem_limit]"],
  ["[spec.containers[0].resources.requests.cpu]", "[spec.containers[0].resources.requests.cpu]"],
  ["[spec.nodeName]", "[spec.nodeName]"],
])("withComposeFields(%j) uses the Compose attribute's name", (text, expected) => {
  expect(withComposeFields(text, { name: "db", hasEntrypoint: false })).toBe(expected);
});

it("withComposeFields() distinguishes a service's entrypoint from its command", () => {
  const text = "in spec.containers[0].command or spec.containers[0].args";
  expect(withComposeFields(text, { name: "db", hasEntrypoint: true })).toBe(
    "in services.db.entrypoint or services.db.command",
  );
});
