/**
 * Documents about the served APIs, including those of aggregated servers: discovery (legacy and
 * aggregated) and OpenAPI v2 and v3.
 */
import { createHash } from "node:crypto";
import { type CatalogueChange, notServedError, type ResourceCatalogue } from "@sagong/api";
import { writeJson } from "@sagong/api/codec";
import {
  toAggregatedDiscovery,
  apiGroupDocument,
  groupList,
  groupListOf,
  groupOf,
  coreVersionsDocument,
  resourceList,
  withRemoteVersions,
} from "@sagong/api/discovery";
import type { ServedKind } from "@sagong/api/kinds";
import {
  encodeOpenApiV2,
  groupVersionPath,
  openApiV2,
  openApiV3,
  withRemoteOpenApi,
} from "@sagong/api/openapi";
import type { Schema } from "@sagong/api/schema";
import type { AggregatedApis } from "../aggregation/aggregated-apis.ts";
import { openIdDocument, type OpenIdOptions } from "../authentication/openid-documents.ts";
import type { AcceptedFormat } from "./content-negotiation.ts";

export interface ServedDocument {
  readonly contentType: string;
  /** The document. If it is a string, it contains JSON. */
  readonly body: string | Uint8Array;
  /** `Accept` if the response depends on that header. */
  readonly vary?: string;
  /** Cache-Control header; undefined if the document must not be cached. */
  readonly cacheControl?: string;
  /** Hash of the content, which clients send in If-None-Match. */
  readonly etag: string;
}

interface RenderedDocument {
  readonly body: string | Uint8Array;
  readonly etag: string;
}

export interface DiscoveryDocumentsOptions {
  readonly catalogue: ResourceCatalogue;
  readonly schema: Schema;
  readonly aggregated?: AggregatedApis | undefined;
  /** Settings for the OpenID documents about the server's own tokens. Undefined: none are served. */
  readonly openId?: Omit<OpenIdOptions, "address"> | undefined;
  /** `host:port` at which pods and other machines reach the server. Published at /api. */
  readonly address: string;
}

/**
 * Media type for OpenAPI v2 in protobuf. Requests may ask for it, and kube-openapi responds with
 * it.
 */
const GNOSTIC = /^application\/com\.github\.proto-openapi\.spec\.v2[@.]v1\.0\+protobuf$/;
const GNOSTIC_ANSWER = "application/com.github.proto-openapi.spec.v2.v1.0+protobuf";

/** Paths that exist independently of the served resources. */
const PATHS = [
  "/.well-known/openid-configuration",
  "/api",
  "/apis",
  "/flagz",
  "/healthz",
  "/livez",
  "/metrics",
  "/openapi/v2",
  "/openapi/v3",
  "/openid/v1/jwks",
  "/readyz",
  "/statusz",
  "/version",
];

export class DiscoveryDocuments {
  readonly #options: DiscoveryDocumentsOptions;
  /** Rendered documents by path and format. They change only with the catalogue. */
  readonly #rendered = new Map<string, RenderedDocument>();
  readonly #unsubscribe: readonly (() => void)[];

  constructor(options: DiscoveryDocumentsOptions) {
    this.#options = options;
    const clear = (): void => this.#rendered.clear();
    const { catalogue, aggregated: others } = options;
    this.#unsubscribe = [
      catalogue.onChange((change) => this.#invalidate(change)),
      ...(others ? [others.onChange(clear)] : []),
    ];
  }

  /**
   * Drops documents that a change affects. The large OpenAPI v3 documents describe only one group
   * version each, so most of them remain valid.
   */
  #invalidate({ added, removed }: CatalogueChange): void {
    const changed = new Set([...added, ...removed].map((one) => openApiKey(groupVersionPath(one))));
    for (const key of this.#rendered.keys())
      if (changed.has(key) || !key.startsWith(openApiKey(""))) this.#rendered.delete(key);
  }

  close(): void {
    for (const forget of this.#unsubscribe) forget();
  }

  get #resources(): readonly ServedKind[] {
    return this.#options.catalogue.listed;
  }

