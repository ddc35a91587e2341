/** Lets no command end a released pod that has the files of an anonymous volume outside of any claim. */
import type { Pod } from "@sagong/api/gen/core-v1";
import { errorText } from "@sagong/base";
import { CommandError, type Session } from "@sagong/client/session";
import { defaultStoreFolder, ImageStore } from "@sagong/node/images";
import { podTemplateOf } from "../../project/object-kinds.ts";
import { EPHEMERAL, findWorkload, storageAt } from "./keep-volumes.ts";
import { currentRelease, type ReleaseContent } from "./release.ts";
import { listReleases } from "./release-store.ts";
import { findVolumes } from "./resolve-images.ts";

/** Rejects with `CommandError`. The pods may belong to any project, or to none. */
export async function checkUnkeptFiles(session: Session, ending: readonly Pod[]): Promise<void> {
  const live = ending.filter(
    ({ metadata, status }) => status?.phase === "Running" && !metadata.deletionTimestamp,
  );
  const refusals: string[] = [];
  for (const [namespace, pods] of Map.groupBy(live, ({ metadata }) => metadata.namespace ?? "")) {
    const release = currentRelease(await listReleases({ ...session, namespace }));
    if (!release) continue;
    const { objects, services } = release.content;
    for (const [name, service] of Object.entries(services)) {
      const own = pods.filter(({ metadata }) => metadata.labels?.["app"] === name);
      const { kind = "Job" } = findWorkload(objects, name) ?? {};
      if (own.length === 0 || kind.endsWith("Job")) continue;
      const loss = await describeLoss(session, { name, own }, release.content);
      if (loss !== undefined)
        refusals.push(
          `${service} ${loss}. First run sagong deploy in the project ${release.project}, which moves such files into a volume. To discard them, ${EPHEMERAL} before that`,
        );
    }
  }
  if (refusals.length > 0) throw new CommandError(refusals.join("\n"));
}

/** Resolves with the end of a sentence about the service. Undefined if its pods may end. */
async function describeLoss(
  session: Session,
  { name, own }: { readonly name: string; readonly own: readonly Pod[] },
  content: ReleaseContent,
): Promise<string | undefined> {
  try {
    const paths = content.anonymousPaths?.[name] ?? (await findPaths(session, name, content));
    const unkept = paths.filter((path) =>
      own.some(({ spec }) => storageAt(spec, path) !== "mount"),
    );
    if (unkept.length === 0) return undefined;
    return `would lose the files in ${unkept.join(", ")}, which its running copy has outside of any volume`;
  } catch (error) {
    session.signal.throwIfAborted();
    return `may lose files, because the VOLUME paths of its image cannot be read (${errorText(error)})`;
  }
}

/** Returns the paths of all mounts and of the image's volumes, for a release that has not recorded them. */
async function findPaths(
  session: Session,
  workload: string,
  { objects, images }: ReleaseContent,
): Promise<readonly string[]> {
  const template = podTemplateOf(findWorkload(objects, workload) ?? { metadata: {} });
  const { image: name = "", volumeMounts = [] } = template?.spec?.containers[0] ?? {};
  const image = images[name] ?? { reference: name };
  const store = await ImageStore.open(defaultStoreFolder(session.io.env), session.clock);
  const declared =
    image.volumes ?? (await findVolumes(name, image, { store, built: new Map() }, session));
  if (!declared) throw new Error(`${name} has no digest`);
  return [...new Set([...volumeMounts.map(({ mountPath }) => mountPath), ...declared])];
}
