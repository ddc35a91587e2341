/**
 * The guard in front of every method. It checks the member's state and the caller against the
 * method's access rules (methods.ts). As in etcd, a learner serves its status, a snapshot, and
 * serializable reads. A member with damaged data serves its status and alarms, so that the damage
 * is visible. Clients must send all other requests to a voting member with intact data. A member
 * that has just started answers from its own state only when it has caught up.
 */
import type { ServerCall, ServiceImplementation } from "@sagong/rpc";
import type { MethodAccess, RequiredAccess } from "../auth/method-access.ts";
import type { Access } from "../authentication/access.ts";
import type { StartupGate } from "../consensus/startup-gate.ts";
import { StoreError } from "../errors/store-error.ts";
import { KvService, type RangeRequest } from "../gen/rpc.ts";
import { METHODS } from "./methods.ts";

export interface MethodGuard {
  readonly access: Access;
  readonly isLearner: () => boolean;
  readonly isDamaged: () => boolean;
  readonly startup: Pick<StartupGate, "isOpen" | "wait">;
  /**
   * Whether the caller has no access to guarded keys. Undefined if every caller may access all
   * keys.
   */
  readonly isClosedTo: ((call: ServerCall) => boolean) | undefined;
}

type AnyHandler = (input: unknown, call: ServerCall) => unknown;

/** Throws if a method has no row in `methods`. */
export function guardMethods(
  { descriptor, handlers }: ServiceImplementation,
  guard: MethodGuard,
  methods: ReadonlyMap<string, MethodAccess> = METHODS,
): ServiceImplementation {
  const guarded: Record<string, unknown> = {};
  for (const [name, { path, kind }] of Object.entries(descriptor.methods)) {
    const access = methods.get(path);
    if (!access) throw new Error(`Cannot serve ${path}: its access is not defined`);
    if (handlers[name] === undefined) continue;
    // `implement` has checked that the handler exists.
    const handler = handlers[name] as AnyHandler;
    const isUnary = kind === "unary";
    const answer = withAuthentication(handler, { access, isUnary }, guard.access);
    const refuse = createAccessCheck(path, access, guard);
    // The function is called only with requests of its own method.
    const isLocal = access.isLocal as ((request: unknown) => boolean) | undefined;
    const serve: AnyHandler = (input, call) => {
      refuse(input, call);
      const isLockedOut = guard.access.authenticator.isLockedOut(call);
      if (!guard.startup.isOpen && (isLockedOut || isLocal?.(input))) {
        // The checks are repeated, because users and roles may have changed.
        return respondWhenSettled(guard.startup.wait(), () => serve(input, call), isUnary);
      }
      if (isLockedOut) throw new StoreError("permissionDenied");
      return guard.access.auth.isEnabled ? answer(input, call) : handler(input, call);
    };
    guarded[name] = serve;
  }
  return { descriptor, handlers: guarded };
}

/** Returns a function that throws if this member does not serve the method to this caller. */
function createAccessCheck(
  path: string,
  { isOpen, alsoOn }: MethodAccess,
  { isLearner, isDamaged, isClosedTo }: MethodGuard,
): (input: unknown, call: ServerCall) => void {
  const isOfDamaged = alsoOn.includes("damaged member");
  const isOfLearners = alsoOn.includes("learner");
  const isRange = path === KvService.methods.range.path;
  return (input, call) => {
    if (!isOfDamaged && isDamaged()) throw new StoreError("corrupt");
    if (isLearner() && (!isOfLearners || (isRange && !(input as RangeRequest).serializable))) {
      throw new StoreError("notSupportedForLearner");
    }
    if (!isOpen && isClosedTo?.(call)) throw new StoreError("permissionDenied");
  };
}

/** Identifies the caller, and then checks the caller's permission. */
function withAuthentication(
  handler: AnyHandler,
  { access, isUnary }: { readonly access: MethodAccess; readonly isUnary: boolean },
  { authenticator, authorization }: Access,
): AnyHandler {
  const { needs } = access;
  // The function is called only with requests of its own method. The requests of a stream arrive one
  // by one, so the check is the same for all of them.
  const needOf =
    typeof needs === "function" ? (needs as (request: unknown) => RequiredAccess) : () => needs;
  const answer: AnyHandler = (input, call) => {
    const need = needOf(isUnary ? input : undefined);
    if (need === "root") authorization.checkRoot(authenticator.requesterOf(call));
    if (need === "user") authorization.checkUser(authenticator.requesterOf(call));
    return handler(input, call);
  };
  return (input, call) => {
    const settled = authenticator.settle(call);
    if (!settled) return answer(input, call);
    return respondWhenSettled(settled, () => answer(input, call), isUnary);
  };
}

function respondWhenSettled(
  settled: Promise<void>,
  answer: () => unknown,
  isUnary: boolean,
): unknown {
  if (isUnary) return settled.then(answer);
  settled.catch(() => {}); // The stream reports the error, unless its client has left before.
  // Only handlers of streams reach this line, and they return an async iterable.
  return deferStream(settled, () => answer() as AsyncIterable<unknown>);
}

async function* deferStream(
  settled: Promise<void>,
  answer: () => AsyncIterable<unknown>,
): AsyncGenerator<unknown> {
  await settled;
  yield* answer();
}
