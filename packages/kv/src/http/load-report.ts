/** The answer of `/debug/load`: the clients and key prefixes that have recently cost the member most. */
import { encodeUtf8 } from "@sagong/base";
import type { Access } from "../authentication/access.ts";
import type { Caller } from "../authentication/authenticator.ts";
import { StoreError } from "../errors/store-error.ts";
import type { Load } from "../fairness/load-table.ts";
import type { Fairness } from "../fairness/open-fairness.ts";
import { fromBinaryString } from "../mvcc/binary-string.ts";
import { printKey } from "../rpc/slow-request-log.ts";

export interface LoadReport {
  readonly seconds: number;
  readonly clients: readonly ({ readonly client: string } & Load)[];
  readonly prefixes: readonly ({ readonly prefix: string } & Load)[];
}

export interface LoadReportParts {
  readonly fairness: Fairness;
  readonly access: Access;
  /** Undefined if every caller may access all keys. */
  readonly guard: { keysForbiddenTo(caller: Caller): object | undefined } | undefined;
}

const ROWS_MAX = 20;

/** The report names keys and users, so it rejects with `StoreError` unless the caller may read all of them. */
export async function reportLoad(parts: LoadReportParts, caller: Caller): Promise<LoadReport> {
  const { auth, authenticator, authorization } = parts.access;
  if (parts.guard?.keysForbiddenTo(caller) || authenticator.isLockedOut(caller))
    throw new StoreError("permissionDenied");
  if (auth.isEnabled) {
    await authenticator.settle(caller);
    authorization.checkRoot(authenticator.requesterOf(caller));
  }
  const { seconds, clients, prefixes } = parts.fairness.clients.recentLoad(ROWS_MAX);
  return {
    seconds: Math.round(seconds),
    clients: clients.map(([name, load]) => ({
      client: printKey(encodeUtf8(name)),
      ...rounded(load),
    })),
    prefixes: prefixes.map(([prefix, load]) => ({
      prefix: printKey(fromBinaryString(prefix)),
      ...rounded(load),
    })),
  };
}

function rounded(load: Load): Load {
  return { ...load, busyMs: Math.round(load.busyMs) };
}
