import { describe, expect, it } from "vitest";
import { negotiateDocument, negotiateObject, offeredTypes } from "./content-negotiation.ts";

const PROTOBUF = "application/vnd.kubernetes.protobuf";
const TABLE = "application/json;as=Table;v=v1;g=meta.k8s.io";
const PARTIAL = "as=PartialObjectMetadata;g=meta.k8s.io;v=v1";

describe("negotiateObject()", () => {
  const offer = { isWatch: false, hasProtobuf: true, hasTable: true };

  it.each([
    [undefined, "json"],
    ["", "json"],
    ["*/*", "json"],
    ["application/json, */*", "json"],
    [`${PROTOBUF},application/json`, "protobuf"],
    [`application/json,${PROTOBUF}`, "json"],
    [`application/json;q=0.5,${PROTOBUF};q=0.9`, "protobuf"],
    [`*/*,application/yaml`, "yaml"],
    ["text/html,application/xhtml+xml,*/*;q=0.8", "json"],
    ["text/html", undefined],
    ["application/json;q=0", undefined],
  ])("answers %s with the format %s", (accept, media) => {
    expect(negotiateObject(accept, offer)?.media).toBe(media);
  });

  it("skips unsupported formats", () => {
    const accept = `${PROTOBUF};as=Table;g=meta.k8s.io;v=v1,${TABLE}`;
    expect(negotiateObject(accept, offer)).toMatchObject({ media: "json", as: "Table" });
    expect(negotiateObject("application/json;as=Table;v=v2;g=meta.k8s.io", offer)).toBeUndefined();
    expect(negotiateObject("application/json;as=Picture;g=meta.k8s.io", offer)).toBeUndefined();
    const partial = negotiateObject(`${PROTOBUF};${PARTIAL}`, offer);
    expect(partial).toMatchObject({ media: "protobuf", as: "PartialObjectMetadata" });
  });

  it("offers metadata-only protobuf for kinds that have no protobuf message", () => {
    const custom = { isWatch: false, hasProtobuf: false, hasTable: true };
    expect(negotiateObject(`${PROTOBUF},application/json`, custom)?.media).toBe("json");
    expect(negotiateObject(`${PROTOBUF};${PARTIAL}`, custom)?.media).toBe("protobuf");
    expect(offeredTypes(custom)).toBe("application/json, application/yaml");
  });

  it("falls back to the client's next format if a kind has no Table columns", () => {
    const review = { isWatch: false, hasProtobuf: true, hasTable: false };
    expect(negotiateObject(TABLE, review)).toBeUndefined();
    expect(negotiateObject(`${TABLE},application/json`, review)).toMatchObject({ as: undefined });
    expect(negotiateObject(`application/json;${PARTIAL}`, review)).toBeDefined();
  });

  it("does not offer YAML for watches", () => {
    const watch = { isWatch: true, hasProtobuf: true, hasTable: true };
    expect(negotiateObject("application/yaml", watch)).toBeUndefined();
    expect(offeredTypes(watch)).toBe(`application/json;stream=watch, ${PROTOBUF};stream=watch`);
  });
});

describe("negotiateDocument()", () => {
  it("picks the aggregated discovery format", () => {
    const accept = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";
    expect(negotiateDocument(accept)).toMatchObject({ as: "APIGroupDiscoveryList", version: "v2" });
    expect(negotiateDocument(`${PROTOBUF},application/json`)?.media).toBe("json");
  });
});
