/**
 * Reads the environment variables that devices add to a container from their drivers' specs
 * (Container Device Interface). Mounts in these specs are ignored, because processes find device
 * nodes and libraries at their usual paths on the machine.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseKubernetesYaml } from "@sagong/api/codec";
import { errorText } from "@sagong/base";
import { RuntimeError } from "../runtime/runtime.ts";

/** CDI's default folders. Later folders take precedence. */
export const CDI_FOLDERS: readonly string[] = ["/etc/cdi", "/var/run/cdi"];

interface CdiContainerEdits {
  /** Entries of the form `NAME=value`. */
  readonly env?: readonly string[];
}

interface CdiSpec {
  /** The kind in the form `vendor.com/class`. */
  readonly kind?: string;
  readonly devices?: readonly {
    readonly name?: string;
    readonly containerEdits?: CdiContainerEdits;
  }[];
  readonly containerEdits?: CdiContainerEdits;
}

/**
 * Returns the variables for the given devices. Throws `RuntimeError` if no spec describes one of
 * the devices.
 */
export function cdiVariables(
  ids: readonly string[],
  folders: readonly string[],
): Readonly<Record<string, string>> {
  if (ids.length === 0) return {};
  const specifications = folders.toReversed().flatMap(readCdiSpecs);
  const left = new Set(ids);
  const edits: CdiContainerEdits[] = [];
  for (const { kind, devices = [], containerEdits = {} } of specifications) {
    const own = devices.filter(({ name }) => left.delete(`${kind}=${name}`));
    if (own.length > 0) edits.push(containerEdits);
    edits.push(...own.map((device) => device.containerEdits ?? {}));
  }
  if (left.size > 0) {
    const why = `CDI device injection failed: unresolvable CDI devices ${[...left].join(", ")}`;
    throw new RuntimeError("CreateContainerError", why);
  }
  return Object.fromEntries(
    edits
      .flatMap(({ env = [] }) => env)
      .map((text) => {
        const at = text.indexOf("=");
        return at < 0 ? [text, ""] : [text.slice(0, at), text.slice(at + 1)];
      }),
  );
}

function readCdiSpecs(folder: string): readonly CdiSpec[] {
  if (!existsSync(folder)) return [];
  const names = readdirSync(folder).filter((name) => /\.(json|yaml)$/.test(name));
  return names.map((name) => {
    const path = join(folder, name);
    try {
      // CDI defines the type. JSON files are valid YAML.
      return (parseKubernetesYaml(readFileSync(path, "utf8")) ?? {}) as CdiSpec;
    } catch (error) {
      const why = `CDI device injection failed: cannot read ${path}: ${errorText(error)}`;
      throw new RuntimeError("CreateContainerError", why);
    }
  });
}
