import { silentLogger, VirtualClock } from "@sagong/base";
import { expect, it } from "vitest";
import { socketEndpoint } from "../routes/service-endpoints.ts";
import { Cancellation } from "./cancellation.ts";
import { type SendRequest, AttemptError, type UpstreamResponse } from "./endpoint-response.ts";
import type { ErrorResponse } from "./request-head.ts";
import { ServiceClient } from "./service-client.ts";

/** Sends a request to a service whose only endpoint refuses the first connection. */
function sendToRefusingEndpoint() {
  const clock = new VirtualClock();
  const cancellation = new Cancellation();
  const results: (ErrorResponse | UpstreamResponse)[] = [];
  const answer: UpstreamResponse = {
    status: 200,
    lines: "",
    hasDate: false,
    length: 0,
    body: Buffer.alloc(0),
    trailers: () => "",
  };
  let attempts = 0;
  const ask: SendRequest = (endpoint, _request, receiver) => {
    if (attempts++ > 0) return receiver.onAnswer(answer);
    receiver.onFailure(endpoint, new AttemptError(new Error("refused"), { wasTaken: "no" }));
  };
  const endpoints = [socketEndpoint("192.0.2.1", 80)];
  const client = new ServiceClient({
    endpointsOf: () => ({ endpoints, isHttp2: false }),
    askHttp1: ask,
    askHttp2: ask,
    clock,
    logger: silentLogger,
  });
  client.ask({
    service: { namespace: "default", name: "web", port: 80 },
    request: {
      method: "GET",
      path: "/",
      lines: "",
      length: undefined,
      body: undefined,
      trailers: () => "",
      cancellation,
    },
    attemptMs: 0,
    onResult: (result) => void results.push(result),
  });
  return { clock, cancellation, results, answer, attempts: () => attempts };
}

it("ServiceClient.ask() retries the only endpoint after a delay", () => {
  const { clock, results, answer } = sendToRefusingEndpoint();
  expect(results).toEqual([]);
  clock.advance(100);
  expect(results).toEqual([answer]);
});

it("ServiceClient.ask() sends nothing if the client disconnects during the delay", () => {
  const { clock, cancellation, results, attempts } = sendToRefusingEndpoint();
  cancellation.cancel();
  clock.advance(100);
  expect(results).toMatchObject([{ status: 502 }]);
  expect(attempts()).toBe(1);
});
