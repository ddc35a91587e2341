/**
 * Metrics of the traffic with clients and peers, with etcd's names. Values are read when the
 * metrics are requested.
 */
import { exponentialBuckets, type Labels, type MetricsRegistry } from "@sagong/base";
import type { PeerTraffic } from "@sagong/raft";
import type { Traffic } from "@sagong/rpc";
import { idText } from "../cluster/identity.ts";

interface NetworkReadings {
  readonly memberId: bigint;
  /** Traffic on the client port, including everything on its connections. */
  readonly clients: () => Traffic;
  /** Traffic that peers have sent to this member. */
  readonly peers: () => Traffic;
  readonly sentToPeers: () => readonly PeerTraffic[];
}

/** Returns a function that records the round-trip time of a call to a peer, in seconds. */
export function registerNetworkMetrics(
  registry: MetricsRegistry,
  readings: NetworkReadings,
): (peer: bigint, seconds: number) => void {
  const { memberId, clients, peers, sentToPeers } = readings;
  const total = (name: string, help: string, value: () => number): void =>
    registry.read({ name: `etcd_network_${name}`, help, kind: "counter" }, value);
  total(
    "client_grpc_received_bytes_total",
    "The total number of bytes received from grpc clients.",
    () => clients().receivedBytes,
  );
  total(
    "client_grpc_sent_bytes_total",
    "The total number of bytes sent to grpc clients.",
    () => clients().sentBytes,
  );
  total(
    "peer_received_bytes_total",
    "The total number of bytes received from peers.",
    () => peers().receivedBytes,
  );
  const each = (
    [name, help, kind]: readonly [string, string, "counter" | "gauge"],
    value: (traffic: PeerTraffic) => readonly [Labels, number],
  ): void =>
    registry.registerMultiCallback({ name: `etcd_network_${name}`, help, kind }, () =>
      sentToPeers().map(value),
    );
  each(
    ["peer_sent_bytes_total", "The total number of bytes sent to peers.", "counter"],
    ({ peer, bytes }) => [{ To: idText(peer) }, bytes],
  );
  each(
    ["peer_sent_failures_total", "The total number of send failures from peers.", "counter"],
    ({ peer, failures }) => [{ To: idText(peer) }, failures],
  );
  each(
    ["active_peers", "The current number of active peer connections.", "gauge"],
    ({ peer, isConnected }) => [
      { Local: idText(memberId), Remote: idText(peer) },
      Number(isConnected),
    ],
  );
  each(
    ["disconnected_peers_total", "Connections to peers that have ended.", "counter"],
    ({ peer, disconnects }) => [{ Local: idText(memberId), Remote: idText(peer) }, disconnects],
  );
  const roundTrips = {
    name: "etcd_network_peer_round_trip_time_seconds",
    help: "Round-Trip-Time histogram between peers",
    buckets: exponentialBuckets(0.0001, 2, 16),
  };
  return (peer, seconds) => registry.histogram(roundTrips, { To: idText(peer) }).observe(seconds);
}
