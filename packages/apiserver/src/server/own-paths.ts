/** The paths that kube-apiserver does not have. Each needs a row in docs/operate/access.md. Pure. */
export const OWN_PATHS = {
  at: "/sagong/at",
  history: "/sagong/history",
  transaction: "/sagong/transaction",
  join: "/join/control-plane",
} as const;

/** Whether the path is in one of our folders, but not in the table. No handler gets such a request. */
export function isUnlistedOwnPath(path: string): boolean {
  if (!path.startsWith("/sagong/") && !path.startsWith("/join/")) return false;
  return !Object.values(OWN_PATHS).some((own) => path === own || path.startsWith(`${own}/`));
}
