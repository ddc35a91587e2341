import { applyDefaults } from "@sagong/apiserver/storage";
import { describe, expect, it } from "vitest";
import type { Deployment } from "../../gen/apps-v1.ts";
import type { Pod } from "../../gen/core-v1.ts";
import { loadSchema } from "../../load-schema.ts";
import { DEPLOYMENT } from "../apps/deployment.ts";
import { BINDING } from "./pod-binding.ts";
import { POD } from "./pod.ts";

const limits = { cpu: "100m", memory: "1Gi" };
const spec = { containers: [{ name: "c", resources: { limits, requests: { cpu: "50m" } } }] };
const schema = loadSchema();

describe("defaults", () => {
  it("set a pod's requests from its limits, but not a template's", () => {
    const pod: Pod = { metadata: { name: "x" }, spec };
    const requests = { cpu: "50m", memory: "1Gi" };
    expect(applyDefaults(schema, POD, pod)).toMatchObject({
      spec: { containers: [{ resources: { limits, requests } }] },
    });
    const deployment: Deployment = {
      metadata: { name: "x" },
      spec: { selector: {}, template: { spec } },
    };
    expect(applyDefaults(schema, DEPLOYMENT, deployment)).toMatchObject({
      spec: { template: { spec: { containers: [{ resources: { requests: { cpu: "50m" } } }] } } },
    });
  });

  it.each([{}, { defaultPullPolicy: "Always" }])(
    "set the pull policy of the image volume %j",
    (old) => {
      const volumes = [{ name: "v", image: { reference: "a", ...old } }];
      const pod: Pod = applyDefaults(schema, POD, {
        metadata: {},
        spec: { ...spec, volumes },
      } as Pod);
      expect(pod.spec?.volumes?.[0]?.image).toEqual({ reference: "a", pullPolicy: "Always" });
    },
  );

  it.each([
    [-1, 1],
    [0, 0],
    [5, 5],
  ])("turn a pod's grace period of %i seconds into %i", (given, stored) => {
    const pod: Pod = { metadata: {}, spec: { ...spec, terminationGracePeriodSeconds: given } };
    expect(applyDefaults(schema, POD, pod)).toMatchObject({
      spec: { terminationGracePeriodSeconds: stored },
    });
  });
});

it("a binding is refused if its target cannot be the name of a node", () => {
  const { access } = BINDING;
  const binding = { metadata: {}, target: { name: "Not a node" } };
  expect(() => access.type === "part" && access.check?.(binding)).toThrow(
    'target.name: Invalid value: "Not a node": a lowercase RFC 1123 subdomain',
  );
});
