/**
 * The rules for clients of a store that follows an etcd. Writes are refused, and so are requests
 * about the time of leases, which only the source knows. Linearizable reads wait for the source.
 * The applier refuses writes, too, but cannot explain why.
 */
import { RpcError, type ServerCall, type ServiceImplementation, StatusCode } from "@sagong/rpc";
import { isReadOnlyTxn, isSerializableTxn } from "../apply/txn.ts";
import type { FollowSettings } from "../config/flags/follow.ts";
import { StoreError } from "../errors/store-error.ts";
import {
  AuthService,
  KvService,
  LeaseService,
  type RangeRequest,
  type TxnRequest,
} from "../gen/rpc.ts";
import type { Follower } from "./follower.ts";

type Treatment = "serve" | "wait for source" | "refuse";
type AnyHandler = (input: unknown, call: ServerCall) => unknown;

const READ_ONLY =
  "the store is a read-only copy of the etcd that it follows: send this request to that etcd, or " +
  "make the store writable with `sagong kv follow promote`";

const [kv, lease, auth] = [KvService.methods, LeaseService.methods, AuthService.methods];
const REFUSED = [
  kv.put,
  kv.deleteRange,
  kv.compact,
  lease.leaseGrant,
  lease.leaseRevoke,
  lease.leaseKeepAlive,
  lease.leaseTimeToLive,
  auth.authEnable,
  auth.authDisable,
  auth.userAdd,
  auth.userDelete,
  auth.userChangePassword,
  auth.userGrantRole,
  auth.userRevokeRole,
  auth.roleAdd,
  auth.roleDelete,
  auth.roleGrantPermission,
  auth.roleRevokePermission,
];

/** By the path of the method. Other methods are served as usual. */
const TREATMENTS = new Map<string, (request: never) => Treatment>([
  ...REFUSED.map(({ path }) => [path, (): Treatment => "refuse"] as const),
  [kv.range.path, treatRange],
  [kv.rangeStream.path, treatRange],
  [kv.txn.path, treatTxn],
]);

export function guardCopy(
  { descriptor, handlers }: ServiceImplementation,
  follower: Pick<Follower, "isFollowing" | "mayFollow" | "waitForSource">,
  settings: Pick<FollowSettings, "refusesAsLearner"> | undefined,
): ServiceImplementation {
  const guarded: Record<string, unknown> = { ...handlers };
  for (const [name, { path, kind }] of Object.entries(descriptor.methods)) {
    // The function is called only with requests of its own method.
    const treat = TREATMENTS.get(path) as ((request: unknown) => Treatment) | undefined;
    // `implement` has checked the handler.
    const handler = handlers[name] as AnyHandler | undefined;
    if (!treat || !handler) continue;
    const afterWait: AnyHandler =
      kind === "unary"
        ? (input, call) => follower.waitForSource().then(() => handler(input, call))
        : async function* (input, call) {
            await follower.waitForSource();
            // Only handlers of streams reach this line, and they return an async iterable.
            yield* handler(input, call) as AsyncIterable<unknown>;
          };
    guarded[name] = (input: unknown, call: ServerCall): unknown => {
      if (!follower.mayFollow) return handler(input, call);
      const treatment = treat(input);
      if (treatment === "wait for source") return afterWait(input, call);
      if (treatment === "serve" || !follower.isFollowing) return handler(input, call);
      if (settings?.refusesAsLearner) throw new StoreError("notSupportedForLearner");
      throw new RpcError(StatusCode.failedPrecondition, READ_ONLY);
    };
  }
  return { descriptor, handlers: guarded };
}

function treatRange({ serializable }: RangeRequest): Treatment {
  return serializable ? "serve" : "wait for source";
}

function treatTxn(request: TxnRequest): Treatment {
  if (!isReadOnlyTxn(request)) return "refuse";
  return isSerializableTxn(request) ? "serve" : "wait for source";
}
