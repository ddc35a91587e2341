/**
 * Gets a response for a request from one of a service's endpoints. Requests are repeated if this is
 * safe, so that none is lost while pods are replaced:
 *
 * AS1 A request that may have reached an endpoint is only repeated if it is idempotent.
 * AS2 The client's body is only read after the connection to an endpoint is established.
 */
import { type Clock, errorText, hasCode, type Logger, type Timer } from "@sagong/base";
import type { ServicePortKey } from "../routes/route.ts";
import type { ServiceEndpoints, SocketEndpoint } from "../routes/service-endpoints.ts";
import {
  type SendRequest,
  AttemptError,
  type AttemptReceiver,
  isRetryable,
  type UpstreamResponse,
  type UpstreamRequest,
} from "./endpoint-response.ts";
import { EndpointPicker } from "./endpoint-choice.ts";
import type { ErrorResponse } from "./request-head.ts";

export interface ServiceClientParts {
  readonly endpointsOf: (key: ServicePortKey) => ServiceEndpoints;
  readonly askHttp1: SendRequest;
  readonly askHttp2: SendRequest;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Retry delay and retry count when no endpoint is available. The known endpoints may be outdated,
 * with replacements about to appear.
 */
const WAIT_MS = 100;
const WAITS_MAX = 5;
const ATTEMPTS_MAX = 20;
/**
 * Maximum number of retries once a request may have reached an endpoint. A request that crashes
 * pods must not reach every pod.
 */
const REPEATS_MAX = 2;

const NO_ENDPOINT = "the service has no ready pod";
const REFUSED = "no pod of the service accepts connections on the target port";
const SILENT = "the service's pod closed the connection without a response";
const BROKEN = "the service's pod sent an invalid HTTP response";
const LATE = "the service's pod did not answer in time";

/** A request to a service. */
export interface ServiceRequest {
  readonly service: ServicePortKey;
  readonly request: UpstreamRequest;
  /** Timeout for the complete response of one endpoint. 0 means no timeout. */
  readonly attemptMs: number;
  /** Called once, with the response or the reason why there is none. Must not throw. */
  readonly onResult: (result: ErrorResponse | UpstreamResponse) => void;
}

export class ServiceClient {
  readonly #parts: ServiceClientParts;
  readonly #choice: EndpointPicker;

  constructor(parts: ServiceClientParts) {
    this.#parts = parts;
    this.#choice = new EndpointPicker(parts);
  }

  ask(asked: ServiceRequest): void {
    new RequestAttempts(asked, this.#parts, this.#choice).tryNextEndpoint();
  }
}

/** The attempts to get a response for one request. */
class RequestAttempts implements AttemptReceiver {
  readonly #asked: ServiceRequest;
  readonly #parts: ServiceClientParts;
  readonly #choice: EndpointPicker;
  #attempts = 0;
  #waits = 0;
  #repeats = 0;
  #tried: Set<string> | undefined;
  #failure: AttemptError | undefined;
  #fault: string | undefined;
  #timer: Timer | undefined;
  #isLate = false;

  constructor(asked: ServiceRequest, parts: ServiceClientParts, choice: EndpointPicker) {
    this.#asked = asked;
    this.#parts = parts;
    this.#choice = choice;
  }

  get isRepeated(): boolean {
    return this.#repeats > 0;
  }

  /** Sends the request to another endpoint, or waits until there is one. */
  tryNextEndpoint(): void {
    const { endpointsOf, askHttp1, askHttp2, clock } = this.#parts;
    const { service, request, attemptMs } = this.#asked;
    if (request.cancellation.isCancelled || this.#attempts++ === ATTEMPTS_MAX) return this.#fail();
    const { endpoints, isHttp2, fault } = endpointsOf(service);
    this.#fault = fault;
    const endpoint = this.#choice.choose(endpoints, this.#tried);
    if (!endpoint) {
      if (endpoints.length === 0 || this.#waits++ === WAITS_MAX) return this.#fail();
      this.#tried?.clear();
      clock.schedule(WAIT_MS, () => this.tryNextEndpoint());
      return;
    }
    if (attemptMs > 0) this.#timer = clock.schedule(attemptMs, () => this.#onTimeout());
    try {
      (isHttp2 ? askHttp2 : askHttp1)(endpoint, request, this);
    } catch (error) {
      this.onFailure(endpoint, new AttemptError(error, { wasTaken: "no" }));
    }
  }

  onAnswer(answer: UpstreamResponse): void {
    if (this.#timer) {
      if (Buffer.isBuffer(answer.body) || answer.upgraded) this.#timer.cancel();
      else answer.body.once("close", () => this.#timer?.cancel());
    }
    this.#asked.onResult(answer);
  }

  onFailure(endpoint: SocketEndpoint, error: AttemptError): void {
    this.#timer?.cancel();
    const { request } = this.#asked;
    if (request.cancellation.isCancelled) return this.#fail();
    const isLate = this.#isLate;
    const failure = isLate ? new AttemptError(error, { wasTaken: "maybe", isLate }) : error;
    this.#failure = failure;
    (this.#tried ??= new Set()).add(endpoint.key);
    if (failure.wasTaken === "no") this.#choice.eject(endpoint);
    else if (failure.isLate || !isRetryable(request) || this.#repeats++ === REPEATS_MAX)
      return this.#fail();
    this.tryNextEndpoint();
  }

  #onTimeout(): void {
    this.#isLate = true;
    this.#asked.request.cancellation.onCancel?.(); // Only cancels this attempt.
  }

  #fail(): void {
    const { service, onResult } = this.#asked;
    if (!this.#failure) return onResult({ status: 503, text: this.#fault ?? NO_ENDPOINT });
    const { namespace, name, port } = service;
    this.#parts.logger.warn("no answer from a service", {
      service: `${namespace}/${name}:${port}`,
      error: errorText(this.#failure),
    });
    onResult(errorResponseOf(this.#failure));
  }
}

/**
 * The response for a failed request. Does not contain the original error, which would reveal
 * internal addresses.
 */
function errorResponseOf({ isLate, wasTaken, cause }: AttemptError): ErrorResponse {
  if (isLate) return { status: 504, text: LATE };
  if (wasTaken === "no") return { status: 502, text: REFUSED };
  return { status: 502, text: hasCode(cause, "ECONNRESET") ? SILENT : BROKEN };
}
