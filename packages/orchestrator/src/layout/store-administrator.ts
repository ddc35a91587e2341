import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Clock } from "@sagong/base";
import { STORE_CERTIFICATES } from "@sagong/client/pki";
import { createEtcdClient, type EtcdClient } from "@sagong/kv/client";

/** Returns the certificates that an administrator uses to connect to a cluster's store. */
export function storeAdminCertificates(storePkiDir: string): {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
} {
  const read = (file: string): string => readFileSync(join(storePkiDir, file), "utf8");
  const { admin } = STORE_CERTIFICATES;
  return { ca: read("ca.crt"), cert: read(`${admin}.crt`), key: read(`${admin}.key`) };
}

/**
 * Timeouts per endpoint. They are short because a machine that is off never refuses the connection,
 * and the next endpoint should be tried soon.
 */
const TIMEOUTS = { connectMs: 2_000, silenceMs: 2_000, answerMs: 2_000 };

export interface StoreAccess {
  readonly storePkiDir: string;
  readonly clock: Clock;
  readonly patience?: typeof TIMEOUTS;
}

/** Connects as the store's administrator, with the certificates in `storePkiDir`. */
export function connectStoreAdmin(
  endpoints: readonly string[],
  { storePkiDir, clock, patience = TIMEOUTS }: StoreAccess,
): EtcdClient {
  const tls = storeAdminCertificates(storePkiDir);
  return createEtcdClient({ endpoints, tls, patience }, { clock });
}

/** Runs `work` with a connection as the store's administrator, and then closes the connection. */
export async function withStoreAdmin<T>(
  endpoints: readonly string[],
  access: StoreAccess,
  work: (store: EtcdClient) => Promise<T>,
): Promise<T> {
  const store = connectStoreAdmin(endpoints, access);
  try {
    return await work(store);
  } finally {
    await store.close();
  }
}
