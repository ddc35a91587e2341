/**
 * Holds a channel to each peer's peer port. A channel is opened on first use, and opened again if
 * the peer has moved.
 */
import { errorText, type Logger } from "@sagong/base";
import type { Channel } from "@sagong/rpc";
import type { MemberIdentity } from "./identity.ts";
import type { Membership } from "./membership.ts";

interface PeerChannelsOptions {
  readonly membership: Pick<Membership, "list">;
  readonly connectPeer: (peer: MemberIdentity) => Channel | undefined;
  readonly logger: Logger;
}

export class PeerChannels {
  readonly #options: PeerChannelsOptions;
  readonly #open = new Map<bigint, { readonly url: string; readonly channel: Channel }>();

  constructor(options: PeerChannelsOptions) {
    this.#options = options;
  }

  /** Returns undefined if `id` is not a member or has no address. */
  to(id: bigint): Channel | undefined {
    const { membership, connectPeer, logger } = this.#options;
    const member = membership.list().find((one) => one.id === id);
    const url = member?.peerUrls[0] ?? "";
    const known = this.#open.get(id);
    if (known?.url === url) return known.channel;
    known?.channel.close().catch((error: unknown) => {
      logger.warn("failed to close a channel to a peer", { error: errorText(error) });
    });
    this.#open.delete(id);
    const channel = member && connectPeer(member);
    if (channel) this.#open.set(id, { url, channel });
    return channel;
  }

  async close(): Promise<void> {
    await Promise.all([...this.#open.values()].map(({ channel }) => channel.close()));
  }
}
