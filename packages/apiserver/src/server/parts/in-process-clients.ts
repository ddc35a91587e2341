/**
 * Clients that run in the API server's process. Each client acts as one user: it has that user's
 * rights, and the audit log names that user.
 */
import type { User } from "@sagong/api";
import type { ObjectClient } from "@sagong/client";
import { headerValues } from "@sagong/client/rest";
import type { Metadata } from "@sagong/rpc";
import type { AuditTrail } from "../../audit/audit-trail.ts";
import { impersonate } from "../../authentication/impersonation.ts";
import { AuditedClient } from "../../registry/audited-client.ts";
import { AuthorizedClient } from "../../registry/authorized-client.ts";
import { InProcessClient, type InProcessDependencies } from "../../registry/in-process-client.ts";

export interface InProcessClients {
  /** Acts for the server itself, which may do everything. */
  readonly own: ObjectClient;
  /**
   * Returns a client that acts for `user`. If a component may act for other users and sends the
   * requests, `sender` is that component.
   */
  clientFor(user: User, sender?: User): ObjectClient;
  /**
   * Returns a client for the user that `metadata` impersonates, or else for `sender`. Throws or
   * rejects with `ApiError` if the impersonation is forbidden.
   */
  clientOf(sender: User, metadata: Metadata): ObjectClient | Promise<ObjectClient>;
}

export function inProcessClients(
  dependencies: InProcessDependencies,
  audit: AuditTrail | undefined,
): InProcessClients {
  const { authorizer, catalogue } = dependencies.registry;
  const clientFor = (user: User, sender = user): ObjectClient => {
    const own = new InProcessClient({ ...dependencies, user, sender });
    const authorized = new AuthorizedClient(own, { user, authorizer, catalogue });
    return audit ? new AuditedClient(authorized, { user, sender, trail: audit }) : authorized;
  };
  return {
    own: new InProcessClient(dependencies),
    clientFor,
    clientOf: (sender, metadata) => {
      // gRPC joins the values of a repeated key with commas.
      const fields = { headers: metadata, fieldsOf: (key: string) => headerValues(metadata[key]) };
      // One connection carries many requests, so impersonation rights for specific requests do not
      // apply.
      const acting = impersonate(sender, fields, () => ({ authorizer }));
      return acting ? acting.then(({ user }) => clientFor(user, sender)) : clientFor(sender);
    },
  };
}
