// @ts-check
/** `npm run bench -- NAME [flags]`: runs the benchmark `bench/NAME.mjs`. */
import { runNamedScript } from "./lib/run-named.mjs";

await runNamedScript("bench", {
  store: "the store beside etcd",
  client: "the store's client beside npm's etcd3, and its recovery from faults",
  size: "start time and memory of a store member with millions of keys (Linux)",
  "large-requests": "whether a request over a million keys can hold up the store",
  api: "the API server with writes, gets, lists and watches of many clients",
  limits: "whether one large or costly request can hold up the API server",
  scale: "a whole cluster with 5,000 simulated nodes and 150,000 pods (Linux)",
  start: "the time from nothing to a running pod, and the idle memory",
  network: "the cost of services and ingresses, and of endpoints that change (Linux, root)",
  answers: "the CPU time of `why` and `plan` with 10,000 pods",
});
