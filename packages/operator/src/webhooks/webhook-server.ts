/** Serves the webhooks of controllers over HTTPS. */
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer } from "node:https";
import type { KubeObject } from "@sagong/api";
import { readJson, writeJson } from "@sagong/api/codec";
import { errorText, isRecord, limitJsonDepth, type Logger } from "@sagong/base";
import { readStream } from "@sagong/base/real";
import { listen, type ListenAddress, type ListeningServer } from "@sagong/client/controller";
import type { Controller } from "../controller/controller.ts";
import { errorWithCauses } from "../controller/error-with-causes.ts";
import {
  type AdmissionRequest,
  type Review,
  reviewContent,
  reviewValidity,
} from "./review-object.ts";

export interface WebhookServerOptions extends ListenAddress {
  readonly tls: { readonly cert: string; readonly key: string };
}

export interface WebhookServer extends ListeningServer {
  /** Uses another certificate for new connections. */
  renewCertificate(tls: WebhookServerOptions["tls"]): void;
}

const REVIEWS: Readonly<Record<string, Review>> = {
  validate: reviewValidity,
  mutate: reviewContent,
};
/** Enough for two versions of a 3 MiB object, plus room for escaped characters. */
const MAX_BODY_BYTES = 16 * 1024 * 1024;

export async function serveWebhooks(
  controllers: readonly Controller[],
  { tls, ...address }: WebhookServerOptions,
  logger: Logger,
): Promise<WebhookServer> {
  const server = createServer(tls, (request, response) => {
    handleRequest(controllers, request, response).catch((error: unknown) => {
      logger.warn("webhook could not answer", { path: request.url, error: errorText(error) });
      response.writeHead(400, { "content-type": "text/plain; charset=utf-8" });
      response.end(`${errorText(error)}\n`);
    });
  });
  const listener = await listen(server, address);
  return { ...listener, renewCertificate: (latest) => server.setSecureContext(latest) };
}

async function handleRequest(
  controllers: readonly Controller[],
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const [, verb = "", name = ""] = new URL(request.url ?? "", "https://webhook").pathname.split(
    "/",
  );
  const review = Object.hasOwn(REVIEWS, verb) ? REVIEWS[verb] : undefined;
  const controller = controllers.find((one) => one.name === name);
  const isConversion = verb === "convert" && controller?.kind.conversion !== undefined;
  if (!controller || !(review || isConversion) || request.method !== "POST") {
    response.writeHead(404, { "content-type": "text/plain; charset=utf-8" }).end("not found\n");
    return;
  }
  const body: unknown = readJson(limitJsonDepth(await bodyOf(request)));
  const asked = isRecord(body) ? body["request"] : undefined;
  const send = (apiVersion: string, kind: string, answered: object): void => {
    const reply = { apiVersion, kind, response: answered };
    response.writeHead(200, { "content-type": "application/json" }).end(writeJson(reply));
  };
  if (!review) {
    return send("apiextensions.k8s.io/v1", "ConversionReview", convertObjects(controller, asked));
  }
  if (!isRecord(asked) || typeof asked["uid"] !== "string" || !isRecord(asked["object"])) {
    throw new TypeError("request: expected an AdmissionReview with request.uid and request.object");
  }
  const answered = await review(controller, asked as unknown as AdmissionRequest); // The API server guarantees the rest.
  send("admission.k8s.io/v1", "AdmissionReview", answered);
}

async function bodyOf(request: IncomingMessage): Promise<string> {
  const body = await readStream(
    request,
    MAX_BODY_BYTES,
    (bytes) => new RangeError(`body: ${bytes} bytes and more, expected at most ${MAX_BODY_BYTES}`),
  );
  return body.toString("utf8");
}

/** The fields of apiextensions.k8s.io/v1 ConversionResponse. */
interface ConversionResponse {
  readonly uid: string;
  readonly convertedObjects: readonly KubeObject[];
  readonly result: { readonly status: "Success" | "Failure"; readonly message?: string };
}

/**
 * Answers the API server's requests to convert objects between the versions of a kind.
 *
 * Throws `TypeError` if the request is not a ConversionRequest.
 */
function convertObjects({ kind }: Controller, request: unknown): ConversionResponse {
  if (!isRecord(request)) throw new TypeError("request: expected a ConversionReview");
  const { uid, desiredAPIVersion: wanted, objects } = request;
  if (typeof uid !== "string" || typeof wanted !== "string" || !Array.isArray(objects)) {
    throw new TypeError("request: expected uid, desiredAPIVersion and objects");
  }
  try {
    const convertedObjects = objects.map(
      (object: KubeObject) => kind.conversion?.convert(object, wanted) ?? object,
    );
    return { uid, convertedObjects, result: { status: "Success" } };
  } catch (error) {
    const result = { status: "Failure", message: errorWithCauses(error) } as const;
    return { uid, convertedObjects: [], result };
  }
}
