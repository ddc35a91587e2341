/** The paths that kube-apiserver does not have. Each needs a row in docs/operate/access.md. Pure. */
export const OWN_PATHS = {
  at: "/sagong/at",
  changes: "/sagong/changes",
  history: "/sagong/history",
  transaction: "/sagong/transaction",
  usage: "/sagong/usage",
  join: "/join/control-plane",
} as const;

/**
 * Whether the path has one of Sagong's own prefixes but is not in `OWN_PATHS`. A request for such a
 * path reaches no handler.
 */
export function isUnlistedOwnPath(path: string): boolean {
  if (!path.startsWith("/sagong/") && !path.startsWith("/join/")) return false;
  return !Object.values(OWN_PATHS).some((own) => path === own || path.startsWith(`${own}/`));
}
