/** The program of the worker thread (worker-job-thread.ts). */
import { parentPort, workerData } from "node:worker_threads";
import { loadNativeCrc32c } from "@sagong/base/real";
import { JobHost, type JobRequest } from "../mvcc/job-host.ts";

loadNativeCrc32c(); // The main thread has logged it if the library is missing.
const host = new JobHost(workerData);
parentPort?.on("message", (request: JobRequest) => {
  const reply = host.answer(request);
  // Each chunk has an ordinary buffer of its own.
  const moved = "output" in reply ? reply.output.map(({ buffer }) => buffer as ArrayBuffer) : [];
  parentPort?.postMessage(reply, moved);
});
