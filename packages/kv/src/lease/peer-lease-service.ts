/**
 * Lease requests between members. Only the leader knows the remaining time of a lease. If a client
 * asks another member to renew a lease or for its remaining time, that member asks the leader over
 * the peer port. The messages are etcd's own. The service is ours, because etcd uses plain HTTP for
 * this.
 */
import {
  type Channel,
  implement,
  type MethodDescriptor,
  type ServiceImplementation,
} from "@sagong/rpc";
import {
  LeaseKeepAliveRequest,
  LeaseKeepAliveResponse,
  LeaseTimeToLiveRequest,
  LeaseTimeToLiveResponse,
} from "../gen/rpc.ts";

const PeerLeaseService: {
  readonly name: string;
  readonly methods: {
    readonly renew: MethodDescriptor<LeaseKeepAliveRequest, LeaseKeepAliveResponse, "unary">;
    readonly timeToLive: MethodDescriptor<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse, "unary">;
  };
} = {
  name: "sagong.store.PeerLease",
  methods: {
    renew: {
      path: "/sagong.store.PeerLease/Renew",
      kind: "unary",
      request: LeaseKeepAliveRequest,
      response: LeaseKeepAliveResponse,
    },
    timeToLive: {
      path: "/sagong.store.PeerLease/TimeToLive",
      kind: "unary",
      request: LeaseTimeToLiveRequest,
      response: LeaseTimeToLiveResponse,
    },
  },
};

/**
 * The requests that followers send to the leader. Over the network, refusals are `RpcError`s.
 * Renewals are frequent, so a lease that is known locally is renewed synchronously.
 */
export interface PeerLeases {
  renew(request: LeaseKeepAliveRequest): LeaseKeepAliveResponse | Promise<LeaseKeepAliveResponse>;
  timesOf(request: LeaseTimeToLiveRequest): Promise<LeaseTimeToLiveResponse>;
}

export function createPeerLeaseService(leases: PeerLeases): ServiceImplementation {
  return implement(PeerLeaseService, {
    renew: (request) => leases.renew(request),
    timeToLive: (request) => leases.timesOf(request),
  });
}

/**
 * `channel` leads to the peer port of the other member. `keysTimeoutMs` applies to answers with a
 * lease's keys, which may take seconds on a slow link.
 */
export function createPeerLeaseClient(
  channel: Channel,
  { timeoutMs, keysTimeoutMs }: { readonly timeoutMs: number; readonly keysTimeoutMs: number },
): PeerLeases {
  const { renew, timeToLive } = PeerLeaseService.methods;
  return {
    renew: (request) => channel.unary(renew, request, { timeoutMs }),
    timesOf: (request) =>
      channel.unary(timeToLive, request, { timeoutMs: request.keys ? keysTimeoutMs : timeoutMs }),
  };
}
