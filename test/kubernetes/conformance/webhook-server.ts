/** A webhook of the API server, in the process of the test. */
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { json } from "node:stream/consumers";
import { afterAll, beforeAll } from "vitest";
import { writeSelfSignedCertificate } from "../../support/self-signed.ts";

/**
 * Takes the request of a review and returns the response. The server adds the fields that admission
 * and conversion reviews have in common.
 */
export type Reviewer = (request: Readonly<Record<string, unknown>>) => object;

export interface WebhookServer {
  /** The `clientConfig` of a webhook configuration for this path. */
  clientConfig(path: string): { readonly url: string; readonly caBundle: string };
}

/** Listens from before the file's first test until after its last. */
export function webhookServer(reviewers: Readonly<Record<string, Reviewer>>): WebhookServer {
  const folder = mkdtempSync(`${tmpdir()}/sagong-webhook-`);
  let certificate: Buffer;
  const server = createServer((request, response) => {
    void json(request).then((body) => {
      const review = body as { readonly request: Readonly<Record<string, unknown>> }; // AdmissionReview or ConversionReview.
      const [path = ""] = (request.url ?? "").split("?"); // The query contains the timeout.
      const answer = reviewers[path]?.(review.request);
      const uid = review.request["uid"];
      response.setHeader("content-type", "application/json");
      response.end(JSON.stringify({ ...review, request: undefined, response: { uid, ...answer } }));
    });
  });
  beforeAll(async () => {
    const { cert, key } = await writeSelfSignedCertificate(folder, "webhook", "IP:127.0.0.1");
    certificate = readFileSync(cert);
    server.setSecureContext({ cert: certificate, key: readFileSync(key) });
    server.listen(0, "127.0.0.1");
    await once(server, "listening");
  });
  afterAll(() => {
    server.closeAllConnections();
    server.close();
    rmSync(folder, { recursive: true, force: true });
  });
  return {
    clientConfig: (path) => {
      const { port } = server.address() as AddressInfo; // A listening TCP server has this type of address.
      return {
        url: `https://127.0.0.1:${port}${path}`,
        caBundle: certificate.toString("base64"),
      };
    },
  };
}
