/** Runs the command in the arguments with the addresses of a new cluster. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { startCluster } from "sagong/testing";

const [program, ...words] = process.argv.slice(2);
const cluster = await startCluster({ nodes: 0 });
const addresses = [cluster.kubeconfig, cluster.etcdEndpoints[0]];
[process.exitCode] = await once(
  spawn(program, [...words, ...addresses], { stdio: "inherit" }),
  "exit",
);
await cluster.stop();
