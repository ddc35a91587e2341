import { expect, it } from "vitest";
import { hideCredentials } from "./hide-credentials.ts";

it.each([
  ["join a:6443 --token abc.def --service", "join a:6443 --token * --service"],
  ["kv watch a --user=root:secret", "kv watch a --user=root:*"],
  ["kv make-mirror --dest-password=secret b", "kv make-mirror --dest-password=* b"],
  ["store --initial-cluster-token=one --auth-token=simple", undefined],
  ["join --token-file /a --user root", undefined],
])("hideCredentials() turns %j into %j", (line, expected) => {
  expect(hideCredentials(line.split(" "))).toBe(expected);
});
