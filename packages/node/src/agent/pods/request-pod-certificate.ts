/** Generates a key for a pod, and creates the PodCertificateRequest. The key never leaves the node. */
import { generateKeyPair, type KeyObject } from "node:crypto";
import { promisify } from "node:util";
import { NODES, POD_CERTIFICATE_REQUESTS, SERVICE_ACCOUNTS, type Stored } from "@sagong/api";
import type { Pod, PodCertificateProjection } from "@sagong/api/gen/core-v1";
import type { ObjectClient } from "@sagong/client";
import { encodeCertificateRequest } from "@sagong/client/pki";

export interface OpenRequest {
  readonly name: string;
  /** The private key in PEM format. */
  readonly key: string;
}

const generate = promisify(generateKeyPair);
const GENERATORS: Readonly<
  Record<string, () => Promise<Record<"publicKey" | "privateKey", KeyObject>>>
> = {
  RSA3072: () => generate("rsa", { modulusLength: 3_072 }),
  RSA4096: () => generate("rsa", { modulusLength: 4_096 }),
  ECDSAP256: () => generate("ec", { namedCurve: "P-256" }),
  ECDSAP384: () => generate("ec", { namedCurve: "P-384" }),
  ECDSAP521: () => generate("ec", { namedCurve: "P-521" }),
  ED25519: () => generate("ed25519"),
};
const NO_NAMES = { subject: { commonName: "", organization: "" }, addresses: [] };

export async function requestPodCertificate(
  pod: Stored<Pod>,
  { signerName, keyType, maxExpirationSeconds, userAnnotations }: PodCertificateProjection,
  { client, signal }: { readonly client: ObjectClient; readonly signal: AbortSignal },
): Promise<OpenRequest> {
  const { namespace, name, uid } = pod.metadata;
  const { nodeName = "", serviceAccountName = "default" } = pod.spec ?? {};
  const account = await client.get(
    SERVICE_ACCOUNTS,
    { namespace, name: serviceAccountName },
    { signal },
  );
  const node = await client.get(NODES, { name: nodeName }, { signal });
  const { privateKey } = (await GENERATORS[keyType]?.()) ?? {};
  if (!privateKey)
    throw new Error(`keyType is "${keyType}", expected ${Object.keys(GENERATORS).join(", ")}`);
  const ownerReferences = [{ apiVersion: "v1", kind: "Pod", name, uid }];
  const metadata = { namespace, generateName: "req-", ownerReferences };
  const spec = {
    signerName,
    podName: name,
    podUID: uid,
    serviceAccountName,
    serviceAccountUID: account.metadata.uid,
    nodeName,
    nodeUID: node.metadata.uid,
    maxExpirationSeconds,
    stubPKCS10Request: Buffer.from(encodeCertificateRequest(NO_NAMES, privateKey)).toString(
      "base64",
    ),
    unverifiedUserAnnotations: userAnnotations,
  };
  const created = await client.create(POD_CERTIFICATE_REQUESTS, { metadata, spec }, { signal });
  const key = privateKey.export({ type: "pkcs8", format: "pem" }).toString();
  return { name: created.metadata.name, key };
}
