import { silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import type { Channel } from "@sagong/rpc";
import { describe, expect, it, vi } from "vitest";
import { ExchangeAck } from "../gen/raft.ts";
import { PeerLink } from "./peer-link.ts";

describe("PeerLink", () => {
  it("cancels a stream's probe call when the stream ends, even after repeated breaks", async () => {
    let streams = 0;
    let probes = 0;
    const channel = {
      duplex: () => {
        streams++;
        const responses = (async function* () {
          yield ExchangeAck.create();
        })();
        return { send: () => Promise.resolve(), responses, cancel: () => {} };
      },
      // This peer answers slowly.
      unary: (_method: unknown, _request: unknown, { signal }: { readonly signal: AbortSignal }) =>
        new Promise((_resolve, reject) => {
          probes++;
          signal.addEventListener("abort", () => {
            probes--;
            reject(new Error("cancelled"));
          });
        }),
      close: () => Promise.resolve(),
    };
    const link = new PeerLink(
      {
        clusterId: 9n,
        self: { nodeId: 1n, url: "" },
        peer: 2n,
        connect: () => channel as unknown as Channel, // The part of a channel that a link uses.
      },
      {
        clock: realClock(),
        logger: silentLogger,
        onUnreachable: () => {},
        onReachable: () => {},
        onRemoved: () => {},
        onRoundTrip: () => {},
      },
    );
    await vi.waitFor(() => expect(streams).toBeGreaterThan(10));
    expect(probes).toBeLessThanOrEqual(1);
    await link.close();
    expect(probes).toBe(0);
  });
});
