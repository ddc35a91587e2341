// @ts-check
/**
 * Expected differences from kube-apiserver 1.34: rules that a later release has changed, and bugs
 * in kube-apiserver. Each pattern is matched against a line of the comparison: `VERSION RESOURCE
 * WAY FIELD = VALUE: ANSWER, ours ANSWER`.
 */

/** @type {readonly { readonly why: string, readonly explains: RegExp }[]} */
export const KNOWN_DIFFERENCES = [
  {
    why: "A driver may report another number of volumes for a node since 1.35 (KEP-4876).",
    explains:
      /^storage\.k8s\.io\/v1 csinodes \S+ spec\.drivers\.0\.allocatable.*: 422 spec\.drivers(?: (.*))?, ours (?:ok|422 \1)$/,
  },
  {
    why: "Names of services may begin with a digit since 1.36 (KEP-5311).",
    explains: /^\S+ ingresses \S+ \S+\.service\.name = "0": 422 \S+\.service\.name, ours ok$/,
  },
  {
    why: "An autoscaler may scale to 0 pods, as with Kubernetes' feature gate HPAScaleToZero.",
    explains:
      /^autoscaling\/v\d horizontalpodautoscalers \S+ spec\.minReplicas = 0: 422 spec\.metrics spec\.minReplicas, ours ok$/,
  },
  {
    why: "kube-apiserver does not check the range of node ports in a dry run.",
    explains:
      /^v1 services \S+ spec\.ports\.0\.nodePort = .*: ok, ours 422 spec\.ports\[0\]\.nodePort$/,
  },
  {
    why: "kube-apiserver takes an empty key for the new name of any label.",
    explains:
      /^v1 persistentvolumes \S+ spec\.nodeAffinity\S+\.key = .*: 422 (\S+\.key), ours 422 nodeAffinity \1$/,
  },
  {
    why: "kube-apiserver fails itself when it merges untyped data, and when it merges a port that is too large.",
    explains:
      /^(?:apps\/v1 controllerrevisions strategic-merge data\..*|v1 services strategic-merge spec\.ports\.0\.port = 65536): 500, ours/,
  },
  {
    why: "kube-apiserver keeps the lower 32 bits of a number that is too large for its field in a strategic merge patch.",
    explains: / strategic-merge \S+ = 2147483648: 422 .*, ours 422 patch$/,
  },
];
