/** The user of a request, as determined by authentication. Used by authorization, admission and audit. */
export interface User {
  readonly name: string;
  readonly groups: readonly string[];
  /** Set for service accounts that use a token. Certificates contain no uid. */
  readonly uid?: string | undefined;
  readonly extra?: Readonly<Record<string, readonly string[]>> | undefined;
}

/**
 * The operation that a user requests, in the format of access reviews. It targets either objects or
 * a non-resource path.
 */
export interface AccessAttributes {
  /**
   * The verb. For a non-resource path, this is the HTTP method in lower case, for example `get`.
   */
  readonly verb: string;
  readonly group: string;
  /** Undefined for any version. */
  readonly version?: string | undefined;
  /** The resource with its subresource, for example `pods/log`. */
  readonly resource: string;
  readonly namespace?: string | undefined;
  readonly name?: string | undefined;
  /** A path that is not a resource, for example `/metrics`. Group and resource are then empty. */
  readonly path?: string | undefined;
  /** The selectors of a list, watch or deletecollection request, as they were sent. */
  readonly fieldSelector?: string | undefined;
  readonly labelSelector?: string | undefined;
}
