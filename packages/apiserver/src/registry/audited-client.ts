/**
 * An `ObjectClient` that writes audit events. Requests through the object service are recorded like
 * those over HTTPS.
 */
import { randomUUID } from "node:crypto";
import {
  isApiError,
  type KubeObject,
  type Resource,
  type Stored,
  type User,
  type WatchEvent,
} from "@sagong/api";
import {
  type AnyOptions,
  ClientWrapper,
  type Forward,
  type ObjectClient,
  type ObjectRequest,
  type WatchOptions,
} from "@sagong/client";
import { type ResourcePath, resourcePath } from "@sagong/client/rest";
import type { AuditTrail } from "../audit/audit-trail.ts";
import type { RequestAudit } from "../audit/request-audit.ts";

interface AuditedRequest extends ResourcePath {
  readonly verb: string;
  readonly resource: Resource;
  readonly sent?: unknown;
}

export interface AuditedClientDependencies {
  readonly user: User;
  /** The component that sends the request, if it acts for another user. */
  readonly sender?: User | undefined;
  readonly trail: AuditTrail;
}

export class AuditedClient extends ClientWrapper {
  readonly #dependencies: AuditedClientDependencies;

  /** `client` already acts for the user. */
  constructor(client: ObjectClient, dependencies: AuditedClientDependencies) {
    super(client);
    this.#dependencies = dependencies;
  }

  override watch<T extends KubeObject>(
    resource: Resource<T>,
    options: WatchOptions = {},
  ): AsyncIterable<WatchEvent<Stored<T>>> {
    const events = this.client.watch(resource, options);
    const audit = this.#startAudit({ verb: "watch", resource, namespace: options.namespace });
    return audit ? auditWatch(audit, events) : events;
  }

  /** Undefined if the policy records nothing. */
  #startAudit({ verb, resource, sent, ...place }: AuditedRequest): RequestAudit | undefined {
    const { trail, user, sender = user } = this.#dependencies;
    const { group, version } = resource;
    const { namespace, name, subresource } = place;
    const path = resourcePath(resource, verb === "create" && !subresource ? { namespace } : place);
    const info = { group, version, resource: resource.resource, namespace, name, subresource };
    const audit = trail.begin({
      request: { headers: {}, peer: "", url: path },
      about: { user: sender, verb, path, info },
      auditId: randomUUID(),
      isLong: verb === "watch",
    });
    audit?.recordReceived();
    if (sender !== user) audit?.recordImpersonation(user);
    if (sent !== undefined) audit?.recordRequestBody(sent);
    return audit;
  }

  protected override async intercept<T, O extends AnyOptions>(
    { object, patch, ...request }: ObjectRequest,
    options: O,
    forward: Forward<T, O>,
  ): Promise<T> {
    const audit = this.#startAudit({ ...request, sent: object ?? patch });
    if (!audit) return forward(this.client, options);
    try {
      const result = await forward(this.client, options);
      if (result !== undefined) audit.recordResponse(result);
      audit.recordResponseEnd(request.verb === "create" ? 201 : 200);
      return result;
    } catch (error) {
      recordFailure(audit, error);
      throw error;
    }
  }
}

async function* auditWatch<T>(audit: RequestAudit, events: AsyncIterable<T>): AsyncGenerator<T> {
  audit.recordResponseStart(200);
  let hasFailed = false;
  try {
    yield* events;
  } catch (error) {
    hasFailed = true;
    recordFailure(audit, error);
    throw error;
  } finally {
    if (!hasFailed) audit.recordResponseEnd(200); // Also if the reader stops early.
  }
}

function recordFailure(audit: RequestAudit, error: unknown): void {
  if (isApiError(error)) audit.recordResponse(error.toStatus());
  audit.recordResponseEnd(isApiError(error) ? error.code : 500);
}