  /** Kinds that have a schema. For any other kind, OpenAPI could only show the name. */
  get #typed(): readonly ServedKind[] {
    const { schema } = this.#options;
    return this.#resources.filter((kind) => schema.typeNameOf(kind) !== undefined);
  }

  /** The document at `path`; undefined if there is none. Throws `ApiError` NotFound. */
  find(
    path: string,
    { accept, form }: { readonly accept: string; readonly form: AcceptedFormat | undefined },
  ): ServedDocument | undefined {
    if (path === "/") return this.#jsonDocument("/", () => ({ paths: this.#listedPaths() }));
    const clean = path.replace(/\/$/, "");
    if (clean === "/api" || clean === "/apis") return this.#groupsDocument(clean, form);
    if (clean === "/openapi/v3") return this.#jsonDocument(clean, () => this.#openApiIndex());
    if (clean.startsWith("/openapi/v3/")) {
      const rendered = this.#openApiV3(clean.slice("/openapi/v3/".length));
      return { contentType: "application/json", ...rendered };
    }
    if (clean === "/openapi/v2") return this.#openApiV2(accept);
    const { openId, address } = this.#options;
    const ofTokens = openId && openIdDocument(clean, { ...openId, address });
    if (ofTokens) return ofTokens;
    const list = this.#discoveryAtPath(clean);
    return list === undefined ? undefined : this.#jsonDocument(clean, () => list);
  }

  /** All paths that the server lists at `/`. */
  #listedPaths(): readonly string[] {
    const ofResources = this.#resources.flatMap(({ group: name, version }) =>
      name === "" ? [`/api/${version}`] : [`/apis/${name}`, `/apis/${name}/${version}`],
    );
    return [...new Set([...PATHS, ...ofResources])].toSorted();
  }

  #groupsDocument(path: string, form: AcceptedFormat | undefined): ServedDocument {
    const resources = this.#resources;
    const { address } = this.#options;
    const core = path === "/api";
    if (form?.as === "APIGroupDiscoveryList") {
      const { version } = form;
      const contentType = `application/json;g=apidiscovery.k8s.io;v=${version};as=APIGroupDiscoveryList`;
      const document = this.#jsonDocument(`${path} ${version}`, () =>
        core
          ? toAggregatedDiscovery(resources, { core, version })
          : this.#aggregatedDiscovery(version),
      );
      return { ...document, contentType, vary: "Accept" };
    }
    const document = this.#jsonDocument(path, () =>
      core ? coreVersionsDocument(address) : this.#groupList(),
    );
    return { ...document, vary: "Accept" };
  }

  /** Aggregated discovery, including the groups of other servers. */
  #aggregatedDiscovery(version: string): object {
    const { aggregated: others } = this.#options;
    const own = toAggregatedDiscovery(this.#resources, { core: false, version });
    const remote = others?.versions ?? [];
    return others && remote.length > 0 ? withRemoteVersions(own, remote, others.priorities) : own;
  }

  #groupList(): object {
    const hasOthers = (this.#options.aggregated?.versions ?? []).length > 0;
    return hasOthers ? groupListOf(this.#aggregatedDiscovery("v2")) : groupList(this.#resources);
  }

  #discoveryAtPath(path: string): unknown {
    const resources = this.#resources;
    const [, root, first = "", second = "", ...rest] = path.split("/");
    if (rest.length > 0) return undefined;
    if (root === "api" && second === "")
      return resourceList(resources, { group: "", version: first }, storageVersionHash);
    if (root !== "apis" || first === "") return undefined;
    if (second !== "")
      return resourceList(resources, { group: first, version: second }, storageVersionHash);
    const isOthers = this.#options.aggregated?.versions.some((one) => one.group === first);
    return isOthers
      ? groupOf(this.#aggregatedDiscovery("v2"), first)
      : apiGroupDocument(resources, first);
  }

  #openApiV2(accept: string): ServedDocument {
    const resources = this.#typed;
    const { schema } = this.#options;
    const others = this.#options.aggregated?.openApis ?? [];
    const make = () => withRemoteOpenApi(openApiV2(schema, resources), others);
    const wanted = accept.split(",").map((entry) => (entry.split(";")[0] ?? "").trim());
    if (!wanted.some((type) => GNOSTIC.test(type)))
      return { ...this.#jsonDocument("openapi v2", make), vary: "Accept" };
    const rendered = this.#render("openapi v2 protobuf", () => encodeOpenApiV2(make()));
    return { contentType: GNOSTIC_ANSWER, vary: "Accept", ...rendered };
  }

  #openApiIndex(): unknown {
    const paths = [...new Set(this.#typed.map(groupVersionPath))];
    const entries = paths.map((path) => {
      const { etag } = this.#openApiV3(path);
      return [path, { serverRelativeURL: `/openapi/v3/${path}?hash=${etag}` }];
    });
    const others = (this.#options.aggregated?.openApis ?? []).flatMap(
      ({ group, version, hash }) => {
        const path = `apis/${group}/${version}`;
        return hash === undefined
          ? []
          : [[path, { serverRelativeURL: `/openapi/v3/${path}?hash=${hash}` }]];
      },
    );
    return { paths: Object.fromEntries([...entries, ...others]) };
  }

  #openApiV3(path: string): RenderedDocument {
    const resources = this.#typed;
    const { schema } = this.#options;
    return this.#render(openApiKey(path), () => {
      const own = resources.filter((resource) => groupVersionPath(resource) === path);
      if (own.length === 0) throw notServedError();
      return writeJson(openApiV3(schema, own));
    });
  }

  #jsonDocument(key: string, make: () => unknown): ServedDocument {
    const rendered = this.#render(key, () => writeJson(make()));
    return { contentType: "application/json", ...rendered };
  }

  #render(key: string, make: () => string | Uint8Array): RenderedDocument {
    return this.#rendered.getOrInsertComputed(key, () => {
      const body = make();
      const etag = createHash("sha256").update(body).digest("hex").slice(0, 32).toUpperCase();
      return { body, etag };
    });
  }
}

/** Cache key of an OpenAPI v3 document, by group and version. */
function openApiKey(path: string): string {
  return `openapi v3 ${path}`;
}

/** Tools that migrate stored objects watch this hash. It has the same value in kube-apiserver. */
function storageVersionHash(storedKind: string): string {
  return createHash("sha256").update(storedKind).digest().toString("base64", 0, 8);
}
