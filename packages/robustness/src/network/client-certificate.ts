/** The names in clients' certificates. The store only uses them while authentication is enabled. */
import type { PeerIdentity } from "@sagong/rpc";

export const ROOT = "root";
/**
 * All clients whose names have this prefix act as one user. That user has only the permissions that
 * root grants.
 */
export const GUEST = "guest";

export function certificateOf(client: string): PeerIdentity {
  return { commonName: client.startsWith(GUEST) ? GUEST : ROOT, organizations: [] };
}
