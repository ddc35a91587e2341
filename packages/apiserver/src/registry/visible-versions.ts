/**
 * Limits the old versions that a user may read. Permissions in a namespace apply only from the
 * namespace's creation, because an earlier namespace with that name may have belonged to other
 * users. Reading the earlier namespace requires the same permission cluster-wide. Lists and
 * watches of Secrets reach back only to the grant of the permission.
 */
import {
  type AccessAttributes,
  expiredError,
  type Resource,
  SECRETS,
  type User,
} from "@sagong/api";
import type { Authorizer } from "@sagong/api/access";
import { requiredValueOf } from "@sagong/api/selectors";
import type { ListSelection } from "./selection-predicate.ts";

export class VisibleVersions {
  readonly #authorizer: Authorizer;
  readonly #createdAt: (namespace: string) => Promise<number | undefined>;

  /** `createdAt` resolves with the version at which a namespace was created, if it exists. */
  constructor(
    authorizer: Authorizer,
    createdAt: (namespace: string) => Promise<number | undefined>,
  ) {
    this.#authorizer = authorizer;
    this.#createdAt = createdAt;
  }

  /** The first version that the user may read. 0 if there is no limit. */
  async firstVisibleVersion(
    user: User,
    { namespace, ...everywhere }: AccessAttributes,
  ): Promise<number> {
    if (namespace === undefined) return 0;
    if ((await this.#authorizer.decide(user, everywhere)).verdict === "allow") return 0;
    return (await this.#createdAt(namespace)) ?? Infinity;
  }

  /** Whether the user may read values that Secrets no longer have. */
  async mayReadPastSecrets(
    user: User,
    place: Pick<AccessAttributes, "name" | "namespace">,
  ): Promise<boolean> {
    const asked = { ...place, verb: "get", group: "", version: "v1", resource: "secrets/history" };
    return (await this.#authorizer.decide(user, asked)).verdict === "allow";
  }

  /**
   * Returns a check that a list or watch runs before it delivers objects of a version. The check
   * rejects with `ApiError` Expired, so clients list the current state instead.
   */
  createVisibilityCheck(
    verb: "list" | "watch",
    { group, version, resource }: Resource,
    { reader, namespace, fieldSelector = "", labelSelector }: ListSelection,
  ): (delivered: number) => Promise<void> {
    return async (delivered) => {
      if (!reader) return;
      const name = requiredValueOf(fieldSelector, "metadata.name");
      const asked = {
        verb,
        group,
        version,
        resource,
        namespace,
        name,
        fieldSelector,
        labelSelector,
      };
      if (group === "" && resource === SECRETS.resource) {
        const { grantedAt = 0 } = await this.#authorizer.decide(reader, asked);
        if (delivered < grantedAt && !(await this.mayReadPastSecrets(reader, { namespace, name })))
          throw expiredError(
            `too old resource version: ${delivered} is from before the user got access`,
          );
      }
      if (delivered >= (await this.firstVisibleVersion(reader, asked))) return;
      throw expiredError(
        `too old resource version: ${delivered} is from before the namespace was created`,
      );
    };
  }
}
