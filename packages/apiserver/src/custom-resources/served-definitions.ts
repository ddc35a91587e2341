/**
 * Adds the kinds of custom resource definitions to the server's catalogue. If a definition changes,
 * its kinds are replaced. Watches on the old kinds end, and clients start new watches.
 *
 * A definition replaces a built-in kind of `ADDED_GROUPS` for as long as it exists. Both use the same
 * keys in the store. Kubernetes' own kinds are never replaced.
 */
import {
  ADDED_GROUPS,
  type ResourceCatalogue,
  type ServedDefinition,
  type Stored,
} from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type {
  CustomResourceDefinition,
  CustomResourceDefinitionVersion,
} from "@sagong/api/gen/apiextensions-v1";
import { isConditionTrue, type KindDefinition, type WithSpecAndStatus } from "@sagong/api/kinds";
import type { ServerSchema } from "@sagong/api/schema";
import { compileCustomSchema, type JSONSchemaProps } from "@sagong/api/structural";
import { type ConversionWebhookDependencies, convertByWebhook } from "./conversion-webhook.ts";
import { customKind } from "./kind/custom-kind.ts";
import { replaceBuiltIn } from "./replace-built-in.ts";
import {
  type Convert,
  relabel,
  versionConversion,
  type CompiledVersion,
} from "./version-conversion.ts";

export interface ServedDefinitionsDependencies extends ConversionWebhookDependencies {
  readonly catalogue: ResourceCatalogue;
  readonly schema: ServerSchema;
}

interface ServedEntry {
  /** The latest version of the definition, which may be terminating. */
  definition: Stored<CustomResourceDefinition>;
  readonly kinds: readonly ServedDefinition[];
  /** The storage version of the kind, which is not necessarily served. */
  readonly stored: KindDefinition<WithSpecAndStatus>;
  readonly forgetTypes: () => void;
}

export class ServedDefinitions {
  readonly #dependencies: ServedDefinitionsDependencies;
  /** Served definitions by name. */
  readonly #served = new Map<string, ServedEntry>();
  readonly #builtIn: readonly ServedDefinition[];

  constructor(dependencies: ServedDefinitionsDependencies) {
    this.#dependencies = dependencies;
    this.#builtIn = dependencies.catalogue.all.filter(({ custom }) => !custom);
  }

  /** The kind in its storage version; undefined if the definition is not served. */
  storedKind(name: string): KindDefinition<WithSpecAndStatus> | undefined {
    return this.#served.get(name)?.stored;
  }

  /** Whether the server has the resource even without the definition. */
  isBuiltIn(definition: CustomResourceDefinition): boolean {
    return this.#builtInVersionsOf(definition).length > 0;
  }

  serve(definition: Stored<CustomResourceDefinition>): void {
    const { name } = definition.metadata;
    const before = this.#served.get(name);
    if (before && isSameKind(before.definition, definition)) {
      before.definition = definition;
      return;
    }
    const now = this.#buildServed(definition);
    this.#served.set(name, now);
    before?.forgetTypes();
    this.#swapKinds(before?.kinds ?? this.#replacedBy(definition), now.kinds);
  }

  /** Hides the definition's kinds from discovery, or shows them. A built-in resource always shows. */
  setHidden(name: string, isHidden: boolean): void {
    const served = this.#served.get(name);
    if (!served || this.isBuiltIn(served.definition)) return;
    for (const kind of served.kinds) this.#dependencies.catalogue.setHidden(kind, isHidden);
  }

  remove(name: string): void {
    const served = this.#served.get(name);
    if (!served) return;
    this.#served.delete(name);
    served.forgetTypes();
    this.#swapKinds(served.kinds, this.#replacedBy(served.definition));
  }

  #swapKinds(before: readonly ServedDefinition[], now: readonly ServedDefinition[]): void {
    const { catalogue } = this.#dependencies;
    for (const kind of before)
      if (!now.some((one) => isSameResource(one, kind))) catalogue.remove(kind);
    for (const kind of now) catalogue.add(kind);
  }

  #builtInVersionsOf({
    spec: { group, names },
  }: CustomResourceDefinition): readonly ServedDefinition[] {
    return this.#builtIn.filter((kind) => kind.group === group && kind.resource === names.plural);
  }

  /** The built-in versions that the definition replaces. The stable version comes first. */
  #replacedBy(definition: CustomResourceDefinition): readonly ServedDefinition[] {
    return ADDED_GROUPS.has(definition.spec.group) ? this.#builtInVersionsOf(definition) : [];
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
    const [replaced] = this.#replacedBy(definition);
    // The built-in kind may have stored fields that an older definition lacks.
    const keepsStoredFields = replaced !== undefined;
    const conversion = { stored: storedForm, convert, kinds: () => all, keepsStoredFields };
    const kindOf = (
      version: CustomResourceDefinitionVersion,
      form: CompiledVersion,
    ): KindDefinition => {
      const stored = versionConversion(form, conversion);
      const { compiled } = form;
      return customKind({ definition, version, compiled, stored, isEnding }, schema);
    };
    const defined = new Map([...forms].map(([version, form]) => [version, kindOf(version, form)]));
    const stored = defined.get(storage) ?? kindOf(storage, storedForm);
    const served = [...defined].flatMap(([version, kind]) => (version.served ? kind : []));
    const kinds = replaced ? replaceBuiltIn(replaced, served, stored) : served;
    const all = [...defined.values(), ...kinds.filter(({ isUnlisted }) => isUnlisted)];
    if (!replaced && this.isBuiltIn(definition))
      return { definition, kinds: [], stored, forgetTypes: () => {} };
    const types = [...forms.values()].map(({ compiled }) => compiled.types);
    const forgetTypes = schema.add(Object.assign({}, ...types) as (typeof types)[number]); // Types of all versions.
    return { definition, kinds, stored, forgetTypes };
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

function isSameResource(a: ServedDefinition, b: ServedDefinition): boolean {
  return a.group === b.group && a.version === b.version && a.resource === b.resource;
}
