// @ts-check
/** Tests that need another kind of machine, hosts outside the cluster, or a missing feature. */

export const EXCEPTIONS = [
  { tests: /^\[sig-windows\]/, reason: "It needs a node with Windows.", isLeftOut: true },
  {
    tests: /PrivilegedPod .*should enable privileged commands/,
    reason: "It creates a network device of the type dummy, which the test machine's kernel lacks.",
  },
  {
    tests: /^\[sig-instrumentation\] NativeHistograms /,
    reason:
      "Sagong lacks native histograms, which are beta in 1.37. It serves metrics only as text, with classic histograms.",
  },
  {
    tests:
      /DNS for the cluster \[Provider:GCE\]|on each replica with a private image|SSH should SSH to all nodes/,
    reason: "It needs a cloud's name server, private registry or SSH access.",
    isLeftOut: true,
  },
];
