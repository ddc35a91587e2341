/**
 * A write as webhooks and policies see it (`AdmissionRequest` of admission.k8s.io/v1). Contains the
 * user, and the new and old object in the requested version. The parts are created on demand.
 */
import { apiVersionOf, type KubeObject, NAMESPACES, notFound, type Resource } from "@sagong/api";
import { type KindDefinition, userInfo } from "@sagong/api/kinds";
import type { Labels } from "@sagong/api/selectors";
import { fromStored } from "../../storage/stored-form.ts";
import type { AdmissionReader, AdmissionRequest } from "../admission.ts";
import type { KindOfWrite } from "../write-kind-cache.ts";
import { needsAsyncConversion, convertToVersion } from "./convert-to-version.ts";
import { findSubresource } from "./subresource.ts";

export class VersionedAttributes {
  readonly request: AdmissionRequest;
  readonly write: KindOfWrite;
  readonly #reader: AdmissionReader;
  /** Converted custom objects, by target version. */
  readonly #converted = new Map<KindDefinition, ReadonlyMap<KubeObject, KubeObject>>();

  constructor(request: AdmissionRequest, reader: AdmissionReader) {
    this.request = request;
    this.write = kindOfWrite(request);
    this.#reader = reader;
  }

  /** Empty if the server will generate the name. */
  get name(): string {
    const { object, before, key } = this.request;
    return key?.name ?? before?.metadata.name ?? object.metadata.name ?? "";
  }

  /**
   * The object's namespace. A Namespace object returns its own name, and other cluster-scoped
   * objects return "".
   */
  get namespace(): string {
    const { kind, key, object } = this.request;
    if (kind.group === "" && kind.resource === "namespaces") return this.name;
    return kind.namespaced ? (key?.namespace ?? object.metadata.namespace ?? "") : "";
  }

  /** Labels of the new and the old object. */
  get labels(): readonly Labels[] {
    const { kind } = this.request;
    return [this.objectAs(kind), this.oldObjectAs(kind)].flatMap((object) =>
      object ? [object.metadata.labels ?? {}] : [],
    );
  }

  /**
   * Converts the objects to a version. Await this before reading them in that version. Rejects with
   * `ApiError` if the conversion fails.
   */
  async convertTo(view: KindDefinition): Promise<void> {
    const { kind, operation, object, before, sent } = this.request;
    const versions = { from: kind, into: view };
    if (sent || this.#converted.has(view) || !needsAsyncConversion(versions)) return;
    const asked = (operation === "delete" ? [before] : [object, before]).filter(
      (one) => one !== undefined,
    );
    const converted = await convertToVersion(asked, versions);
    this.#converted.set(view, new Map(asked.map((one, i) => [one, converted[i] ?? one])));
  }

  /** The new object; undefined for a deletion. */
  objectAs(view: KindDefinition): KubeObject | undefined {
    const { operation, object } = this.request;
    return operation === "delete" ? undefined : this.#convertTo(view, object);
  }

  oldObjectAs(view: KindDefinition): KubeObject | undefined {
    const { before } = this.request;
    return before && this.#convertTo(view, before);
  }

  /** Rejects with `ApiError` NotFound if the namespace does not exist. */
  async namespaceObject(): Promise<KubeObject> {
    const name = this.namespace;
    const known = (await this.#reader.getCachedWithVersion(NAMESPACES, { name }))?.object;
    const found = known ?? (await this.#reader.read(NAMESPACES, { name }));
    if (!found) throw notFound(NAMESPACES, name);
    return found;
  }

  async namespaceLabels(): Promise<Labels> {
    const { kind, operation, object } = this.request;
    // If the written object is a namespace, its new labels apply.
    const isItself = kind.group === "" && kind.resource === "namespaces" && operation !== "delete";
    return (isItself ? object : await this.namespaceObject()).metadata.labels ?? {};
  }

  /** The fields of the AdmissionRequest except the objects and the uid. */
  requestFieldsAs(view: KindDefinition): Readonly<Record<string, unknown>> {
    const { kind, context } = this.request;
    const { subresource = "" } = context;
    const part = subresource === "" ? {} : { subResource: subresource };
    const requestedPart = subresource === "" ? {} : { requestSubResource: subresource };
    const { name, namespace } = this;
    return {
      kind: groupVersionKindOf(findSubresource(view, context.subresource) ?? view),
      resource: groupVersionResourceOf(view),
      ...part,
      requestKind: groupVersionKindOf(findSubresource(kind, context.subresource) ?? kind),
      requestResource: groupVersionResourceOf(kind),
      ...requestedPart,
      ...(name === "" ? {} : { name }),
      ...(namespace === "" ? {} : { namespace }),
      operation: this.write.operation,
      userInfo: userInfo(context.user),
      dryRun: context.dryRun,
      options: optionsOf(this.request),
    };
  }

  #convertTo(view: KindDefinition, object: KubeObject): KubeObject {
    const { sent, context } = this.request;
    if (sent) return object;
    const served = fromStored(view, this.#converted.get(view)?.get(object) ?? object);
    const part = findSubresource(view, context.subresource);
    if (part?.access.type !== "part" || part.kind === view.kind) return served;
    return part.access.read(served);
  }
}

const OPERATIONS = {
  connect: "CONNECT",
  create: "CREATE",
  delete: "DELETE",
  update: "UPDATE",
} as const;

export function kindOfWrite({ kind, operation, context }: AdmissionRequest): KindOfWrite {
  return { kind, operation: OPERATIONS[operation], subresource: context.subresource };
}

type KindNames = Pick<Resource, "group" | "kind" | "version">;

function groupVersionKindOf({ group, version, kind }: KindNames): KindNames {
  return { group, version, kind };
}

function groupVersionResourceOf({ group, version, resource }: Resource): object {
  return { group, version, resource };
}

const META = apiVersionOf({ group: "meta.k8s.io", version: "v1" });

function optionsOf({ operation, context, deletion }: AdmissionRequest): object | undefined {
  const dryRun = context.dryRun ? { dryRun: ["All"] } : {};
  switch (operation) {
    case "connect":
      return undefined;
    case "delete": {
      const { gracePeriodSeconds, propagationPolicy, uid, resourceVersion } = deletion ?? {};
      const isPinned = uid !== undefined || resourceVersion !== undefined;
      return {
        kind: "DeleteOptions",
        apiVersion: META,
        gracePeriodSeconds,
        propagationPolicy,
        ...(isPinned ? { preconditions: { uid, resourceVersion } } : {}),
        ...dryRun,
      };
    }
    case "create":
    case "update": {
      const { fieldManager, fieldValidation, isApply } = context;
      const kind =
        operation === "create" ? "CreateOptions" : isApply ? "PatchOptions" : "UpdateOptions";
      return { kind, apiVersion: META, fieldManager, fieldValidation, ...dryRun };
    }
  }
}
