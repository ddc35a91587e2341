/** Sets up membership changes and the publishing of this member's client URLs. */
import { DEFAULT_RULES } from "../cluster/check-reconfiguration.ts";
import { MemberChanges } from "../cluster/member-changes.ts";
import type { PeerChannels } from "../cluster/peer-channels.ts";
import { publishAttributes } from "../cluster/publish-attributes.ts";
import type { MemberChange } from "../gen/store.ts";
import type { Consensus } from "./open-consensus.ts";
import type { HeaderFactory } from "./response-headers.ts";
import type { MemberContext } from "./surroundings.ts";

export interface MembershipPart {
  readonly changes: MemberChanges;
  /** Called when the log has changed the cluster's members. */
  onApplied(changes: readonly MemberChange[]): void;
  /** Publishes this member's client URLs as soon as there is a leader. Call it only once. */
  publish(clientUrls: readonly string[]): void;
  /** Resolves when the cluster knows this member's client URLs. Never, if the member closes first. */
  readonly announced: Promise<void>;
  /** Stops membership changes. `published` resolves after `signal` was aborted. */
  close(): void;
  published(): Promise<void>;
}

export function openMembership(
  context: MemberContext,
  { log, timeoutMs }: Consensus,
  {
    channels,
    signal,
    header,
  }: {
    readonly channels: PeerChannels;
    readonly signal: AbortSignal;
    readonly header: HeaderFactory;
  },
): MembershipPart {
  const { config, identity, state, raft, clock, logger, random, onMembers } = context;
  const { membership } = state;
  const { memberId } = identity;
  const changes = new MemberChanges({
    memberId,
    raft,
    membership,
    rules: {
      isStrict: config.strictReconfigCheck ?? DEFAULT_RULES.isStrict,
      learnersMax: config.maxLearners ?? DEFAULT_RULES.learnersMax,
    },
    header: () => header(0), // The headers of etcd's Cluster responses contain no revision.
    channelTo: (id) => channels.to(id),
    clock,
    random,
    timeoutMs,
  });
  let published = Promise.resolve();
  let announce: (() => void) | undefined;
  return {
    changes,
    announced: new Promise((resolve) => {
      announce = resolve;
    }),
    onApplied: (made) => {
      changes.onApplied(made);
      onMembers();
    },
    publish: (clientUrls) => {
      published = publishAttributes({
        membership,
        attributes: { memberId, name: config.name, clientUrls, peerUrls: [] },
        propose: (attributes) => log.proposeOwn("memberAttributes", attributes),
        clock,
        logger,
        signal,
      }).then(() => (signal.aborted ? undefined : announce?.()));
    },
    close: () => changes.close(),
    published: () => published,
  };
}
