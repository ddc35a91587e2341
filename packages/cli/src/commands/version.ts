import {
  ETCD_API_VERSION,
  KUBERNETES_VERSION,
  SAGONG_COMMIT,
  SAGONG_SHORT_COMMIT,
  SAGONG_VERSION,
} from "@sagong/base";

/** The end of a version line. Scripts read the words before it by position. */
export const COMMIT_WORDS: string = `commit ${SAGONG_SHORT_COMMIT || "unknown"}`;

/** The output of `sagong version`. It ignores all arguments except `-o json`. */
export function versionText(args: readonly string[]): string {
  if (!/(?:^| )(?:-o[ =]?|--output[ =])json(?: |$)/.test(args.join(" ")))
    return `sagong ${SAGONG_VERSION} (Kubernetes ${KUBERNETES_VERSION}, etcd API ${ETCD_API_VERSION}) ${COMMIT_WORDS}\n`;
  const versions = {
    sagong: SAGONG_VERSION,
    kubernetes: KUBERNETES_VERSION,
    etcdApi: ETCD_API_VERSION,
    commit: SAGONG_COMMIT,
  };
  return `${JSON.stringify(versions, undefined, 4)}\n`;
}
