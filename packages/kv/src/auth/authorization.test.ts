/**
 * Tests user permissions through the applier, which makes the final check. Tests for a permission
 * bypass are named after etcd's security advisory.
 */
import * as fc from "fast-check";
import { decodeUtf8 } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { StoreError } from "../errors/store-error.ts";
import { PermissionType } from "../gen/auth.ts";
import {
  AuthRoleGrantPermissionRequest,
  AuthUserAddRequest,
  CompactionRequest,
  Compare,
  DeleteRangeRequest,
  LeaseGrantRequest,
  PutRequest,
  RangeRequest,
  type RequestOp,
  TxnRequest,
} from "../gen/rpc.ts";
import type { InternalRequest, Requester } from "../gen/store.ts";
import { StateFixture, text } from "../testing/state-fixture.ts";
import type { AuthChange } from "./auth-store.ts";
import { Authorization, MEMBER } from "./authorization.ts";

type Request = NonNullable<InternalRequest["request"]>;
interface Grant {
  readonly type: number;
  readonly key: string;
  readonly end: string;
}

class AuthFixture extends StateFixture {
  readonly authorization = new Authorization(this.auth, this.store);

  change(change: AuthChange): void {
    const request = { kind: "auth", value: { request: change } } as const;
    const result = this.apply(request, 1, MEMBER);
    if ("error" in result) throw result.error;
  }

  add(name: string): void {
    this.change({ kind: "userAdd", value: AuthUserAddRequest.create({ name }) });
  }

  /** Grants permissions to a user through a role of the same name. */
  permit(name: string, grants: readonly Grant[]): void {
    this.change({ kind: "roleAdd", value: { name } });
    for (const { type, key, end } of grants) {
      const perm = { permType: type, key: text(key), rangeEnd: text(end) };
      const value = AuthRoleGrantPermissionRequest.create({ name, perm });
      this.change({ kind: "roleGrantPermission", value });
    }
    this.change({ kind: "userGrantRole", value: { user: name, role: name } });
  }

  enable(): void {
    this.add("root");
    this.change({ kind: "userGrantRole", value: { user: "root", role: "root" } });
    this.change({ kind: "enable", value: {} });
  }

  as(user: string): Requester {
    return { user, authRevision: this.auth.revision, isMember: false };
  }

  /** Returns "ok", or the reason for the refusal. */
  tryRequest(user: string | undefined, request: Request): string {
    const result = this.apply(request, 1, user === undefined ? undefined : this.as(user));
    return "error" in result ? result.error.code : "ok";
  }
}

function withAlice(grants: readonly Grant[]): AuthFixture {
  const users = new AuthFixture();
  users.put("secret", "hidden");
  users.put("open", "seen");
  users.add("alice");
  users.permit("alice", grants);
  users.enable();
  return users;
}

const put = (fields: Partial<PutRequest> & { readonly at: string }): PutRequest =>
  PutRequest.create({ ...fields, key: text(fields.at) });
const get = (key: string, end = ""): RequestOp => ({
  request: {
    kind: "requestRange",
    value: RangeRequest.create({ key: text(key), rangeEnd: text(end) }),
  },
});
const txn = (fields: Partial<TxnRequest>): Request => ({
  kind: "txn",
  value: TxnRequest.create(fields),
});
const nestedTxn = (fields: Partial<TxnRequest>): RequestOp => ({
  request: { kind: "requestTxn", value: TxnRequest.create(fields) },
});
const WRITE_OPEN = { type: PermissionType.WRITE, key: "open", end: "" };
const READ_OPEN = { type: PermissionType.READ, key: "open", end: "" };

