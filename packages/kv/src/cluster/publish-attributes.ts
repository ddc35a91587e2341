/** Publishes a member's name and client URLs to the cluster when the member starts. */
import { type Clock, errorText, type Logger, sleep } from "@sagong/base";
import type { MemberAttributes } from "../gen/store.js";
import type { Membership } from "./membership.js";

interface PublishOptions {
  readonly membership: Membership;
  readonly attributes: MemberAttributes;
  readonly propose: (attributes: MemberAttributes) => Promise<unknown>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

const RETRY_MS = 500;

/** Tries until the cluster knows this member's attributes or `signal` is aborted. Never rejects. */
export async function publishAttributes(options: PublishOptions): Promise<void> {
  const { membership, attributes, clock, logger, signal } = options;
  while (!signal.aborted && !membership.hasAttributes(attributes)) {
    try {
      await options.propose(attributes);
    } catch (error) {
      if (signal.aborted) return;
      logger.warn("failed to publish the client URLs", { error: errorText(error) });
      // The delay ends early only when the member closes, and the loop checks for that.
      await sleep(clock, RETRY_MS, signal);
    }
  }
  if (signal.aborted) return;
  // This is etcd's log message. Programs that start members wait for this line.
  logger.info("published local member to cluster through raft", {
    clientUrls: attributes.clientUrls.join(","),
  });
}
