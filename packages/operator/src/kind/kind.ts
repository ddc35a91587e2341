/**
 * Defines a custom resource: one schema gives the TypeScript types of its objects and the
 * CustomResourceDefinition.
 */
import type { KubeObject, Resource } from "@sagong/api";
import type {
  CustomResourceColumnDefinition,
  CustomResourceDefinition,
  CustomResourceDefinitionVersion,
  JSONSchemaProps,
} from "@sagong/api/gen/apiextensions-v1";
import type { Condition, ObjectMeta } from "@sagong/api/gen/meta-v1";
import { objectSchema, withRules } from "./field-schema.ts";
import {
  type AnyVersion,
  type Conversion,
  createConverter,
  type OlderVersion,
} from "./older-versions.ts";
import type { ObjectOf, Rule, Shape } from "./shape.ts";
import { isStandardSchema, type StandardSchema, structuralSchema } from "./standard-schema.ts";

/**
 * The type of the values that a schema describes. The schema is a set of fields, or comes from zod,
 * valibot or ArkType.
 */
export type SchemaValue<S> =
  S extends StandardSchema<infer Output> ? Output : S extends Shape ? ObjectOf<S> : never;

/** An object's status: the status fields that its kind declares, plus Kubernetes' conditions. */
export type StatusOf<S> = Partial<SchemaValue<S>> & {
  readonly conditions?: readonly Condition[] | undefined;
  readonly observedGeneration?: number | undefined;
};

/** An object of a custom kind, as the API server returns it. */
export interface CustomObject<Spec, Status> extends KubeObject {
  readonly metadata: ObjectMeta & { readonly name: string };
  readonly spec: Spec;
  readonly status?: Status | undefined;
}

/** Options of `kind()`. */
export interface KindOptions<Spec, Status, Older = unknown> {
  /** API group: a domain that you own, such as `example.com`. */
  readonly group: string;
  /** For example `v1`. */
  readonly version: string;
  /** For example `Site`. */
  readonly kind: string;
  /** The spec's fields, or a zod, valibot or ArkType schema. */
  readonly spec: Spec;
  /** Older versions by name, such as `v1beta1`, which clients may still use. */
  readonly versions?:
    | { readonly [Name in keyof Older]: OlderVersion<Older[Name], Spec> }
    | undefined;
  /** Fields of the status. Conditions are always part of it. */
  readonly status?: Status | undefined;
  /** Rules that concern several fields of the spec. */
  readonly rules?: readonly Rule[] | undefined;
  /**
   * Columns for `kubectl get`, keyed by title: `{ Title: ".spec.title" }`. The columns Ready and
   * Age are added after them.
   */
  readonly columns?: Readonly<Record<string, string>> | undefined;
  /** Name in URLs and for kubectl. Default: the English plural, such as `sites`. */
  readonly plural?: string | undefined;
  readonly shortNames?: readonly string[] | undefined;
  /** `Cluster`: objects belong to no namespace. Default: `Namespaced`. */
  readonly scope?: "Namespaced" | "Cluster" | undefined;
}

/** A custom kind. `connectCluster().resource(kind)` reads and writes its objects. */
export interface Kind<T extends KubeObject = KubeObject> extends Resource<T> {
  readonly apiVersion: string;
  readonly plural: string;
  /** The manifest that makes the kind known to a cluster. */
  readonly definition: CustomResourceDefinition;
  /** Undefined if there is only one version. */
  readonly conversion?: Conversion | undefined;
}

/** The type of a kind's objects: `type Site = Instance<typeof Site>`. */
export type Instance<K> = K extends Kind<infer T> ? T : never;

const READY_COLUMN: CustomResourceColumnDefinition = {
  name: "Ready",
  type: "string",
  jsonPath: '.status.conditions[?(@.type=="Ready")].status',
};
const AGE_COLUMN: CustomResourceColumnDefinition = {
  name: "Age",
  type: "date",
  jsonPath: ".metadata.creationTimestamp",
};

/**
 * Defines a custom kind. Throws `TypeError` if a name or the schema cannot be used. Emits a process
 * warning for each part of a library's schema that an API server ignores.
 */
export function kind<
  const Spec extends Shape | StandardSchema,
  const Status extends Shape | StandardSchema = Readonly<Record<never, never>>,
  const Older extends Readonly<Record<string, Shape | StandardSchema>> = Readonly<
    Record<never, never>
  >,
