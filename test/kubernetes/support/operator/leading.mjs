// @ts-check
/**
 * Leader election with a Lease, by the rules of client-go:
 * https://pkg.go.dev/k8s.io/client-go/tools/leaderelection
 */
import { setTimeout } from "node:timers/promises";

const namespace = "sites-system";
const name = "sites-operator";
const LEASE_SECONDS = 15;
const RETRY_MS = 500;

/**
 * @param {any} client the module
 * @param {any} config
 * @param {string} holderIdentity
 */
export function runLeaderElection(client, config, holderIdentity) {
  const api = config.makeApiClient(client.CoordinationV1Api);
  /** @type {any} as it was last written by this replica */
  let held;
  let isOver = false;
  /**
   * The version of another holder's lease, and the time at which this replica first saw that
   * version.
   */
  let seen = { version: "", atMs: 0 };

  async function acquireLease() {
    const now = new client.V1MicroTime();
    const spec = { holderIdentity, leaseDurationSeconds: LEASE_SECONDS, renewTime: now };
    const lease = await api.readNamespacedLease({ namespace, name }).catch(ignoreNotFound);
    if (!lease) {
      const body = { metadata: { name }, spec: { ...spec, acquireTime: now } };
      return api.createNamespacedLease({ namespace, body });
    }
    const { holderIdentity: holder } = lease.spec;
    const version = lease.metadata.resourceVersion;
    if (version !== seen.version) seen = { version, atMs: Date.now() };
    const isValid = Date.now() < seen.atMs + LEASE_SECONDS * 1_000;
    if (holder && holder !== holderIdentity && isValid) return undefined;
    const body = { ...lease, spec: { ...spec, acquireTime: now } };
    return api.replaceNamespacedLease({ namespace, name, body });
  }

  async function renew() {
    while (!isOver) {
      await setTimeout(RETRY_MS * 4);
      const body = { ...held, spec: { ...held.spec, renewTime: new client.V1MicroTime() } };
      if (!isOver) held = await api.replaceNamespacedLease({ namespace, name, body });
    }
  }

  const won = (async () => {
    while (!held) {
      held = await acquireLease().catch(ignoreConflict);
      if (!held) await setTimeout(RETRY_MS);
    }
    // A replica that cannot renew its lease is no longer the leader, and exits. Its container is
    // then restarted.
    void renew();
  })();

  return {
    won,
    /** Releases the lease, so that another replica can lead immediately. */
    async release() {
      isOver = true;
      if (!held) return;
      const lease = await api.readNamespacedLease({ namespace, name });
      const body = { ...lease, spec: { ...lease.spec, holderIdentity: "" } };
      await api.replaceNamespacedLease({ namespace, name, body });
    },
  };
}

/** @param {{ code?: number }} error */
function ignoreNotFound(error) {
  if (error.code !== 404) throw error;
}

/** @param {{ code?: number }} error */
function ignoreConflict(error) {
  if (error.code !== 409) throw error;
}
