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
import { mayReadPastSecrets } from "../history/past-secrets.js";
import type { ListSelection } from "./selection-predicate.js";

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
        const access = { user: reader, namespace, name };
        if (delivered < grantedAt && !(await mayReadPastSecrets(this.#authorizer, access)))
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
