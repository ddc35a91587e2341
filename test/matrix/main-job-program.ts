/** Runs the main job inside a test machine. Arguments: the cluster's folder, and the image of the pods. */
import { runMainJob } from "../support/main-job.ts";

const [dataDir = "", image] = process.argv.slice(2);
const kubeconfig = `${dataDir}/kubeconfig`;
const endpoints = [2379, 2479, 2579].map((port) => `127.0.0.1:${port}`);
await runMainJob({ dataDir, kubeconfig, endpoints }, image);
