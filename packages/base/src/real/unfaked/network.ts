/**
 * Keeps the package's connections away from nock and msw. The bundler gives all code of the package
 * these versions of `node:net`, `node:tls`, `node:http` and `node:https`. Without a mock, they call
 * Node's functions unchanged.
 */
import type * as Http from "node:http";
import { urlToHttpOptions } from "node:url";
import { callerGlobal } from "../caller-global.ts";
import { rootClass } from "./root-class.ts";

/** Returns a module like `node:net` or `node:tls`. */
export function unmockSockets(module: { connect(...args: unknown[]): unknown }): object {
  const connect = (...args: unknown[]): unknown => bypassSocketMocks(() => module.connect(...args));
  return Object.create(module, { connect: { value: connect } });
}

/** Returns a module like `node:http` or `node:https`. Requests with `isMockable` still meet the mocks. */
export function unmockRequests(module: Requests, http: typeof Http): object {
  const request = (...args: RequestArguments): Http.ClientRequest => {
    if (args.some((one) => typeof one === "object" && "isMockable" in one && one.isMockable))
      return module.request(...args);
    // nock before 15 and msw before 3 replace this class together with `request()`.
    const ClientRequest = rootClass(http.ClientRequest, http.OutgoingMessage);
    return bypassSocketMocks(() =>
      ClientRequest === http.ClientRequest
        ? module.request(...args)
        : new ClientRequest(
            Object.assign({ _defaultAgent: module.globalAgent }, ...args.map(toOptions)),
            args.find((one) => typeof one === "function"),
          ),
    );
  };
  const get = (...args: RequestArguments): Http.ClientRequest => request(...args).end();
  return Object.create(module, { request: { value: request }, get: { value: get } });
}

type RequestArguments = (string | URL | Http.RequestOptions | (() => void) | undefined)[];

interface Requests {
  readonly globalAgent: Http.Agent;
  request(...args: RequestArguments): Http.ClientRequest;
}

/** The way of `@mswjs/interceptors` to mark the next connection as its own. */
interface InternalConnections {
  run<T>(connect: () => T): T;
  consume(): boolean;
}

/** nock 15 and msw 3 replace `Socket.prototype.connect()`, and keep the original to themselves. */
function bypassSocketMocks<T>(connect: () => T): T {
  const internal: InternalConnections | undefined = Reflect.get(
    callerGlobal(),
    "__MSW_INTERNAL_CONNECTION_CONTEXT",
  );
  if (internal === undefined) return connect();
  return internal.run(() => {
    try {
      return connect();
    } finally {
      internal.consume(); // An unused mark would pass to a connection of the test.
    }
  });
}

function toOptions(argument: RequestArguments[number]): object {
  if (typeof argument === "string") return urlToHttpOptions(new URL(argument));
  if (argument instanceof URL) return urlToHttpOptions(argument);
  return typeof argument === "object" ? argument : {};
}
