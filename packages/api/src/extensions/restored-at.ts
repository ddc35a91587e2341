/** On the namespace kube-system: the time of the cluster's last restore. */
export const RESTORED_AT = "sagong.dev/restored-at";
