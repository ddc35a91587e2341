/**
 * An `ObjectClient` for one user that checks every call with the authorizer. It serves components
 * in the API server's process and clients of the object service. Discovery is open to all of them.
 */
import type {
  AccessAttributes,
  KubeObject,
  Resource,
  ResourceCatalogue,
  Stored,
  User,
  WatchEvent,
} from "@sagong/api";
import { type Authorizer, requireAccess } from "@sagong/api/access";
import { requiredValueOf } from "@sagong/api/selectors";
import {
  type AnyOptions,
  ClientWrapper,
  type Forward,
  type ListOptions,
  type ObjectClient,
  type ObjectRequest,
  type WatchOptions,
} from "@sagong/client";

type AccessTarget = Pick<AccessAttributes, "name" | "namespace"> & {
  readonly subresource?: string | undefined;
  readonly fieldSelector?: string | undefined;
  readonly labelSelector?: string | undefined;
};

export interface AuthorizedClientDependencies {
  readonly user: User;
  readonly authorizer: Authorizer;
  readonly catalogue: ResourceCatalogue;
}

export class AuthorizedClient extends ClientWrapper {
  readonly #dependencies: AuthorizedClientDependencies;

  /** `client` already acts for the user. */
  constructor(client: ObjectClient, dependencies: AuthorizedClientDependencies) {
    super(client);
    this.#dependencies = dependencies;
  }

  override watch<T extends KubeObject>(
    resource: Resource<T>,
    options: WatchOptions = {},
  ): AsyncIterable<WatchEvent<Stored<T>>> {
    try {
      const admitted = this.#authorize("watch", resource, selectionAttributes(options));
      const events = this.client.watch(resource, options);
      return admitted ? yieldAfter(admitted, events) : events;
    } catch (error) {
      return failingStream(error);
    }
  }

  protected override async intercept<T, O extends AnyOptions>(
    { verb, resource, namespace, name, subresource }: ObjectRequest,
    options: O,
    forward: Forward<T, O>,
  ): Promise<T> {
    const about = verb === "list" ? selectionAttributes(options) : { namespace, name, subresource };
    await this.#authorize(verb, resource, about);
    // The condition is written to the object's status before the deletion.
    if (verb === "delete" && options.condition)
      await this.#authorize("patch", resource, { namespace, name, subresource: "status" });
    return forward(this.client, options);
  }

  #authorize(verb: string, asked: Resource, about: AccessTarget): void | Promise<void> {
    const { user, authorizer, catalogue } = this.#dependencies;
    const { group, version, resource } = asked;
    const { subresource, namespace, ...rest } = about;
    // Cluster-scoped resources are checked without a namespace. Otherwise rights in a namespace
    // would apply to them.
    const isOfCluster = catalogue.find(asked)?.namespaced === false;
    return requireAccess(authorizer, user, {
      ...rest,
      verb,
      group,
      version,
      resource: subresource ? `${resource}/${subresource}` : resource,
      namespace: isOfCluster ? undefined : namespace,
    });
  }
}

function selectionAttributes({
  namespace,
  fieldSelector = "",
  labelSelector,
}: ListOptions): AccessTarget {
  const name = requiredValueOf(fieldSelector, "metadata.name");
  return { namespace, name, fieldSelector, labelSelector };
}

async function* yieldAfter<T>(
  admitted: Promise<void>,
  events: AsyncIterable<T>,
): AsyncGenerator<T> {
  await admitted;
  yield* events;
}

// oxlint-disable-next-line require-yield -- It throws before the first value.
async function* failingStream<T>(error: unknown): AsyncGenerator<T> {
  throw error;
}
