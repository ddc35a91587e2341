/** A small HTTP server that answers GET requests by path. Used for health checks and metrics. */
import { createServer } from "node:http";
import { isApiError } from "@sagong/api";
import { errorText, websiteRefusal } from "@sagong/base";
import { listen, type ListenAddress, type ListeningServer } from "@sagong/client/controller";

const BASE_URL = "http://proxy";

export interface HttpResponse {
  readonly status?: number;
  readonly type: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body: string;
}

/**
 * Starts the server. Rejects if the address is in use. `answer` returns undefined for unknown
 * paths.
 */
export function startHttpServer(
  at: ListenAddress,
  answer: (path: string, accept: string | undefined) => HttpResponse | undefined,
): Promise<ListeningServer> {
  const server = createServer((request, response) => {
    const refusal = websiteRefusal(request);
    if (refusal !== undefined) {
      response.writeHead(403, { "content-type": "text/plain" }).end(`${refusal}\n`);
      return;
    }
    if (request.method !== "GET" && request.method !== "HEAD") {
      response.writeHead(405, { allow: "GET" }).end("method not allowed\n");
      return;
    }
    const { url = "/" } = request;
    if (!URL.canParse(url, BASE_URL)) {
      response.writeHead(400).end(`the request has ${JSON.stringify(url)}, expected a path\n`);
      return;
    }
    const { pathname } = new URL(url, BASE_URL);
    let found: HttpResponse | undefined;
    try {
      found = answer(pathname, request.headers.accept);
    } catch (error) {
      const status = isApiError(error) ? error.code : 500;
      response.writeHead(status).end(`${errorText(error)}\n`);
      return;
    }
    if (!found) {
      response.writeHead(404).end("404 page not found\n");
      return;
    }
    const headers = { "content-type": found.type, "x-content-type-options": "nosniff" };
    response.writeHead(found.status ?? 200, { ...headers, ...found.headers }).end(found.body);
  });
  return listen(server, at);
}
