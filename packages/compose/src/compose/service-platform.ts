/** Converts `platform` to labels that a node must have. Pure. */
import type { Fields } from "../source/fields.ts";
import type { LiveSettings } from "./compose-context.ts";

/** Maps Docker's architecture names to Kubernetes' names. */
const ARCHITECTURES: ReadonlyMap<string, string> = new Map([
  ...["amd64", "arm64", "arm", "386", "ppc64le", "riscv64", "s390x"].map(
    (name) => [name, name] as const,
  ),
  ["x86_64", "amd64"],
  ["x86-64", "amd64"],
  ["aarch64", "arm64"],
  ["armhf", "arm"],
  ["armel", "arm"],
  ["i386", "386"],
]);
/** Variants that a node pulls by default. */
const USUAL_VARIANT = /^(?:amd64\/v1|arm64\/v?8|arm\/v?7)$/;

export function platformLabels(
  service: Fields,
  live: LiveSettings | undefined,
): Readonly<Record<string, string>> {
  const text = service.text("platform")?.toLowerCase() ?? "";
  if (text === "") return {};
  const lose = (why: string): void => service.remarks.addWarning(service.at("platform"), why);
  const parts = text.split("/");
  const [system, machine, variant] = ARCHITECTURES.has(text) ? ["linux", text] : parts;
  const architecture = ARCHITECTURES.get(machine ?? "");
  const isKnown = system === "linux" || (system === "windows" && !live);
  if (!isKnown || (machine !== undefined && architecture === undefined)) {
    lose(`no node runs ${text}, so the node's own platform is used`);
    return {};
  }
  const systemLabel = system === "linux" ? {} : { "kubernetes.io/os": system };
  if (architecture === undefined) return systemLabel;
  if (live?.architecture !== undefined && live.architecture !== architecture) {
    lose(`${text} is not emulated: the image for ${live.architecture} is used`);
    return {};
  }
  if (variant !== undefined && !USUAL_VARIANT.test(`${architecture}/${variant}`))
    lose(`the variant ${variant} is ignored: the node chooses it`);
  return { ...systemLabel, "kubernetes.io/arch": architecture };
}
