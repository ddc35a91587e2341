/** Decides which folders without a named volume are claims. Pure. */
import { dataKey } from "../source/data-files.ts";
import { Fields } from "../source/fields.ts";
import { ImportError } from "../source/import-error.ts";
import { dnsLabel } from "../source/object-names.ts";
import type { Mount, Workload } from "../workload.ts";
import { entriesOf } from "./canonical-service.ts";
import type { ComposeContext } from "./compose-context.ts";
import { CLAIM_SIZE } from "./project-volumes.ts";

/** Gives the workload a claim for each of its `keptPaths`. An import keeps all anonymous volumes. */
export function withKeptVolumes(
  workload: Workload,
  service: Fields,
  { production, live, claims, imageVolumes }: ComposeContext,
): Workload {
  const { name, mounts, container, runs, replicas = 1 } = workload;
  const isImported = !production && !live && !service.flag("x-ephemeral");
  const targets = entriesOf(service, "volumes").flatMap((one) => one.text("target") ?? []);
  const declared = (isImported && imageVolumes?.(container.image ?? "")) || [];
  if (declared instanceof Error)
    service.remarks.addWarning(
      service.at("image"),
      `its VOLUME paths get no claims, because ${container.image} cannot be read: ${declared.message}. Pull or build it, and import again. To keep only named volumes, add x-ephemeral: true to the service`,
    );
  const paths = isImported
    ? anonymousPaths(mounts, targets, declared instanceof Error ? [] : declared)
    : (production?.keptPaths?.get(name) ?? []);
  if (isImported && runs === "on-every-node" && paths.length > 0)
    throw new ImportError(
      `${workload.path} is global, and Kubernetes has no claim per node for its anonymous volume ${paths.join(", ")}. To keep the files, mount a path of the nodes there. To discard them with each pod, add x-ephemeral: true to the service`,
    );
  const isPerPod = isImported && replicas > 1;
  const kept = paths.map((path): Mount => {
    // The claim of a named volume never has two dashes in a row.
    const claim = claims.take(`${name}--${dnsLabel(path, "root")}`, `${name} ${path}`);
    return {
      ...(mounts.find((one) => one.path === path) ?? {
        path,
        isReadOnly: false,
        copiesImage: true,
      }),
      storage: { kind: "claim", name: claim, size: CLAIM_SIZE, isExternal: false, isPerPod },
    };
  });
  return { ...workload, mounts: [...mounts.filter(({ path }) => !paths.includes(path)), ...kept] };
}

/**
 * Returns the listed anonymous volumes, and the image's `declared` ones. A `VOLUME` below a mount, or
 * below one of the service's other `targets`, keeps its data in that mount, as in `sagong dev`.
 */
export function anonymousPaths(
  mounts: readonly Mount[],
  targets: readonly string[],
  declared: readonly string[],
): readonly string[] {
  const covered = [...mounts.map(({ path }) => path), ...targets].map(withSlash);
  const own = [...new Set(declared.map(withSlash))].filter(
    (path) => path !== "/" && !covered.some((one) => path.startsWith(one)),
  );
  const listed = mounts.filter(isAnonymous).map(({ path }) => path);
  return [...listed, ...own.map((path) => path.slice(0, -1)).toSorted()];
}

const withSlash = (path: string): string => `/${path}/`.replaceAll(/\/(?:\.?\/)+/g, "/");

function isAnonymous({ storage }: Mount): boolean {
  const { emptyDir } = storage.kind === "direct" ? storage.volume : {};
  return emptyDir !== undefined && !emptyDir.medium;
}

/** Whether a release has made a claim of this folder of the project. Its files here then do not count. */
export function isReleasedClaim(source: string, context: ComposeContext): boolean {
  const { project, production, files, remarks } = context;
  if (!production || files.kindOf(source) === "file") return false;
  const { released = [] } = production;
  const services = new Fields(project.services, "services", remarks);
  const named = new Fields(project.volumes, "volumes", remarks).keys.map((one) => dnsLabel(one));
  const name = dnsLabel(dataKey(source), "data");
  const isClaimAt = (service: string, target: string | undefined): boolean =>
    released === "unknown" ||
    released.some(
      ({ workload, path, claim }) =>
        path === target &&
        [claim, claim.replace(/-\d+$/, "")].includes(name) &&
        // The service may have had another name.
        (workload === dnsLabel(service) || !named.includes(claim)),
    );
  return services.keys.some((service) =>
    entriesOf(services.fields(service), "volumes").some(
      (one) =>
        one.text("source") === source &&
        !one.flag("read_only") &&
        isClaimAt(service, one.text("target")),
    ),
  );
}
