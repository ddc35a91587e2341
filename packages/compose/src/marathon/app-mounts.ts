/** Converts `container.volumes`: folders of the node, persistent volumes, scratch space and secrets. */
import { dataKey } from "../source/data-files.ts";
import type { Fields } from "../source/fields.ts";
import { dnsLabel, type ObjectNames } from "../source/object-names.ts";
import { bytesQuantity, MIB, sizeQuantity } from "../source/quantities.ts";
import type { Mount, Storage } from "../workload.ts";

export interface MountOwner {
  readonly id: string;
  readonly name: string;
  readonly claims: ObjectNames;
}

export function mountsOf(app: Fields, { name, claims, id }: MountOwner): readonly Mount[] {
  return app
    .fields("container")
    .mapList("volumes")
    .flatMap((volume): readonly Mount[] => {
      const given = volume.text("containerPath") ?? "";
      const path = given.startsWith("/") ? given : `/mnt/mesos/sandbox/${given}`;
      const isReadOnly = /^RO$/i.test(volume.text("mode") ?? "RW");
      const storage = storageOf(volume, (wanted) => claims.take(wanted, `${id} ${path}`), name);
      volume.reportUnreadFields();
      return storage ? [{ path, isReadOnly, storage }] : [];
    });
}

function storageOf(
  volume: Fields,
  claimName: (wanted: string) => string,
  app: string,
): Storage | undefined {
  const target = dnsLabel(dataKey(volume.text("containerPath") ?? ""), "data");
  const hostPath = volume.text("hostPath");
  const persistent = volume.fields("persistent");
  const external = volume.fields("external");
  const secret = volume.text("secret");
  if (secret !== undefined) {
    volume.remarks.addNote(volume.path, `the Secret ${dnsLabel(secret)} must exist in the cluster`);
    return { kind: "data", set: { name: dnsLabel(secret), isSecret: true } };
  }
  if (persistent.keys.length > 0) {
    const size = persistent.number("size") ?? 0;
    persistent.markRead("type", "constraints");
    persistent.reportUnreadFields();
    return {
      kind: "claim",
      name: claimName(target),
      size: bytesQuantity(size * MIB),
      isExternal: false,
      isPerPod: true,
    };
  }
  if (external.keys.length > 0) {
    const size = sizeQuantity(`${external.text("size") ?? "1"}g`) ?? "1Gi";
    const name = dnsLabel(external.text("name") ?? `${app}-${target}`);
    volume.remarks.addWarning(
      external.path,
      "belongs to another driver: the claim gets a new volume of the default storage class",
    );
    return { kind: "claim", name: claimName(name), size, isExternal: false };
  }
  if (hostPath?.startsWith("/"))
    return { kind: "direct", name: target, volume: { hostPath: { path: hostPath } } };
  // A path in the task's sandbox, which is deleted with the task.
  return { kind: "direct", name: target, volume: { emptyDir: {} } };
}
