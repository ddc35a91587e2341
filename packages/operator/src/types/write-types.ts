/** Generates TypeScript types for third-party kinds. Pure. */
import { writeJson } from "@sagong/api/codec";
import type { CustomResourceDefinition, JSONSchemaProps } from "@sagong/api/gen/apiextensions-v1";
import { isRecord } from "@sagong/base";

/**
 * Returns a module that has, for each kind, an interface for its objects and a constant that names
 * the kind.
 */
export function writeTypes(definitions: readonly CustomResourceDefinition[]): string {
  const imports =
    'import type { KubeObject } from "sagong/client";\nimport type { OtherKind } from "sagong/operator";\n';
  return [imports, ...definitions.map(kindText)].join("\n");
}

function kindText({ metadata, spec }: CustomResourceDefinition): string {
  const { group, names, scope, versions } = spec;
  const version = versions.find(({ storage }) => storage) ?? versions[0];
  if (!version)
    throw new TypeError(`${metadata.name}: spec.versions: expected at least one version`);
  const { properties = {}, required = [] } = version.schema?.openAPIV3Schema ?? {};
  const own = Object.entries(properties).filter(([name]) => !OF_EVERY_OBJECT.includes(name));
  const type = { properties: Object.fromEntries(own), required };
  const constant = {
    apiVersion: `${group}/${version.name}`,
    kind: names.kind,
    plural: names.plural,
    namespaced: scope === "Namespaced",
  };
  const fields = Object.entries(constant).map(
    ([name, value]) => `  ${name}: ${writeJson(value)},\n`,
  );
  const name = typeName(names.kind, metadata.name);
  return [
    commentText(`An object of ${metadata.name} in version ${version.name}.`, ""),
    `export interface ${name} extends KubeObject ${objectText(type, "")}\n\n`,
    `export const ${name}: OtherKind<${name}> = {\n${fields.join("")}};\n`,
  ].join("");
}

/**
 * Pattern of valid kind names. The kind is the only text that is written into the code without
 * quotes.
 */
const KIND = /^[A-Za-z](?:[-A-Za-z\d]{0,61}[A-Za-z\d])?$/;

/** The kind as an identifier: `My-Widget` becomes `My_Widget`. */
function typeName(kind: unknown, definition: string | undefined): string {
  if (typeof kind === "string" && KIND.test(kind)) return kind.replaceAll("-", "_");
  throw new TypeError(
    `${definition}: spec.names.kind is ${writeJson(kind ?? null)}, expected up to 63 letters, digits and hyphens that begin with a letter`,
  );
}

const OF_EVERY_OBJECT = ["apiVersion", "kind", "metadata"];

function objectText({ properties = {}, required = [] }: JSONSchemaProps, indent: string): string {
  const inner = `${indent}  `;
  const lines = Object.entries(properties).map(([name, field]) => {
    const isRequired = required.includes(name) || field.default !== undefined;
    const shown = /^[A-Za-z_$][\w$]*$/.test(name) ? name : writeJson(name);
    const type = typeText(field, inner);
    const value = isRequired ? `: ${type}` : `?: ${type} | undefined`;
    return `${commentText(field.description, inner)}${inner}readonly ${shown}${value};\n`;
  });
  return lines.length === 0 ? "{}" : `{\n${lines.join("")}${indent}}`;
}

function typeText(schema: JSONSchemaProps, indent: string): string {
  const type = bareTypeText(schema, indent);
  return schema.nullable === true ? `${type} | null` : type;
}

function bareTypeText(schema: JSONSchemaProps, indent: string): string {
  if (schema["x-kubernetes-int-or-string"] === true) return "number | string";
  if (schema.enum) return schema.enum.map((value) => writeJson(value)).join(" | ");
  switch (schema.type) {
    case "string":
    case "boolean":
      return schema.type;
    case "integer":
    case "number":
      return "number";
    case "array": {
      const item = isRecord(schema.items) ? typeText(schema.items, indent) : "unknown";
      return `readonly ${/[ |]/.test(item) && !item.startsWith("{") ? `(${item})` : item}[]`;
    }
    case "object":
      if (schema.properties) return objectText(schema, indent);
      return `Readonly<Record<string, ${isRecord(schema.additionalProperties) ? typeText(schema.additionalProperties, indent) : "unknown"}>>`;
    default:
      return "unknown";
  }
}

/** Maximum length of a comment's line. */
const LINE_CHARACTERS = 110;

/** Wraps the description into lines of a readable length. */
function commentText(description: string | undefined, indent: string): string {
  if (!description) return "";
  const words = description.replaceAll("*/", "* /").split(/\s+/).filter(Boolean);
  const lines: string[] = [];
  for (const word of words) {
    const line = lines.at(-1);
    if (line !== undefined && line.length + word.length < LINE_CHARACTERS) {
      lines[lines.length - 1] = `${line} ${word}`;
    } else lines.push(word);
  }
  if (lines.length === 1) return `${indent}/** ${lines[0]} */\n`;
  return `${indent}/**\n${lines.map((line) => `${indent} * ${line}\n`).join("")}${indent} */\n`;
}
