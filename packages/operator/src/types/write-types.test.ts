import type { CustomResourceDefinition } from "@sagong/api/gen/apiextensions-v1";
import { expect, it } from "vitest";
import { writeTypes } from "./write-types.ts";

const DEFINITION = {
  metadata: { name: "widgets.example.com" },
  spec: {
    group: "example.com",
    scope: "Cluster",
    names: { kind: "Widget", plural: "widgets" },
    versions: [
      { name: "v1beta1", served: true, storage: false },
      {
        name: "v1",
        served: true,
        storage: true,
        schema: {
          openAPIV3Schema: {
            type: "object",
            required: ["spec"],
            properties: {
              metadata: { type: "object" },
              spec: {
                type: "object",
                required: ["size"],
                properties: {
                  size: { type: "string", enum: ["s", "l"], description: "Size of the widget" },
                  port: { "x-kubernetes-int-or-string": true },
                  parts: {
                    type: "array",
                    items: { type: "object", properties: { "a-b": { type: "integer" } } },
                  },
                  sizes: { type: "array", items: { type: "string", enum: ["s", "l"] } },
                  labels: { type: "object", additionalProperties: { type: "string" } },
                  other: { "x-kubernetes-preserve-unknown-fields": true },
                },
              },
            },
          },
        },
      },
    ],
  },
} as unknown as CustomResourceDefinition; // Generated types have no arrays in JSON values.

it("writeTypes() writes an interface and a constant for each kind", () => {
  expect(writeTypes([DEFINITION])).toBe(`import type { KubeObject } from "sagong/client";
import type { OtherKind } from "sagong/operator";

/** An object of widgets.example.com in version v1. */
export interface Widget extends KubeObject {
  readonly spec: {
    /** Size of the widget */
    readonly size: "s" | "l";
    readonly port?: number | string | undefined;
    readonly parts?: readonly {
      readonly "a-b"?: number | undefined;
    }[] | undefined;
    readonly sizes?: readonly ("s" | "l")[] | undefined;
    readonly labels?: Readonly<Record<string, string>> | undefined;
    readonly other?: unknown | undefined;
  };
}

export const Widget: OtherKind<Widget> = {
  apiVersion: "example.com/v1",
  kind: "Widget",
  plural: "widgets",
  namespaced: false,
};
`);
});
