/** Sagong's own version, as in package.json. */
export const SAGONG_VERSION: string = "0.3.0"; // `npm run generate` writes it.
/** Commit that Sagong was built from. The build writes it (`scripts/build/stamp-commit.mjs`); empty outside a git checkout. */
export const SAGONG_COMMIT = "";
export const SAGONG_SHORT_COMMIT: string = SAGONG_COMMIT.slice(0, 9);
/** Version and commit as one semantic version, such as `1.2.3+5074c7942`. */
export const SAGONG_BUILD: string =
  SAGONG_VERSION + (SAGONG_SHORT_COMMIT && `+${SAGONG_SHORT_COMMIT}`);
/**
 * The etcd version whose API and behaviour the store provides. Clients use it to choose features:
 * kube-apiserver refuses some features below 3.5.13, and clientv3 parses it as semver.
 */
export const ETCD_API_VERSION = "3.6.0";
/** The version of Kubernetes whose API and behaviour the API server provides. */
export const KUBERNETES_VERSION = "1.37.0";
/** The oldest version of Node that Sagong supports. */
export const NODE_MAJOR_MIN = 26;
