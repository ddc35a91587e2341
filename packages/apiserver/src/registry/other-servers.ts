/** Objects of aggregated APIs, which other servers store. */
import type { KubeObject, ObjectKey, ObjectList, Resource, User } from "@sagong/api";
import type { DeleteOptions, ListOptions, OtherResources } from "@sagong/client";

export interface RemoteObjects {
  /** All resources that can be listed and deleted. */
  resources(): Promise<OtherResources>;
  /** Undefined if the resource does not belong to another server. */
  list(
    resource: Resource,
    options: ListOptions,
    user: User,
  ): Promise<ObjectList<KubeObject>> | undefined;
  /** Undefined if the resource does not belong to another server. */
  delete(
    resource: Resource,
    which: { readonly key: ObjectKey; readonly options: DeleteOptions },
    user: User,
  ): Promise<void> | undefined;
}