describe("a log entry", () => {
  it("without a user is rejected once auth is enabled, even if it was proposed earlier", () => {
    const users = withAlice([WRITE_OPEN]);
    expect(users.tryRequest(undefined, { kind: "put", value: put({ at: "open" }) })).toBe(
      "userEmpty",
    );
    expect(users.tryRequest("alice", { kind: "put", value: put({ at: "open" }) })).toBe("ok");
    expect(users.tryRequest("nobody", { kind: "put", value: put({ at: "open" }) })).toBe(
      "permissionDenied",
    );
    users.change({ kind: "disable", value: {} });
    expect(users.tryRequest(undefined, { kind: "put", value: put({ at: "open" }) })).toBe("ok");
  });

  it("is checked against the permissions at apply time, not at proposal time", () => {
    const users = withAlice([WRITE_OPEN]);
    const before = users.as("alice");
    users.change({ kind: "userRevokeRole", value: { name: "alice", role: "alice" } });
    const late = users.apply({ kind: "put", value: put({ at: "open" }) }, 1, before);
    expect(late).toMatchObject({ error: new StoreError("oldAuthRevision") });
    expect(decodeUtf8(users.store.get("open")?.value ?? new Uint8Array())).toBe("seen");
  });

  it("CVE-2026-33343: checks every operation in both branches of a nested transaction", () => {
    const users = withAlice([WRITE_OPEN, READ_OPEN]);
    const compare = [Compare.create({ key: text("secret") })];
    for (const inner of [{ success: [get("secret")] }, { failure: [get("secret")] }, { compare }]) {
      expect(users.tryRequest("alice", txn({ failure: [nestedTxn(inner)] }))).toBe(
        "permissionDenied",
      );
      expect(
        users.tryRequest("alice", txn({ success: [nestedTxn({ success: [nestedTxn(inner)] })] })),
      ).toBe("permissionDenied");
    }
    expect(
      users.tryRequest("alice", txn({ success: [nestedTxn({ success: [get("open")] })] })),
    ).toBe("ok");
  });

  it("CVE-2026-44283: checks prev_kv and lease permissions of a put in a transaction", () => {
    const users = withAlice([WRITE_OPEN]);
    users.apply(
      { kind: "leaseGrant", value: LeaseGrantRequest.create({ id: 7n, ttl: 9 }) },
      1,
      MEMBER,
    );
    users.apply({ kind: "put", value: put({ at: "secret", lease: 7n }) }, 1, MEMBER);
    for (const value of [put({ at: "open", prevKv: true }), put({ at: "open", lease: 7n })]) {
      const op: RequestOp = { request: { kind: "requestPut", value } };
      expect(users.tryRequest("alice", { kind: "put", value })).toBe("permissionDenied");
      expect(users.tryRequest("alice", txn({ success: [op] }))).toBe("permissionDenied");
      expect(users.tryRequest("alice", txn({ success: [nestedTxn({ failure: [op] })] }))).toBe(
        "permissionDenied",
      );
    }
    const revocation = {
      kind: "leaseRevoke",
      value: { id: 7n, expiredInTerm: 0, checkpoints: [], checkpointIndex: 0 },
    } as const;
    expect(users.tryRequest("alice", revocation)).toBe("permissionDenied");
    expect(users.tryRequest("root", revocation)).toBe("ok");
  });

  it("CVE-2026-33413: only root may compact history or change users", () => {
    const users = withAlice([{ type: PermissionType.READWRITE, key: "a", end: "\0" }]);
    const compact = { kind: "compact", value: CompactionRequest.create({ revision: 2 }) } as const;
    const disable = { kind: "auth", value: { request: { kind: "disable", value: {} } } } as const;
    expect([undefined, "alice", "root"].map((user) => users.tryRequest(user, compact))).toEqual([
      "userEmpty",
      "permissionDenied",
      "ok",
    ]);
    expect(users.tryRequest("alice", disable)).toBe("permissionDenied");
    expect(users.auth.isEnabled).toBe(true);
  });

  it("needs no permissions to revoke an expired lease", () => {
    const users = withAlice([]);
    users.apply(
      { kind: "leaseGrant", value: LeaseGrantRequest.create({ id: 7n, ttl: 9 }) },
      1,
      MEMBER,
    );
    const found = {
      kind: "leaseRevoke",
      value: { id: 7n, expiredInTerm: 1, checkpoints: [], checkpointIndex: 0 },
    } as const;
    expect(users.tryRequest(undefined, found)).toBe("ok");
  });
});

