import { readFileSync } from "node:fs";
import { loadSchema } from "@sagong/api/load-schema";
import { errorText } from "@sagong/base";
import { decodeText } from "@sagong/base/text-file";
import { ObjectError } from "@sagong/client/objects";
import { readSchedulerConfiguration, type SchedulerSettings } from "./read-configuration.ts";

/**
 * Reads a KubeSchedulerConfiguration file. Throws `ObjectError` with the file name in its message.
 */
export function loadSchedulerConfiguration(path: string): SchedulerSettings {
  let bytes: Uint8Array;
  try {
    bytes = readFileSync(path);
  } catch (error) {
    throw new ObjectError(`cannot read ${path}: ${errorText(error)}`);
  }
  const kubernetes = loadSchema();
  const text = decodeText(bytes, path, { ErrorType: ObjectError });
  return readSchedulerConfiguration(text, { source: path, kubernetes });
}
