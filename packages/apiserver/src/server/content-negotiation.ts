/** Content negotiation by the Accept header, in the client's order. Pure. */
import { parseAcceptHeader } from "@sagong/api";

export type MediaName = "json" | "protobuf" | "yaml";

export interface AcceptedFormat {
  readonly media: MediaName;
  /** Another representation of the requested object: `as=Table;g=meta.k8s.io;v=v1`. */
  readonly as: string | undefined;
  readonly group: string;
  readonly version: string;
}

/** Media types of each format. The first one is used in responses. Wildcards select formats in this order. */
const MEDIA: readonly (readonly [media: MediaName, ...types: string[]])[] = [
  ["json", "application/json"],
  ["yaml", "application/yaml", "application/x-yaml", "text/yaml"],
  ["protobuf", "application/vnd.kubernetes.protobuf"],
];

/** The first accepted format that the server offers; undefined if there is none. */
export function negotiate(
  accept: string | undefined,
  isOffered: (form: AcceptedFormat) => boolean,
): AcceptedFormat | undefined {
  for (const { type, parameters } of parseAcceptHeader(accept || "*/*")) {
    const { as, g: group = "", v: version = "v1" } = parameters;
    for (const [media, ...types] of MEDIA) {
      const isMeant = type === "*/*" || type === "application/*" || types.includes(type);
      const form = { media, as, group, version };
      if (isMeant && isOffered(form)) return form;
    }
  }
  return undefined;
}

/** Chooses the format of a document about the server: JSON, or YAML for human readers. */
export function negotiateDocument(accept: string | undefined): AcceptedFormat | undefined {
  return negotiate(accept, ({ media, as }) => {
    if (media === "protobuf") return false;
    return as === undefined || (media === "json" && as === "APIGroupDiscoveryList");
  });
}

export interface OfferedFormats {
  readonly isWatch: boolean;
  /** Whether the kind has a protobuf message. */
  readonly hasProtobuf: boolean;
  /** Whether the kind has table columns. */
  readonly hasTable: boolean;
}

/** Chooses the response format for a resource's objects, as kube-apiserver does. */
export function negotiateObject(
  accept: string | undefined,
  { isWatch, hasProtobuf, hasTable }: OfferedFormats,
): AcceptedFormat | undefined {
  return negotiate(accept, ({ media, as, group, version }) => {
    if (isWatch && media === "yaml") return false;
    if (as === undefined) return hasProtobuf || media !== "protobuf";
    if (group !== "meta.k8s.io") return false;
    switch (as) {
      case "Table":
        return hasTable && media !== "protobuf" && (version === "v1" || version === "v1beta1");
      case "PartialObjectMetadata":
      case "PartialObjectMetadataList":
        // In v1beta1 the protobuf list has different field numbers. No existing client requests it.
        return version === "v1" || (version === "v1beta1" && media !== "protobuf");
      default:
        return false;
    }
  });
}

/** The supported types, for error messages. */
export function offeredTypes({ isWatch, hasProtobuf }: Omit<OfferedFormats, "hasTable">): string {
  const media = MEDIA.filter(
    ([name]) => (hasProtobuf || name !== "protobuf") && !(isWatch && name === "yaml"),
  );
  return media.map(([, type]) => `${type}${isWatch ? ";stream=watch" : ""}`).join(", ");
}