describe("Authorization", () => {
  it("GHSA-xg4h-6gfc-h4m8: read access to one key does not grant access to later keys", () => {
    const users = withAlice([READ_OPEN]);
    const rangeUpTo = (rangeEnd: string) => ({ key: text("open"), rangeEnd: text(rangeEnd) });
    const { authorization } = users;
    expect(() => authorization.checkRange(users.as("alice"), rangeUpTo(""))).not.toThrow();
    for (const end of ["\0", "p", "zzz"]) {
      expect(() => authorization.checkRange(users.as("alice"), rangeUpTo(end))).toThrow(
        "permission denied",
      );
    }
  });

  it("CVE-2023-32082: lists a lease's keys only for users who may read them", () => {
    const users = withAlice([READ_OPEN]);
    const { authorization } = users;
    expect(() => authorization.checkReadable(users.as("alice"), ["open"])).not.toThrow();
    expect(() => authorization.checkReadable(users.as("alice"), ["open", "secret"])).toThrow(
      "permission denied",
    );
  });

  it("shows a user's details only to that user and to root, never to anonymous callers", () => {
    const users = withAlice([]);
    const { authorization } = users;
    const see = (requester: Requester | undefined, name: string) => () =>
      authorization.checkUserVisible(requester, name);
    expect(see(users.as("alice"), "alice")).not.toThrow();
    expect(see(users.as("root"), "alice")).not.toThrow();
    expect(see(users.as("alice"), "root")).toThrow("permission denied");
    expect(see(undefined, "alice")).toThrow("user name is empty");
    expect(see(undefined, "")).toThrow("user name is empty");
  });

  it("rejects a permission without a key before looking up its role, as etcd does", () => {
    const users = new AuthFixture();
    const perm = { permType: PermissionType.READ, key: text("b"), rangeEnd: text("a") };
    const value = AuthRoleGrantPermissionRequest.create({ name: "nobody", perm });
    expect(() => users.change({ kind: "roleGrantPermission", value })).toThrow(
      "invalid auth management",
    );
  });

  it("makes the same decisions as a simple list of grants, for any users, ranges and requests", async () => {
    const key = fc.constantFrom("a", "b", "c", "d", "e");
    const end = fc.constantFrom("", "b", "c", "d", "e", "f", "\0");
    const grant = fc.record({ type: fc.nat(2), key, end });
    const request = fc.record({
      key,
      end,
      kind: fc.constantFrom("range", "put", "deleteRange"),
      prevKv: fc.boolean(),
    });
    await fc.assert(
      fc.property(fc.array(grant, { maxLength: 5 }), fc.array(request), (grants, requests) => {
        // Granting the same range again replaces its permission type.
        const valid = [
          ...new Map(
            grants
              .filter((one) => one.end === "" || one.end === "\0" || one.end > one.key)
              .map((one) => [`${one.key} ${one.end}`, one]),
          ).values(),
        ];
        const users = withAlice(valid);
        for (const asked of requests) {
          const isAllowed = modelAllows(valid, asked);
          expect({ asked, isAllowed: storeAllows(users, asked) }).toEqual({ asked, isAllowed });
        }
      }),
      { numRuns: 200 },
    );
  });
});

interface PlainRequest {
  readonly key: string;
  readonly end: string;
  readonly kind: string;
  readonly prevKv: boolean;
}

/**
 * Lists the keys of a range: `a` is the key itself, and `a…` stands for all longer keys that begin
 * with it. An empty range counts as its start key.
 */
function keysInRange({ key, end }: { readonly key: string; readonly end: string }): string[] {
  if (end === "") return [key];
  const all = ["a", "b", "c", "d", "e", "f+"].flatMap((one) => [one, `${one}…`]);
  const found = all.filter((one) => one >= key && (end === "\0" || one < end));
  return found.length === 0 ? [key] : found;
}

function modelAllows(grants: readonly Grant[], { kind, prevKv, key, end }: PlainRequest): boolean {
  const asked = keysInRange({ key, end: kind === "put" ? "" : end });
  const isOpen = (types: readonly number[]): boolean => {
    const open = new Set(grants.filter(({ type }) => types.includes(type)).flatMap(keysInRange));
    return asked.every((one) => open.has(one));
  };
  const isReadable = isOpen([PermissionType.READ, PermissionType.READWRITE]);
  if (kind === "range") return isReadable;
  return isOpen([PermissionType.WRITE, PermissionType.READWRITE]) && (!prevKv || isReadable);
}

function storeAllows(users: AuthFixture, { kind, prevKv, key, end }: PlainRequest): boolean {
  const range = { key: text(key), rangeEnd: text(end) };
  if (kind === "put") {
    return users.tryRequest("alice", { kind: "put", value: put({ at: key, prevKv }) }) === "ok";
  }
  if (kind === "deleteRange") {
    const value = DeleteRangeRequest.create({ ...range, prevKv });
    return users.tryRequest("alice", { kind: "deleteRange", value }) === "ok";
  }
  try {
    users.authorization.checkRange(users.as("alice"), range);
    return true;
  } catch (error) {
    if (error instanceof StoreError && error.code === "permissionDenied") return false;
    throw error;
  }
}
