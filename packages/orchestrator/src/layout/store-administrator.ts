import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Clock } from "@sagong/base";
import { STORE_CERTIFICATES } from "@sagong/client/pki";
import { createEtcdClient, type EtcdClient } from "@sagong/kv/client";

/** The certificates with which an administrator connects to the store of a cluster's folder. */
export function storeAdministrator(storePkiDir: string): {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
} {
  const read = (file: string): string => readFileSync(join(storePkiDir, file), "utf8");
  const { admin } = STORE_CERTIFICATES;
  return { ca: read("ca.crt"), cert: read(`${admin}.crt`), key: read(`${admin}.key`) };
}

/** Timeouts per endpoint. A machine that is off does not refuse connections, so the next one is tried soon. */
const PATIENCE = { connectMs: 2_000, silenceMs: 2_000, answerMs: 2_000 };

/** Connects as the store's administrator, with the certificates in `storePkiDir`. */
export function connectGroup(
  endpoints: readonly string[],
  {
    storePkiDir,
    clock,
    patience = PATIENCE,
  }: {
    readonly storePkiDir: string;
    readonly clock: Clock;
    readonly patience?: typeof PATIENCE;
  },
): EtcdClient {
  const tls = storeAdministrator(storePkiDir);
  return createEtcdClient({ endpoints, tls, patience }, { clock });
}
