// @ts-check
// The storage tests of the wide suite that cannot run here, each with its reason.

export const EXCEPTIONS = [
  {
    tests:
      /\[sig-storage\] ((OCP )?CSI Volumes \[Driver: csi-hostpath|CSI Mock |MutableCSINodeAllocatableCount |Volume metrics )/,
    reason:
      "These tests install a CSI driver and its sidecars. Those images come from other projects, so they cannot be made from Kubernetes' source or from Debian's packages.",
    isLeftOut: true,
  },
  {
    tests: /\[sig-storage\] (In-tree Volumes \[Driver: nfs3?\]|PersistentVolumes NFS )/,
    reason:
      "These tests need the image of an NFS server, and a kernel with an NFS server and client.",
    isLeftOut: true,
  },
  {
    tests:
      /\[sig-storage\] (In-tree Volumes \[Driver: (azure-disk|azure-file|cinder|vsphere)\]|Dynamic Provisioning Invalid AWS KMS key )/,
    reason: "These tests need the disks of a cloud: AWS, Azure, OpenStack or vSphere.",
    isLeftOut: true,
  },
  {
    tests: /\[sig-storage\] Flexvolumes /,
    reason: "This test installs its driver over SSH, and the test machines have no SSH server.",
    isLeftOut: true,
  },
  {
    tests: /\[sig-node\] Mount propagation should propagate mounts within defined scopes/,
    reason:
      "After it has checked the mounts in the pods, this test looks for a process with the name kubelet. Sagong's node has another name.",
  },
];
