import { describe, expect, it } from "vitest";
import type { Pod, Service } from "../gen/core-v1.ts";
import type { Endpoint, EndpointSlice } from "../gen/discovery-v1.ts";
import { TRIGGER_TIME, withTriggerTime } from "./endpoints-trigger-time.ts";

const at = (minute: number): string => `2026-01-01T10:0${minute}:00Z`;
const service: Service = { metadata: { name: "web", creationTimestamp: at(2) } };
const pods = [1, 3, 5].map((minute): Pod => {
  const status = {
    conditions: [{ type: "Ready", status: "True", lastTransitionTime: at(minute) }],
  };
  return { metadata: { name: `p${minute}`, uid: `p${minute}` }, status };
});
/** Endpoints from a list of pods. In `p1 p3!` the second pod is being deleted. */
const slice = (words: string, annotations?: Record<string, string>): EndpointSlice => ({
  metadata: { name: "web-1", ...(annotations ? { annotations } : {}) },
  addressType: "IPv4",
  endpoints: words
    .split(" ")
    .filter(Boolean)
    .map((word): Endpoint => {
      const terminating = word.endsWith("!");
      const conditions = { ready: !terminating, serving: true, terminating };
      return { addresses: ["10.0.0.1"], conditions, targetRef: { uid: word.replace("!", "") } };
    }),
});

describe("withTriggerTime()", () => {
  it.each([
    ["the service's if it is new", undefined, "", at(2)],
    ["the service's if its pods are older", undefined, "p1", at(2)],
    ["that of an added pod", slice("p1"), "p1 p3", at(3)],
    ["the earliest of several added pods", slice("p1"), "p1 p3 p5", at(3)],
    ["none if a pod is terminating", slice("p1 p3"), "p1 p3!", undefined],
    ["none if a pod is gone", slice("p1 p3", { [TRIGGER_TIME]: at(3) }), "p1", undefined],
  ])("sets the trigger time annotation correctly: %s", (_, old, words, expected) => {
    const { annotations } = withTriggerTime(slice(words), old, { service, pods }).metadata;
    expect(annotations?.[TRIGGER_TIME]).toBe(expected);
  });

  it("keeps a slice whose endpoints are unchanged, and keeps other annotations", () => {
    const old = slice("p1", { other: "1" });
    const same = slice("p1");
    expect(withTriggerTime(same, old, { service, pods })).toBe(same);
    const { annotations } = withTriggerTime(slice("p1 p3"), old, { service, pods }).metadata;
    expect(annotations).toEqual({ other: "1", [TRIGGER_TIME]: at(3) });
  });
});
