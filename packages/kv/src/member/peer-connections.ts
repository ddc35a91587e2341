/**
 * Connects to peers over the network. Also finds this member's identity, which in some cases only
 * the peers know.
 */
import type { Clock, Logger } from "@sagong/base";
import { type PeerCheck, RpcTransport } from "@sagong/raft";
import { type Channel, createChannel } from "@sagong/rpc";
import { forceNewCluster } from "../backup/force-new-cluster.ts";
import { hasIdentity, identityOf } from "../cluster/data-dir.ts";
import {
  createJoiningMemberService,
  findExistingCluster,
} from "../cluster/find-existing-cluster.ts";
import type { ClusterIdentity, MemberIdentity } from "../cluster/identity.ts";
import type { StoreConfig } from "../config/store-config.ts";
import type { MemberDisk } from "../disk/member-disk.ts";
import type { OpenTls } from "../tls/open-tls.ts";
import { listen } from "./listen-on-urls.ts";

interface PeerTransportOptions {
  readonly config: StoreConfig;
  /** Undefined if members connect without TLS. */
  readonly tls: OpenTls | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly routePeer?: ((url: string) => string) | undefined;
}

/** Returns undefined if the member has no address. */
export function connectPeer(
  { peerUrls: [url] }: MemberIdentity,
  { config, tls, routePeer }: Pick<PeerTransportOptions, "config" | "tls" | "routePeer">,
): Channel | undefined {
  if (url === undefined) return undefined;
  const endpoint = routePeer?.(url) ?? url;
  const { transport } = config;
  return createChannel({ endpoint, transport, ...(tls ? { tls: tls.channel } : {}) });
}

export function createRaftTransport(
  { clusterId, memberId, members }: ClusterIdentity,
  { config, tls, clock, logger, routePeer }: PeerTransportOptions,
  check?: PeerCheck,
): RpcTransport {
  // checkStoreConfig guarantees that every member has a URL.
  const urlOf = (member: MemberIdentity | undefined): string => member?.peerUrls[0] ?? "";
  return new RpcTransport(
    {
      clusterId,
      nodeId: memberId,
      url: urlOf(members.find(({ id }) => id === memberId)),
      peers: members
        .filter(({ id }) => id !== memberId)
        .map((member) => ({ nodeId: member.id, url: urlOf(member) })),
      transport: config.transport,
      check,
      ...(tls ? { tls: tls.channel } : {}),
    },
    { clock, logger, routePeer },
  );
}

/**
 * Determines the member's identity. In an existing cluster, the other members know the identity of a
 * member without data.
 */
export async function findIdentity(
  disk: MemberDisk,
  options: PeerTransportOptions & { readonly signal: AbortSignal | undefined },
): Promise<ClusterIdentity> {
  const { config, tls, clock, logger, signal } = options;
  if (config.forceNewCluster) await forceNewCluster(disk, { config, clock, logger });
  if (config.initialClusterState !== "existing" || (await hasIdentity(disk))) {
    return identityOf(config, disk);
  }
  const asking = await listen({
    transport: config.transport,
    urls: config.listenPeerUrls,
    tls: tls?.server,
    flag: "listen-peer-urls",
    services: [createJoiningMemberService(config)],
    maxRequestBytes: config.maxRequestBytes,
  });
  try {
    return await findExistingCluster(config, {
      connectPeer: (peer) => connectPeer(peer, options),
      clock,
      logger,
      signal,
    });
  } finally {
    await asking.close(0);
  }
}
