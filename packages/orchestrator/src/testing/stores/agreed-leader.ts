/** One member's report on the leader. */
export interface LeaderView {
  readonly id: bigint;
  readonly leader: bigint | undefined;
  readonly term: number;
}

/**
 * Returns the index of the member that leads, and that `needed` members follow in the newest term,
 * itself included. A view is undefined if its member does not answer.
 */
export function findAgreedLeader(
  views: readonly (LeaderView | undefined)[],
  needed: number,
): number | undefined {
  const term = Math.max(...views.map((view) => view?.term ?? 0));
  const index = views.findIndex((view) => view?.term === term && view.leader === view.id);
  if (index < 0) return undefined;
  const followers = views.filter((view) => view?.term === term && view.leader === views[index]?.id);
  return followers.length >= needed ? index : undefined;
}