>(
  options: KindOptions<Spec, Status, Older>,
): Kind<CustomObject<SchemaValue<Spec>, StatusOf<Status>>> {
  const { group, version, kind: name, scope = "Namespaced" } = options;
  const { plural = pluralOf(name.toLowerCase()), shortNames } = options;
  for (const { field, value, expected, form } of NAMES) {
    const text = value(options);
    if (!form.test(text)) {
      throw new TypeError(`kind(): ${field}: ${JSON.stringify(text)}: expected ${expected}`);
    }
  }
  const schema = versionSchema(options);
  const definition: CustomResourceDefinition = {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.${group}` },
    spec: {
      group,
      scope,
      names: {
        kind: name,
        listKind: `${name}List`,
        plural,
        singular: name.toLowerCase(),
        ...(shortNames ? { shortNames } : {}),
      },
      versions: [{ ...servedVersion(version, schema, options.columns), storage: true }],
    },
  };
  const names = { group, version, kind: name, resource: plural, plural };
  const apiVersion = `${group}/${version}`;
  const versions = (options.versions ?? {}) as Readonly<Record<string, AnyVersion>>; // The type of the options is narrower.
  const older = new Map(Object.entries(versions));
  const conversion: Conversion = {
    versions: Array.from(older, ([one, { spec }]) => {
      return servedVersion(one, versionSchema({ ...options, spec, rules: [] }), {});
    }),
    convert: createConverter(older),
  };
  return {
    ...names,
    apiVersion,
    namespaced: scope === "Namespaced",
    definition,
    ...(older.size > 0 ? { conversion } : {}),
  };
}

function servedVersion(
  name: string,
  schema: JSONSchemaProps,
  columns: Readonly<Record<string, string>> = {},
): CustomResourceDefinitionVersion {
  return {
    name,
    served: true,
    storage: false,
    schema: { openAPIV3Schema: schema },
    subresources: { status: {} },
    additionalPrinterColumns: printerColumns(columns, schema),
  };
}

type Names = Pick<KindOptions<unknown, unknown>, "group" | "version" | "kind">;

const NAMES: readonly {
  readonly field: string;
  readonly value: (options: Names) => string;
  readonly expected: string;
  readonly form: RegExp;
}[] = [
  {
    field: "group",
    value: ({ group }) => group,
    expected: "a domain in lower case, such as example.com",
    form: /^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)+$/,
  },
  {
    field: "version",
    value: ({ version }) => version,
    expected: "a version such as v1 or v1beta1",
    form: /^v[1-9][0-9]*((alpha|beta)[1-9][0-9]*)?$/,
  },
  {
    field: "kind",
    value: ({ kind: name }) => name,
    expected: "a name that begins with a capital letter, such as Site",
    form: /^[A-Z][A-Za-z0-9]{0,62}$/,
  },
];

/** The English plural of a word in lower case: site → sites, policy → policies, proxy → proxies. */
function pluralOf(word: string): string {
  if (/[^aeiou]y$/.test(word)) return `${word.slice(0, -1)}ies`;
  return /(?:s|x|z|ch|sh)$/.test(word) ? `${word}es` : `${word}s`;
}

function versionSchema({
  spec,
  status,
  rules = [],
}: KindOptions<Shape | StandardSchema, Shape | StandardSchema>): JSONSchemaProps {
  const { required: _required, ...own } = schemaOf(status ?? {}, "status");
  return {
    type: "object",
    required: ["spec"],
    properties: {
      spec: withRules(schemaOf(spec, "spec"), rules),
      status: { ...own, properties: { ...own.properties, ...STATUS_FIELDS } },
    },
  };
}

function schemaOf(schema: Shape | StandardSchema, field: string): JSONSchemaProps {
  if (!isStandardSchema(schema)) return objectSchema(schema);
  const warnings = new Set<string>();
  const converted = structuralSchema(schema, field, (text) => warnings.add(text));
  for (const text of warnings) {
    process.emitWarning(`${text}. Use rules, validate or mutate instead.`, "SagongWarning");
  }
  return converted;
}

/**
 * Kubernetes' conditions. The list is keyed by type, so that several controllers can each write
 * their own conditions.
 */
const STATUS_FIELDS: Readonly<Record<string, JSONSchemaProps>> = {
  observedGeneration: { type: "integer", format: "int64" },
  conditions: {
    type: "array",
    "x-kubernetes-list-type": "map",
    "x-kubernetes-list-map-keys": ["type"],
    items: {
      ...objectSchema({
        type: "string",
        status: { type: "string", enum: ["True", "False", "Unknown"] },
        reason: "string",
        message: "string",
        lastTransitionTime: { type: "string", format: "date-time" },
        observedGeneration: "integer?",
      }),
    },
  },
};

/**
 * The columns that `kubectl get` shows.
 *
 * `columns`: paths by title. The schema tells the type of each column.
 */
function printerColumns(
  columns: Readonly<Record<string, string>>,
  schema: JSONSchemaProps,
): readonly CustomResourceColumnDefinition[] {
  const own = Object.entries(columns).map(([name, jsonPath]) => {
    if (!jsonPath.startsWith(".")) {
      const shown = JSON.stringify(jsonPath);
      throw new TypeError(`kind(): columns.${name}: ${shown}: expected a path such as .spec.title`);
    }
    return { name, jsonPath, type: columnType(jsonPath, schema) };
  });
  const isNamed = ({ name }: CustomResourceColumnDefinition): boolean => name in columns;
  return [...own, ...[READY_COLUMN, AGE_COLUMN].filter((column) => !isNamed(column))];
}

function columnType(path: string, schema: JSONSchemaProps): string {
  let found: JSONSchemaProps | undefined = schema;
  for (const name of path.slice(1).split(".")) found = found?.properties?.[name];
  if (found?.format === "date-time") return "date";
  const { type = "string" } = found ?? {};
  return ["integer", "number", "boolean"].includes(type) ? type : "string";
}
