// @ts-check
/** `npm run bench -- NAME [flags]`: runs the benchmark `bench/NAME.mjs`. */
import { runNamedScript } from "./lib/run-named.mjs";

await runNamedScript("bench", {
  store: "the store beside etcd",
  size: "start time and memory of a store member with millions of keys (Linux)",
  "large-requests": "whether a request over a million keys can hold up the store",
  client: "our client beside the npm package etcd3, on the same store",
  growth: "whether a store grows during an hour of overwrites",
  api: "the API server with writes, gets, lists and watches of many clients",
  limits: "whether one large or costly request can hold up the API server",
  history: "the space, memory and compaction time that a day of history costs",
  schedule: "pods that get a node per second, on thousands of simulated nodes",
  rollout: "the cost of a rolling update of 1,000 pods, in virtual time",
  scale: "a whole cluster with 5,000 simulated nodes and 150,000 pods (Linux)",
  start: "the time from nothing to a running pod, and the idle memory",
  envtest: "the start of the programs of `sagong envtest`, beside etcd and kube-apiserver (Linux)",
  dev: "a second start of a Compose project, beside podman-compose (Linux, root)",
  pods: "the time from an image to a running container, with each runtime (Linux, root)",
  network: "the cost of services and ingresses, and of endpoints that change (Linux, root)",
  console: "the web console with 50,000 pods that change: times, frames and memory",
  answers: "the CPU time of `why` and `plan` with 10,000 pods",
});
