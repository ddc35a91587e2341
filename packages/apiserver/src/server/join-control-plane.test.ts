import { createBoxRecipient, type SealedBox } from "@sagong/client/pki";
import type { HttpRequest, HttpResponse } from "@sagong/rpc";
import { expect, it } from "vitest";
import {
  JOINING_CONTROL_PLANES,
  JOINING_NODES,
} from "../authorization/defaults/bootstrap-token-roles.ts";
import { type KeySharing, joinControlPlane } from "./join-control-plane.ts";

const SECRETS = { keys: { "ca.key": "the authority's key" }, storeEndpoints: ["https://10.0.0.1"] };
const SHARING: KeySharing = { secrets: () => Promise.resolve(SECRETS) };

/** The response to a client whose token has these groups. */
async function requestJoin(
  groups: readonly string[],
  { publicKey, sharing }: { readonly publicKey: string; readonly sharing?: KeySharing },
): Promise<string> {
  const sent: Uint8Array[] = [];
  const body = [Buffer.from(JSON.stringify({ publicKey }))];
  const request = { method: "POST", headers: {}, body } as unknown as HttpRequest; // Only the fields that it reads.
  const response = {
    headersSent: false,
    hasHeader: () => true,
    setHeader: () => {},
    end: (bytes: Uint8Array) => sent.push(bytes),
  } as unknown as HttpResponse; // Only the methods that sending a response needs.
  await joinControlPlane(sharing, {
    request,
    response,
    user: { name: "system:bootstrap:abcdef", groups },
  });
  return Buffer.concat(sent).toString("utf8");
}

it("joinControlPlane() returns encrypted keys to a caller with a control-plane token", async () => {
  const reader = createBoxRecipient();
  const answer = await requestJoin([JOINING_NODES, JOINING_CONTROL_PLANES], {
    publicKey: reader.publicKey,
    sharing: SHARING,
  });
  expect(answer).not.toContain("authority");
  expect(JSON.parse(reader.open(JSON.parse(answer) as SealedBox))).toEqual(SECRETS); // The format of the response.
});

it("joinControlPlane() rejects a node token, and names the token that is needed", async () => {
  const { publicKey } = createBoxRecipient();
  await expect(requestJoin([JOINING_NODES], { publicKey, sharing: SHARING })).rejects.toThrow(
    "expected a token of `sagong token create --control-plane`",
  );
});

it("joinControlPlane() rejects a single-machine control plane and an invalid key", async () => {
  const groups = [JOINING_CONTROL_PLANES];
  await expect(requestJoin(groups, { publicKey: "x" })).rejects.toThrow(
    "create the cluster with `sagong init`",
  );
  await expect(requestJoin(groups, { publicKey: "x", sharing: SHARING })).rejects.toThrow(
    "publicKey: expected one for X25519",
  );
});
