/** Decides which folders without a named volume are claims. Pure. */
import { dataKey } from "../source/data-files.ts";
import { Fields } from "../source/fields.ts";
import { dnsLabel } from "../source/object-names.ts";
import type { Mount, Workload } from "../workload.ts";
import { entriesOf } from "./canonical-service.ts";
import type { ComposeContext } from "./compose-context.ts";
import { CLAIM_SIZE } from "./project-volumes.ts";

/** Gives the workload a claim for each of its `keptPaths`. An import keeps the volumes that it lists. */
export function withKeptVolumes(
  workload: Workload,
  service: Fields,
  { production, live, claims }: ComposeContext,
): Workload {
  const { name, mounts } = workload;
  const isImported = !production && !live && workload.runs === "always";
  const paths =
    isImported && !service.flag("x-ephemeral")
      ? mounts.filter(isAnonymous).map(({ path }) => path)
      : (production?.keptPaths?.get(name) ?? []);
  const kept = paths.map((path): Mount => {
    // The claim of a named volume never has two dashes in a row.
    const claim = claims.take(`${name}--${dnsLabel(path, "root")}`, `${name} ${path}`);
    return {
      ...(mounts.find((one) => one.path === path) ?? {
        path,
        isReadOnly: false,
        copiesImage: true,
      }),
      storage: { kind: "claim", name: claim, size: CLAIM_SIZE, isExternal: false },
    };
  });
  return { ...workload, mounts: [...mounts.filter(({ path }) => !paths.includes(path)), ...kept] };
}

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
