/** Publishes a member's name and client URLs to the cluster when the member starts. */
import { type Clock, errorText, type Logger, sleep } from "@sagong/base";
import type { MemberAttributes } from "../gen/store.ts";
import type { Membership } from "./membership.ts";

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
  const isWanted = (): boolean => !signal.aborted && !membership.hasAttributes(attributes);
  // A delay ends early only when the member closes, and the loops check for that.
  const propose = async (): Promise<void> => {
    while (isWanted()) {
      try {
        await options.propose(attributes);
      } catch (error) {
        if (!isWanted()) return;
        logger.warn("failed to publish the client URLs", { error: errorText(error) });
        await sleep(clock, RETRY_MS, signal);
      }
    }
  };
  // If a snapshot brings the entry, its proposal gets no answer.
  const poll = async (): Promise<void> => {
    while (isWanted()) await sleep(clock, RETRY_MS, signal);
  };
  await Promise.race([propose(), poll()]);
  if (signal.aborted) return;
  // This is etcd's log message. Programs that start members wait for this line.
  logger.info("published local member to cluster through raft", {
    clientUrls: attributes.clientUrls.join(","),
  });
}
