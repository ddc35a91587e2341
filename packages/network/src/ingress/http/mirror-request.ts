/** Copies requests for mirrors, which receive them in addition to the service. */
import { Readable } from "node:stream";
import type { UpstreamRequest } from "./endpoint-response.ts";
import { Cancellation } from "./cancellation.ts";

/**
 * Maximum size of a copied body. The body is collected completely first, so that a slow mirror
 * delays nobody.
 */
const BODY_BYTES = 1024 * 1024;

/** Copies a request. Resolves with undefined if the body is too long or incomplete. */
export async function copyRequest(request: UpstreamRequest): Promise<UpstreamRequest | undefined> {
  const cancellation = new Cancellation();
  if (!(request.body instanceof Readable)) return { ...request, cancellation };
  const body = await collectBodyPassively(request.body);
  return body && { ...request, cancellation, body, length: body.length };
}

/** Collects the body while another reader consumes it. Does not start reading itself. */
function collectBodyPassively(body: Readable): Promise<Buffer | undefined> {
  return new Promise((resolve) => {
    const parts: Buffer[] = [];
    let length = 0;
    const take = (part: Buffer): void => {
      length += part.length;
      if (length <= BODY_BYTES) return void parts.push(part);
      body.off("data", take);
      resolve(undefined);
    };
    body.once("resume", () => body.on("data", take));
    body.once("end", () => resolve(Buffer.concat(parts)));
    body.once("close", () => resolve(undefined));
  });
}
