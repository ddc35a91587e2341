import { type KubeObject, ResourceCatalogue, servedKinds, type User } from "@sagong/api";
import {
  CERTIFICATE_SIGNING_REQUEST,
  CONFIG_MAP,
  type KindDefinition,
  RESOURCE_CLAIM,
} from "@sagong/api/kinds";
import { describe, expect, it } from "vitest";
import type { AdmissionPlugin, AdmissionReader, AdmissionRequest } from "./admission.ts";
import { CERTIFICATE_APPROVAL, CERTIFICATE_SIGNING } from "./certificate-signers.ts";
import { OWNER_REFERENCES } from "./owner-references.ts";
import { RESOURCE_CLAIM_STATUS } from "./resource-claim-status.ts";

interface Write {
  readonly kind: KindDefinition;
  readonly object: KubeObject;
  readonly before?: KubeObject;
  readonly subresource?: string;
  readonly user?: User;
}

/** `rights`: the user's rights as `verb resource name`. */
async function runPlugin(
  plugin: AdmissionPlugin,
  { kind, object, before, subresource, user = { name: "jane", groups: [] } }: Write,
  rights: readonly string[],
): Promise<void> {
  const reader = {
    catalogue: new ResourceCatalogue(servedKinds("")),
    authorizer: {
      decide: (_, { verb, resource, name }) => ({
        verdict: rights.includes(`${verb} ${resource} ${name}`) ? "allow" : "none",
        reason: "",
      }),
    },
  } as Partial<AdmissionReader> as AdmissionReader; // The only methods that these plug-ins use.
  const context = { user, subresource } as unknown as AdmissionRequest["context"]; // The plug-ins read only these fields.
  const operation = before ? "update" : "create";
  await plugin.validate?.({ operation, kind, object, before, context }, reader);
}

describe("OwnerReferencesPermissionEnforcement", () => {
  const kind = CONFIG_MAP as unknown as KindDefinition; // The plug-in accepts all kinds.
  const owner = { apiVersion: "apps/v1", kind: "Deployment", name: "web", uid: "1" };
  const ownedObject = (blockOwnerDeletion?: boolean): KubeObject => ({
    metadata: {
      namespace: "shop",
      name: "a",
      ownerReferences: [{ ...owner, ...(blockOwnerDeletion ? { blockOwnerDeletion } : {}) }],
    },
  });

  it("requires delete permission on an object to set its owner", async () => {
    const refused = runPlugin(OWNER_REFERENCES, { kind, object: ownedObject() }, []);
    await expect(refused).rejects.toThrow("cannot set an ownerRef on a resource you can't delete");
    await runPlugin(OWNER_REFERENCES, { kind, object: ownedObject() }, ["delete configmaps a"]);
    // A write that does not change the owners needs no rights.
    await runPlugin(OWNER_REFERENCES, { kind, object: ownedObject(), before: ownedObject() }, []);
  });

  it("requires permission on the owner's finalizers to block its deletion", async () => {
    const write = { kind, object: ownedObject(true) };
    const may = ["delete configmaps a"];
    await expect(runPlugin(OWNER_REFERENCES, write, may)).rejects.toThrow(
      "cannot set blockOwnerDeletion if an ownerReference refers to a resource you can't set finalizers on",
    );
    await runPlugin(OWNER_REFERENCES, write, [...may, "update deployments/finalizers web"]);
  });
});

describe("certificates of a signer", () => {
  const kind = CERTIFICATE_SIGNING_REQUEST as unknown as KindDefinition; // The plug-in accepts all kinds.
  const request = (status: object): KubeObject =>
    ({ metadata: { name: "a" }, spec: { signerName: "example.com/boats" }, status }) as KubeObject;

  it.each([
    [CERTIFICATE_APPROVAL, "approval", "approve", "approve requests"],
    [CERTIFICATE_SIGNING, "status", "sign", "sign requests"],
  ])(
    "requires a permission on the signer to approve or sign: %o",
    async (plugin, subresource, verb, what) => {
      const write = {
        kind,
        subresource,
        before: request({}),
        object: request({ certificate: "eA==" }),
      };
      await expect(runPlugin(plugin, write, [`${verb} signers other.com/*`])).rejects.toThrow(
        `user not permitted to ${what} with signerName "example.com/boats"`,
      );
      await runPlugin(plugin, write, [`${verb} signers example.com/boats`]);
      await runPlugin(plugin, write, [`${verb} signers example.com/*`]);
    },
  );
});

describe("the status of a claim", () => {
  const kind = RESOURCE_CLAIM as unknown as KindDefinition; // The plug-in accepts all kinds.
  const allocation = {
    nodeSelector: {
      nodeSelectorTerms: [
        { matchFields: [{ key: "metadata.name", operator: "In", values: ["n1"] }] },
      ],
    },
  };
  const claim = (status: object): KubeObject =>
    ({ metadata: { namespace: "shop", name: "gpu" }, status }) as KubeObject;
  const device = { driver: "gpu.example.com", pool: "n1", device: "gpu-0" };
  const write = (before: object, now: object) => ({
    kind,
    subresource: "status",
    before: claim(before),
    object: claim(now),
  });

  it("allows only users who may bind claims to allocate devices", async () => {
    const bind = write({}, { allocation });
    await expect(runPlugin(RESOURCE_CLAIM_STATUS, bind, [])).rejects.toThrow(
      'status.allocation: Forbidden: changing status.allocation or status.reservedFor requires resource="resourceclaims/binding"',
    );
    await runPlugin(RESOURCE_CLAIM_STATUS, bind, ["patch resourceclaims/binding undefined"]);
    await runPlugin(RESOURCE_CLAIM_STATUS, write({ allocation }, { allocation }), []);
  });

  it("accepts device status only from the driver, and can restrict a driver to its own node", async () => {
    const report = write({ allocation }, { allocation, devices: [device] });
    const onNode = (node: string): User => ({
      name: "system:serviceaccount:gpu:driver",
      groups: [],
      extra: { "authentication.kubernetes.io/node-name": [node] },
    });
    const refusal =
      /status.devices: Forbidden: .*"gpu.example.com" is forbidden: .* cannot arbitrary-node:update/;
    const everywhere = "arbitrary-node:update resourceclaims/driver gpu.example.com";
    await runPlugin(RESOURCE_CLAIM_STATUS, report, [everywhere]);
    await expect(
      runPlugin(RESOURCE_CLAIM_STATUS, report, [everywhere.replace("gpu.", "nic.")]),
    ).rejects.toThrow(refusal);
    const here = ["associated-node:update resourceclaims/driver gpu.example.com"];
    await runPlugin(RESOURCE_CLAIM_STATUS, { ...report, user: onNode("n1") }, here);
    await expect(
      runPlugin(RESOURCE_CLAIM_STATUS, { ...report, user: onNode("n2") }, here),
    ).rejects.toThrow(refusal);
  });
});
