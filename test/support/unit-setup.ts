/** vitest loads each setup file again for every test file, but its imports only once per worker. */
import { expect } from "vitest";
import "./equal-bytes.ts";
import "./patient-waits.ts";
import "./seeded-properties.ts";

// The trap loads much of Kubernetes, which would double the time of one test of the store.
if (!/\/packages\/(?:base|rpc|raft|kv)\//.test(expect.getState().testPath ?? ""))
  (await import("./trap-dropped-fields.ts")).trapDroppedFields();
