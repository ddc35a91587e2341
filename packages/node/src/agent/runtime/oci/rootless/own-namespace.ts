/** Adapts containers to the user namespace of this agent. */
import { existsSync, realpathSync } from "node:fs";
import { readIdMaps, readMountInfo } from "@sagong/base/real";
import type { RuntimeSpec } from "../spec/runtime-spec.ts";
import { adaptToUserNamespace } from "./fit-spec.ts";
import { lockedOptions } from "./locked-options.ts";

/** Returns the configuration unchanged if the agent is root of the machine. Throws `RuntimeError`. */
export function adaptToAgentNamespace(spec: RuntimeSpec): RuntimeSpec {
  const ids = readIdMaps();
  if (!ids) return spec;
  const mountInfo = readMountInfo();
  const resolveLinks = (path: string): string => (existsSync(path) ? realpathSync(path) : path);
  return adaptToUserNamespace(spec, {
    ids,
    lockedOptions: (path) => lockedOptions(resolveLinks(path), mountInfo),
  });
}
