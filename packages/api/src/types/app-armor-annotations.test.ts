import { describe, expect, it } from "vitest";
import type { AppArmorProfile, Pod } from "../gen/core-v1.ts";
import { withAppArmorFields } from "./app-armor-annotations.ts";

const KEY = "container.apparmor.security.beta.kubernetes.io/a";

function profileOf(
  annotation: string,
  { ofPod, own }: { ofPod?: AppArmorProfile; own?: AppArmorProfile } = {},
) {
  const pod: Pod = {
    metadata: { name: "p", annotations: { [KEY]: annotation } },
    spec: {
      ...(ofPod && { securityContext: { appArmorProfile: ofPod } }),
      containers: [
        { name: "a", image: "i", ...(own && { securityContext: { appArmorProfile: own } }) },
        { name: "b", image: "i" },
      ],
    },
  };
  const [a, b] = withAppArmorFields(pod).spec?.containers ?? [];
  expect(b?.securityContext).toBeUndefined();
  return a?.securityContext?.appArmorProfile;
}

describe("withAppArmorFields()", () => {
  it.each([
    ["runtime/default", { type: "RuntimeDefault" }],
    ["unconfined", { type: "Unconfined" }],
    ["localhost/deny-write", { type: "Localhost", localhostProfile: "deny-write" }],
    ["localhost/", undefined],
    ["", undefined],
  ])("annotation %j becomes the field %j", (annotation, profile) => {
    expect(profileOf(annotation)).toEqual(profile);
  });

  it("does not overwrite an existing field, or copy the pod-level profile to a container", () => {
    const own = { type: "RuntimeDefault" };
    expect(profileOf("unconfined", { own })).toEqual(own);
    expect(profileOf("unconfined", { ofPod: { type: "Unconfined" } })).toBeUndefined();
  });
});
