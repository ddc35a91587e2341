/**
 * etcd's v3 discovery. Each new member writes `name=URL` below `/_etcd/registry/TOKEN/members` in
 * another store. The operator has put the number of members into `_config/size` beside it. The
 * first registrations, by their revision, form the cluster. So all members compute the same list,
 * even if too many register at once.
 */
import {
  type Clock,
  decodeUtf8,
  delay,
  encodeUtf8,
  errorText,
  type Logger,
  prefixEnd,
} from "@sagong/base";
import { createEtcdClient } from "../client/create-etcd-client.ts";
import type { EtcdClient } from "../client/etcd-client.ts";
import { type InitialMember, parseMembers } from "../config/flags/clustering.ts";
import type { DiscoveryService } from "../config/flags/discovery.ts";
import { readFlagFile } from "../config/read-flag-file.ts";
import type { StoreConfig } from "../config/store-config.ts";
import { deriveIdentity, idText } from "./identity.ts";

export interface RegistrationDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly signal?: AbortSignal | undefined;
}

/** Time between two looks at the registrations. */
const POLL_MS = 250;
/** Time until a failed request is retried. */
const RETRY_MS = 2_000;

/** The registrations cannot lead to a cluster with this member, so a retry is useless. */
class RegistrationError extends Error {
  override readonly name: string = "RegistrationError";
}

/** Waits until all members have registered, and returns them. Only `signal` limits the wait. */
export async function registerMember(
  config: StoreConfig,
  service: DiscoveryService,
  { clock, logger, signal }: RegistrationDependencies,
): Promise<readonly InitialMember[]> {
  const client = connect(service, clock);
  const options = { signal, timeoutMs: service.requestTimeoutMs };
  let loggedCount = 0;
  try {
    for (;;) {
      const found = await readOrRegister(client, { config, service, options }).catch(
        (error: unknown) => {
          signal?.throwIfAborted();
          if (error instanceof RegistrationError) throw error;
          logger.warn("failed to ask the discovery service", { error: errorText(error) });
          return undefined;
        },
      );
      if (found && found.entries.length === found.size) return parseMembers(found.entries.join());
      if (found && found.entries.length !== loggedCount) {
        loggedCount = found.entries.length;
        logger.info("waiting for members to register", { found: loggedCount, size: found.size });
      }
      await delay(clock, found ? POLL_MS : RETRY_MS, signal);
    }
  } finally {
    await client.close();
  }
}

interface Attempt {
  readonly config: StoreConfig;
  readonly service: DiscoveryService;
  readonly options: { readonly signal: AbortSignal | undefined; readonly timeoutMs: number };
}

interface Registrations {
  readonly size: number;
  /** The oldest registrations, at most `size`. Each has the form of `--initial-cluster`. */
  readonly entries: readonly string[];
}

/** Registers this member if it is missing and the cluster has room. */
async function readOrRegister(client: EtcdClient, attempt: Attempt): Promise<Registrations> {
  const { config, service, options } = attempt;
  const self = { name: config.name, peerUrls: config.initialAdvertisePeerUrls.toSorted() };
  const entry = self.peerUrls.map((url) => `${self.name}=${url}`).join();
  const found = await readRegistrations(client, attempt);
  if (found.entries.includes(entry)) return found;
  if (found.entries.length === found.size) {
    throw new RegistrationError(
      `discovery: cluster is full: --discovery-token ${service.token} belongs to ` +
        `${found.entries.join()}, expected a free place for ${entry}; use a new token for a new cluster`,
    );
  }
  const { memberId } = deriveIdentity({ ...config, initialCluster: [self] });
  const key = encodeUtf8(`${prefixOf(service)}/members/${idText(memberId)}`);
  await client.put({ key, value: encodeUtf8(entry) }, options);
  // The next look shows whether this member was in time.
  return found;
}

async function readRegistrations(
  client: EtcdClient,
  { service, options }: Attempt,
): Promise<Registrations> {
  const sizeKey = `${prefixOf(service)}/_config/size`;
  const [setting] = (await client.range({ key: encodeUtf8(sizeKey) }, options)).kvs;
  const text = setting && decodeUtf8(setting.value);
  if (text === undefined || !/^[1-9]\d*$/.test(text)) {
    const value = text === undefined ? "missing" : JSON.stringify(text);
    throw new RegistrationError(
      `discovery: ${sizeKey} is ${value}, expected the number of members`,
    );
  }
  const size = Number(text);
  const key = encodeUtf8(`${prefixOf(service)}/members/`);
  const { kvs } = await client.range({ key, rangeEnd: prefixEnd(key) }, options);
  const oldest = kvs.toSorted((a, b) => a.createRevision - b.createRevision).slice(0, size);
  return { size, entries: oldest.map(({ value }) => decodeUtf8(value).trim()) };
}

function prefixOf({ token }: DiscoveryService): string {
  return `/_etcd/registry/${token}`;
}

function connect(service: DiscoveryService, clock: Clock): EtcdClient {
  const tls = {
    ca: readFlagFile("--discovery-cacert", service.caFile),
    cert: readFlagFile("--discovery-cert", service.certFile),
    key: readFlagFile("--discovery-key", service.keyFile),
    skipsVerification: service.skipsVerification,
  };
  return createEtcdClient({ endpoints: service.urls, user: service.user, tls }, { clock });
}
