/** Requests a certificate from the cluster, and waits until it is approved and signed. */
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { CERTIFICATE_SIGNING_REQUESTS } from "@sagong/api";
import type { CertificateSigningRequest } from "@sagong/api/gen/certificates-v1";
import { delay } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { type KeyPair, writeCertificateRequest } from "@sagong/client/pki";
import type { StepDependencies } from "../step-dependencies.ts";
import { JoinError } from "./join-error.ts";

export interface RequestedCertificate {
  readonly nodeName: string;
  /** Addresses for a serving certificate. If undefined, a client certificate is requested. */
  readonly addresses?: readonly string[];
}

const POLL_MS = 100;
/**
 * Delay before the user is asked to approve the request. Automatic approval takes less than a
 * second.
 */
const ASK_USER_AFTER_MS = 5_000;

/** Rejects with `JoinError` if the request is denied. */
export async function requestCertificate(
  { nodeName, addresses }: RequestedCertificate,
  { client, clock, signal, say }: StepDependencies & { readonly client: ObjectClient },
): Promise<KeyPair> {
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const subject = { commonName: `system:node:${nodeName}`, organization: "system:nodes" };
  const request = writeCertificateRequest({ subject, addresses: addresses ?? [] }, privateKey);
  const name = `node-csr-${randomUUID()}`;
  const signer = addresses ? "kubelet-serving" : "kube-apiserver-client-kubelet";
  const object: CertificateSigningRequest = {
    metadata: { name },
    spec: {
      request: Buffer.from(request).toString("base64"),
      signerName: `kubernetes.io/${signer}`,
      usages: ["digital signature", addresses ? "server auth" : "client auth"],
    },
  };
  await client.create(CERTIFICATE_SIGNING_REQUESTS, object, { signal });
  const startMs = clock.monotonicMs();
  let hasAsked = false;
  for (;;) {
    const { status } = await client.get(CERTIFICATE_SIGNING_REQUESTS, { name }, { signal });
    if (status?.certificate) {
      const cert = Buffer.from(status.certificate, "base64").toString("utf8");
      return { cert, key: privateKey.export({ type: "pkcs8", format: "pem" }).toString() };
    }
    const refused = status?.conditions?.find(({ type }) => type === "Denied" || type === "Failed");
    if (refused) {
      throw new JoinError(
        `The certificate of node ${nodeName} was refused: ${refused.message || refused.reason || refused.type}`,
      );
    }
    if (!hasAsked && clock.monotonicMs() - startMs > ASK_USER_AFTER_MS) {
      say(`waiting for a certificate; to approve it: kubectl certificate approve ${name}`);
      hasAsked = true;
    }
    await delay(clock, POLL_MS, signal);
  }
}
