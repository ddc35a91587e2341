/**
 * Adds the kinds of custom resource definitions to the server's catalogue. If a definition changes,
 * its kinds are replaced. Watches on the old kinds end, and clients start new watches.
 */
import type { ResourceCatalogue, Stored } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type {
  CustomResourceDefinition,
  CustomResourceDefinitionVersion,
} from "@sagong/api/gen/apiextensions-v1";
import { isConditionTrue, type KindDefinition, type WithSpecAndStatus } from "@sagong/api/kinds";
import type { ServerSchema } from "@sagong/api/schema";
import { compileCustomSchema, type JSONSchemaProps } from "@sagong/api/structural";
import { type ConversionWebhookDependencies, convertByWebhook } from "./conversion-webhook.js";
import { customKind } from "./kind/custom-kind.js";
import {
  type Convert,
  relabel,
  versionConversion,
  type CompiledVersion,
} from "./version-conversion.js";

export interface ServedDefinitionsDependencies extends ConversionWebhookDependencies {
  readonly catalogue: ResourceCatalogue;
  readonly schema: ServerSchema;
}

interface ServedEntry {
  /** The latest version of the definition, which may be terminating. */
  definition: Stored<CustomResourceDefinition>;
  readonly kinds: readonly KindDefinition<WithSpecAndStatus>[];
  /** The storage version of the kind, which is not necessarily served. */
  readonly stored: KindDefinition<WithSpecAndStatus>;
  readonly forgetTypes: () => void;
}

export class ServedDefinitions {
  readonly #dependencies: ServedDefinitionsDependencies;
  /** Served definitions by name. */
  readonly #served = new Map<string, ServedEntry>();

  constructor(dependencies: ServedDefinitionsDependencies) {
    this.#dependencies = dependencies;
  }

  /** The kind in its storage version; undefined if the definition is not served. */
  storedKind(name: string): KindDefinition<WithSpecAndStatus> | undefined {
    return this.#served.get(name)?.stored;
  }

  /**
   * Whether the resource is already built into the server. Some manifests still contain a
   * definition for such a resource. The built-in kind then serves the objects.
   */
  isBuiltIn({ spec: { group, names } }: CustomResourceDefinition): boolean {
    return this.#dependencies.catalogue.all.some(
      (kind) => !kind.custom && kind.group === group && kind.resource === names.plural,
    );
  }

  serve(definition: Stored<CustomResourceDefinition>): void {
    const { name } = definition.metadata;
    const before = this.#served.get(name);
    if (before && isSameKind(before.definition, definition)) {
      before.definition = definition;
      return;
    }
    const { catalogue } = this.#dependencies;
    const now = this.#buildServed(definition);
    this.#served.set(name, now);
    for (const kind of before?.kinds ?? [])
      if (!now.kinds.some((one) => isSameResource(one, kind))) catalogue.remove(kind);
    before?.forgetTypes();
    for (const kind of now.kinds) catalogue.add(kind);
  }

  remove(name: string): void {
    const served = this.#served.get(name);
    if (!served) return;
    this.#served.delete(name);
    for (const kind of served.kinds) this.#dependencies.catalogue.remove(kind);
    served.forgetTypes();
  }

  #converterOf(definition: CustomResourceDefinition): Convert {
    const { strategy, webhook } = definition.spec.conversion ?? {};
    if (strategy !== "Webhook" || !webhook) return relabel;
    return convertByWebhook(definition, webhook, this.#dependencies);
  }

  #buildServed(definition: Stored<CustomResourceDefinition>): ServedEntry {
    const { schema } = this.#dependencies;
    const { versions } = definition.spec;
    const convert = this.#converterOf(definition);
    const forms = new Map(versions.map((version) => [version, formOf(definition, version)]));
    const storage = versions.find((version) => version.storage);
    const storedForm = storage && forms.get(storage);
    if (!storage || !storedForm)
      throw new Error("the definition has no version to keep objects in: expected one");
    const isEnding = (): boolean =>
      isConditionTrue(
        this.#served.get(definition.metadata.name)?.definition ?? definition,
        "Terminating",
      );
    const kindOf = (version: CustomResourceDefinitionVersion, form: CompiledVersion) => {
      const stored = versionConversion(form, { stored: storedForm, convert, kinds: () => all });
      const { compiled } = form;
      return customKind({ definition, version, compiled, stored, isEnding }, schema);
    };
    const kinds = new Map([...forms].map(([version, form]) => [version, kindOf(version, form)]));
    const all = [...kinds.values()] as unknown as readonly KindDefinition[]; // Each kind only gets its own objects.
    const isBuiltIn = this.isBuiltIn(definition);
    const types = isBuiltIn ? [] : [...forms.values()].map(({ compiled }) => compiled.types);
    const forgetTypes = schema.add(Object.assign({}, ...types) as (typeof types)[number]); // Types of all versions.
    return {
      definition,
      kinds: [...kinds].flatMap(([version, kind]) => (version.served && !isBuiltIn ? kind : [])),
      stored: kinds.get(storage) ?? kindOf(storage, storedForm),
      forgetTypes,
    };
  }
}

function formOf(
  { spec, status }: CustomResourceDefinition,
  { name: version, schema }: CustomResourceDefinitionVersion,
): CompiledVersion {
  const { group } = spec;
  const { kind } = status?.acceptedNames ?? spec.names;
  const props = (schema?.openAPIV3Schema ?? ANYTHING) as JSONSchemaProps; // Validated against this type.
  const compiled = compileCustomSchema(props, { group, version, kind });
  return { apiVersion: `${group}/${version}`, kind, compiled };
}

/**
 * The fallback for a definition without a schema. Only another server can have stored such a
 * definition.
 */
const ANYTHING: JSONSchemaProps = {
  type: "object",
  "x-kubernetes-preserve-unknown-fields": true,
};

function isSameKind(a: CustomResourceDefinition, b: CustomResourceDefinition): boolean {
  return equalTrees(a.spec, b.spec) && equalTrees(a.status?.acceptedNames, b.status?.acceptedNames);
}

function isSameResource(
  a: KindDefinition<WithSpecAndStatus>,
  b: KindDefinition<WithSpecAndStatus>,
): boolean {
  return a.group === b.group && a.version === b.version && a.resource === b.resource;
}
