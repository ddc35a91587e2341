// @ts-check
/** `npm run verify -- NAME [flags]`: runs the long check `verify/NAME.mjs`. */
import { runNamedScript } from "./lib/run-named.mjs";

await runNamedScript("verify", {
  release: "all checks of a release on one commit, with a table of the results",
  simulate: "the store in virtual time, with faults",
  "simulate-group": "Raft's core in groups whose members change",
  "simulate-space": "members that fill small disks and quotas, and their cure, in virtual time",
  "simulate-rollout": "the control plane in virtual time, with each kind of workload",
  "simulate-year": "generated histories of a deployed project, in virtual time",
  "simulate-mutants": "the simulator itself: it must find each known mistake",
  model: "a model of early commits, rejoining and repair: every state within bounds (needs spin)",
  journeys: "the system tests that are too slow for CI (Linux, root)",
  repetitions: "tests of the long suites with more versions of kubectl, rounds and seeds",
  flakes: "chosen tests many times, under load and shuffled, with a ranking of the failures",
  chaos: "real members with network, process, clock and disk faults (Linux, root)",
  disks: "real members on ext4 and XFS, with full disks and power cuts (Linux, root)",
  fuzz: "our parsers with generated and damaged input",
  "stress-port": "the store's port with floods, half-open connections and bad messages",
  "compare-charts": "charts and their examples on kube-apiserver and on ours (Linux, root)",
  "compare-compose": "generated or given Compose projects with docker-compose config and with us",
  "compare-etcd": "random calls on etcd and on our store, with restarts and restores",
  "compare-etcdctl": "generated histories of commands with etcdctl and with sagong kv",
  "move-from-etcd":
    "a running kube-apiserver moves from etcd to our store, with a writer and watchers",
  "replace-etcd":
    "kubelets replace kubeadm's etcd with our image, and kubeadm upgrades (Linux, root)",
  "compare-kubectl": "generated histories of apply, create and delete with kubectl and with us",
  "compare-kube-apiserver": "kube-apiserver and ours on one store: both read the same objects",
  "compare-podman": "the Compose projects of test/compose under Podman (Linux, root)",
  "compare-races": "many writers at once, and warnings, on kube-apiserver and on ours",
  "compare-validation": "unusual objects on kube-apiserver and on ours",
  "import-projects":
    "the manifests of a folder of Compose projects, with kubectl on both API servers",
  plan: "generated changes: the prediction of sagong plan against a real cluster (Linux)",
  conformance: "Kubernetes' own conformance tests (Linux, root)",
  matrix: "one scenario on many kinds of machines (Linux, root)",
  "matrix-vm": "the same scenario in a virtual machine with systemd (Debian, root)",
  arm64: "the store and a cluster on arm64, under qemu-user (Debian, root)",
  macos: "npm test, the README and the tour in an imitation of macOS (Debian, root)",
  "in-container": "sagong start and sagong dev with --in podman (Linux, root)",
  deploy:
    "sagong deploy to three servers, with load, failed releases and lost servers (Debian, root)",
  soak: "three machines under work and faults for hours: nothing is lost or grows (Debian, root)",
  "long-life": "a cluster on a fast clock renews each certificate and token (Debian, root)",
  artifacts:
    "two builds of the release, and the main job from package, git URL and archive (Linux)",
  "record-release": "records the interface of a release for the compatibility tests",
});
