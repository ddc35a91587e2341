import { implement, type PeerIdentity, type ServerCall, type ServiceDescriptor } from "@sagong/rpc";
import { describe, expect, it } from "vitest";
import { Authorization } from "../auth/authorization.ts";
import { Authenticator } from "../authentication/authenticator.ts";
import { StoreError } from "../errors/store-error.ts";
import { KvService, MaintenanceService, RangeRequest } from "../gen/rpc.ts";
import { SERVICES } from "../testing/routes.ts";
import { StateFixture } from "../testing/state-fixture.ts";
import { guardMethods, type MethodGuard } from "./guard-methods.ts";

const { auth, store } = new StateFixture();
const tokens = {
  settle: () => undefined,
  requesterOf: () => undefined,
  issue: () => Promise.reject(new Error("nobody logs in")),
};
const authenticator = new Authenticator(auth, tokens);
const access = { auth, authenticator, authorization: new Authorization(auth, store) };
const HEALTHY: MethodGuard = {
  access,
  isLearner: () => false,
  isDamaged: () => false,
  startup: { isOpen: true, wait: () => Promise.resolve() },
  isClosedTo: () => false,
};
const call: ServerCall = { signal: new AbortController().signal, metadata: {}, peer: "test" };

/** Returns "ok", or the code of the refusal. */
function callOutcome(
  descriptor: ServiceDescriptor,
  name: string,
  { input = {}, ...guard }: Partial<MethodGuard> & { readonly input?: unknown } = {},
): string {
  const service = implement(descriptor, { [name]: () => "ok" });
  const handler = guardMethods(service, { ...HEALTHY, ...guard }).handlers[name];
  if (typeof handler !== "function") throw new Error(`no handler of ${name}`);
  try {
    return String(Reflect.apply(handler, undefined, [input, call]));
  } catch (error) {
    if (error instanceof StoreError) return error.code;
    throw error;
  }
}

/** Returns the methods that answer under this guard, as `Service/method`. */
function findAllowedMethods(guard: Partial<MethodGuard>): string[] {
  return SERVICES.flatMap((descriptor) =>
    Object.keys(descriptor.methods)
      .filter((name) => callOutcome(descriptor, name, guard) === "ok")
      .map((name) => `${descriptor.name.split(".").at(-1)}/${name}`),
  );
}

describe("guardMethods()", () => {
  it("refuses to serve a method without an access rule", () => {
    expect(() => guardMethods(implement(KvService, {}), HEALTHY, new Map())).toThrow(
      "Cannot serve /etcdserverpb.KV/Range: its access is not defined",
    );
  });

  it("serves only root's certificate while required users are off", () => {
    const strict = { ...access, authenticator: new Authenticator(auth, tokens, true) };
    expect(findAllowedMethods({ access: strict })).toEqual([]);
    const isLockedOut = (commonName: string): boolean =>
      strict.authenticator.isLockedOut({ ...call, peerIdentity: { commonName } as PeerIdentity });
    expect(["root", "shop", ""].map(isLockedOut)).toEqual([false, true, true]);
  });

  it("lets unprivileged callers use only methods that enforce guarded keys", () => {
    expect(findAllowedMethods({ isClosedTo: () => true })).toEqual([
      "KV/range",
      "KV/rangeStream",
      "KV/put",
      "KV/deleteRange",
      "KV/txn",
      "KV/compact",
      "Watch/watch",
      "Lease/leaseGrant",
      "Lease/leaseRevoke",
      "Lease/leaseKeepAlive",
      "Lease/leaseTimeToLive",
      "Lease/leaseLeases",
      "Cluster/memberList",
      "Maintenance/alarm",
      "Maintenance/status",
      "Maintenance/defragment",
      "Maintenance/hash",
      "Maintenance/hashKv",
      "Auth/authenticate",
      "Monitor/inspect",
      "Lock/lock",
      "Lock/unlock",
      "Election/campaign",
      "Election/proclaim",
      "Election/leader",
      "Election/observe",
      "Election/resign",
    ]);
    expect(callOutcome(MaintenanceService, "snapshot", { isClosedTo: () => true })).toBe(
      "permissionDenied",
    );
    expect(callOutcome(MaintenanceService, "snapshot")).toBe("ok");
  });

  it("a learner serves status, snapshots and serializable ranges", () => {
    const isLearner = (): boolean => true;
    expect(findAllowedMethods({ isLearner })).toEqual([
      "Maintenance/status",
      "Maintenance/snapshot",
      "Monitor/inspect",
    ]);
    const input = RangeRequest.create({ serializable: true });
    expect(callOutcome(KvService, "range", { isLearner, input })).toBe("ok");
    expect(callOutcome(KvService, "range", { isLearner })).toBe("notSupportedForLearner");
  });

  it("a member with damaged data still serves the member list, alarms and status", () => {
    const isDamaged = (): boolean => true;
    expect(findAllowedMethods({ isDamaged })).toEqual([
      "Cluster/memberList",
      "Maintenance/alarm",
      "Maintenance/status",
      "Monitor/inspect",
    ]);
    expect(callOutcome(KvService, "range", { isDamaged })).toBe("corrupt");
  });
});
