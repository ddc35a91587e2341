/** Conversion by a webhook is slow, so objects must be converted rarely and several at a time. */
import { beforeEach, describe, expect, it } from "vitest";
import { loadSchema } from "../load-schema.ts";
import type { KubeObject } from "../resource.ts";
import { applyConfiguration, type ApplyResult } from "./apply-configuration.ts";
import { FieldShapes } from "./field-shape.ts";
import { InitialFields } from "./initial-fields.ts";
import type { ObjectApiVersion } from "./object-api-version.ts";
import { ownableFields } from "./ownable-fields.ts";

interface ReplicatedObject extends KubeObject {
  readonly spec?: { readonly size?: number; readonly replicas?: number; readonly note?: string };
}

/** The number of objects in each conversion request. */
let asked: number[] = [];
beforeEach(() => {
  asked = [];
});

/** The field `size` in v1 is called `replicas` in v2. */
const versions = new Map(["v1", "v2"].map((name) => [name, versionOf(name)]));

function versionOf(apiVersion: string): ObjectApiVersion {
  const whole = new FieldShapes(loadSchema()).ofObject(undefined);
  const ownable = ownableFields(whole, { subresource: undefined, hasStatus: false });
  return {
    apiVersion,
    whole,
    ownable,
    fieldsOfNew: new InitialFields(ownable),
    toStored: (object) => object,
    fromStored: (object) => object,
    convert: (objects, to) => {
      asked.push(objects.length);
      return Promise.resolve(
        (objects as readonly ReplicatedObject[]).map((one) => convertReplicatedObject(one, to)),
      );
    },
  };
}

function convertReplicatedObject(
  { spec, ...rest }: ReplicatedObject,
  to: string,
): ReplicatedObject {
  const { size, replicas = size, note } = spec ?? {};
  const count = replicas === undefined ? {} : { [to === "v1" ? "size" : "replicas"]: replicas };
  return { ...rest, spec: { ...count, ...(note === undefined ? {} : { note }) } };
}

interface ApplyRequest {
  readonly manager: string;
  readonly in: string;
  readonly spec: ReplicatedObject["spec"];
}

async function applyAs(
  { manager, in: apiVersion, spec }: ApplyRequest,
  { object, entries }: Pick<ApplyResult, "entries" | "object"> = {
    object: { metadata: {} },
    entries: [],
  },
): Promise<ApplyResult> {
  const version = versions.get(apiVersion);
  if (!version) throw new Error(`there is no version ${apiVersion}`);
  return applyConfiguration({
    version,
    findVersion: (name) => versions.get(name),
    live: object,
    config: { metadata: {}, spec } as ReplicatedObject,
    entries,
    applier: { manager, operation: "Apply", apiVersion },
    nowText: "2026-01-01T00:00:00Z",
  });
}

describe("applyConfiguration() converts between API versions", () => {
  /** The object in v1, as the registry would read it. */
  const shared = async (): Promise<ApplyResult> => {
    const first = await applyAs({ manager: "one", in: "v2", spec: { replicas: 1 } });
    const object = convertReplicatedObject(first.object as ReplicatedObject, "v1");
    const both = await applyAs(
      { manager: "two", in: "v1", spec: { note: "a" } },
      { ...first, object },
    );
    asked = [];
    return both;
  };

  it("does not convert if nothing changes", async () => {
    await applyAs({ manager: "two", in: "v1", spec: { note: "a" } }, await shared());
    expect(asked).toEqual([]);
  });

  it("converts the old and new object in one request if something changes", async () => {
    const spec = { note: "b", size: 2 };
    const { conflicts } = await applyAs({ manager: "two", in: "v1", spec }, await shared());
    expect(conflicts).toMatchObject([
      { manager: { manager: "one" }, path: ["f:spec", "f:replicas"] },
    ]);
    expect(asked).toEqual([2]);
  });

  it("converts to remove a field, and converts back if another manager owns the field", async () => {
    const { object } = await applyAs({ manager: "two", in: "v1", spec: {} }, await shared());
    expect(object).toMatchObject({ spec: { size: 1 } });
    expect((object as ReplicatedObject).spec?.note).toBeUndefined();
    expect(asked).toEqual([2, 1, 2]);
  });
});
