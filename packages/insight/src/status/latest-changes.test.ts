import { EXPIRE_IMAGES, KEPT_IMAGES, TEMPLATE_DIGEST } from "@sagong/addons/annotations";
import { DEPLOYMENTS, NAMESPACES } from "@sagong/api";
import type { ObjectSession } from "@sagong/client/objects";
import { expect, it } from "vitest";
import { readLatestChanges } from "./latest-changes.ts";

function released(image: string): object {
  const metadata = { annotations: { [TEMPLATE_DIGEST]: `digest-${image}` } };
  const template = { metadata, spec: { containers: [{ name: "web", image }] } };
  return { metadata: { name: "web" }, spec: { template } };
}

it("names the field that a release has changed, and no digests", async () => {
  const versions = { before: released("one"), object: released("two") };
  const object = {
    metadata: { annotations: { [KEPT_IMAGES]: "sha256:a", [EXPIRE_IMAGES]: "true" } },
  };
  const kept = {
    resource: NAMESPACES,
    name: "shop",
    revision: 3,
    before: { metadata: {} },
    object,
  };
  const changes = [kept, { resource: DEPLOYMENTS, name: "web", revision: 2, ...versions }];
  // The list needs no other call.
  const calls = {
    json: async () => ({ changes, gitVersion: "v1.36.0+sagong.0.1.0" }),
    list: async () => ({ items: [] }),
  };
  const session = { calls } as unknown as ObjectSession;
  expect(await readLatestChanges(session, { namespace: "shop", limit: 2 })).toMatchObject([
    { text: "spec.template.spec.containers[web].image: one → two" },
  ]);
});
