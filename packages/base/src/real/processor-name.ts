import { arch } from "node:os";

/** Go's names for processors that Node names differently. */
const GO_NAMES: Readonly<Record<string, string>> = {
  x64: "amd64",
  ia32: "386",
  ppc64: "ppc64le",
};

/** The processor of this machine as Kubernetes and container images name it, such as `amd64`. */
export function architectureName(name: string = arch()): string {
  return GO_NAMES[name] ?? name;
}
