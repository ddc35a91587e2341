/** Handlers of probes and of lifecycle hooks. */
import type {
  ExecAction,
  GRPCAction,
  HTTPGetAction,
  HTTPHeader,
  Lifecycle,
  LifecycleHandler,
  Probe,
  TCPSocketAction,
} from "../gen/core-v1.ts";
import { headerNameErrors } from "../meta/formats.ts";
import {
  type Check,
  checkFields,
  checkFormat,
  oneOf,
  required,
  checkExactlyOne,
  checkEvenIfMissing,
} from "../validation/checks.ts";
import type { FieldErrors } from "../validation/field-errors.ts";
import { defineDefaults, type TypeDefinition } from "../validation/type-definition.ts";
import { checkPortReference } from "./container-port.ts";

export const HTTP_GET_ACTION: TypeDefinition<HTTPGetAction> = defineDefaults<HTTPGetAction>({
  path: "/",
  scheme: "HTTP",
});

export const GRPC_ACTION: TypeDefinition<GRPCAction> = defineDefaults<GRPCAction>({ service: "" });

const PORT = checkEvenIfMissing<number | string>(checkPortReference);

/** Kubernetes reports header errors at the path of the list, not of the individual header. */
const HEADERS: Check<readonly HTTPHeader[]> = (headers, at, errors) => {
  for (const { name } of headers) checkFormat(headerNameErrors)(name, at, errors);
};

const SHARED = {
  exec: checkFields<ExecAction>({ command: required() }),
  httpGet: checkFields<HTTPGetAction>({
    port: PORT,
    scheme: oneOf("HTTP", "HTTPS"),
    httpHeaders: HEADERS,
  }),
  tcpSocket: checkFields<TCPSocketAction>({ port: PORT }),
};

const TEXTS = {
  none: "must specify a handler type",
  many: "may not specify more than 1 handler type",
};

/** Checks that a probe has exactly one handler. */
export const checkQuestion: Check<Probe> = checkExactlyOne<Probe>(
  { ...SHARED, grpc: checkFields<GRPCAction>({ port: PORT }) },
  TEXTS,
);

const HOOK = checkExactlyOne<LifecycleHandler>({ ...SHARED, sleep: () => {} }, TEXTS);

/** Checks the hooks. `graceSeconds` is the time that a stopping pod gives to all its hooks together. */
export function checkLifecycle(
  lifecycle: Lifecycle,
  at: string,
  { errors, graceSeconds }: { readonly errors: FieldErrors; readonly graceSeconds: number },
): void {
  for (const name of ["postStart", "preStop"] as const) {
    const hook = lifecycle[name];
    if (!hook) continue;
    HOOK(hook, `${at}.${name}`, errors);
    const seconds = hook.sleep?.seconds;
    if (seconds === undefined || (seconds >= 0 && seconds <= graceSeconds)) continue;
    const why = `must be non-negative and less than terminationGracePeriodSeconds (${graceSeconds})`;
    errors.invalid(`${at}.${name}.sleep`, seconds, why);
  }
}
